import { Server } from "../../../kit/cloud/server";
import { DataDriver, editing, Escrow, escrow, Message, Profile, Result, trade, transaction } from "../../../src";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";
import { Api, Data, enter, Handle, idsOf, serviceApi, storeApi, template } from "../differential/apis";
import { PERIOD_SECONDS } from "../differential/game";
import { CommitSpan } from "../judge/commitSpans";
import { Terms } from "../judge/edit";
import { keyOf } from "../main/lobby";
import type { Town } from "./town";

export const PETS = "Pets";
export const GUILDS = "Guilds";
export const GUILD = "Guild_1";

/** Each player has coins on the drop-in, and pets in a driver. */
export type Side = "coins" | "pets";

export function keyOfSide(user: number, side: Side): string {
	return side === "coins" ? `Coins_${user}` : keyOf(user);
}

interface Guest {
	readonly player: Player;
	coins?: Handle;
	pets?: Profile<Data>;
}

/**
 * A server of a game that is halfway through its move to Baton. Call its methods on that server, except for `join` and
 * `leave`.
 */
export class Shop {
	public readonly guilds: DataDriver<Data>;
	private readonly api: Api;
	private readonly driver: DataDriver<Data>;
	private readonly gift: Message<{ readonly id: string }>;
	private readonly deposit: Escrow<Data, { readonly id: string; readonly key: string }, unknown>;
	private readonly guests = new Map<number, Guest>();
	private readonly profiles = new Set<Profile<Data>>();

	public constructor(
		public readonly server: Server,
		private readonly town: Town,
	) {
		const { platform } = server;
		const { library, hasTails } = town.options;
		this.api = library === "ProfileStore" ? storeApi(createStore(platform)) : serviceApi(createService(platform));
		this.driver = new DataDriver<Data>({
			name: PETS,
			defaults: template(),
			platform,
			tails: hasTails && undefined,
		});
		this.guilds = new DataDriver<Data>({ name: GUILDS, defaults: template(), platform });
		this.gift = this.driver.message(
			"gift",
			editing((data, { id }: { readonly id: string }) => enter(data, id)),
		);
		const step = (data: Data, id: string, key: string): void => {
			enter(data, id);
			town.edits.made(server, key, id, this.termsOf("pets"));
		};
		this.deposit = escrow(this.driver, this.guilds, "deposit", {
			take: (data, order: { readonly id: string; readonly key: string }) => {
				step(data, order.id, order.key);
				return order;
			},
			decide: (guild, { id }) => {
				enter(guild, id);
				return true;
			},
			refund: (data, { id, key }) => step(data, `${id} back`, key),
		});
		this.driver.attach();
		platform.players.PlayerRemoving.Connect((player) => {
			const guest = this.guests.get(player.UserId);
			if (guest?.player !== player) return;
			this.guests.delete(player.UserId);
			guest.coins?.leave();
		});
	}

	/** Joins a user, unless they are already on this server. */
	public join(user: number): void {
		const { server, guests } = this;
		if (guests.has(user) || !server.alive || server.closing) return;
		const guest: Guest = { player: server.join(user) };
		const since = server.world.now();
		const isGone = (): boolean => guests.get(user) !== guest;
		const loaded = (side: Side, data: Data): void =>
			this.town.edits.loaded({ server, key: keyOfSide(user, side), ids: idsOf(data), since });
		guests.set(user, guest);
		server.spawn(() => {
			const answer = this.driver.waitForProfile(guest.player);
			if (!answer.success) return;
			guest.pets = answer.value;
			// A session that is resumed for a rejoining player does not count as a load.
			if (!this.profiles.has(guest.pets)) loaded("pets", guest.pets.data as Data);
			this.profiles.add(guest.pets);
		});
		server.spawn(() => {
			const [isAnswered, handle] = pcall(() => this.api.open(keyOfSide(user, "coins"), isGone));
			if (!isAnswered || handle === undefined) return isGone() || this.leave(user);
			if (isGone()) return handle.leave();
			loaded("coins", handle.profile.Data);
			guest.coins = handle;
			if (handle.profile.IsActive()) handle.takeMessages();
		});
	}

	public leave(user: number): void {
		const guest = this.guests.get(user);
		if (guest !== undefined && this.server.alive) this.server.leave(guest.player);
	}

	/** Loads a user's coins with `Steal`, and releases them. Yields. */
	public steal(user: number): void {
		const { server, town } = this;
		const load = { server, key: keyOfSide(user, "coins"), since: server.world.now() };
		town.edits.trail.steals.push(load);
		const handle = this.api.open(load.key, undefined, true);
		if (handle === undefined) return;
		town.edits.loaded({ ...load, ids: idsOf(handle.profile.Data) });
		handle.leave();
	}

	/** Returns true if the user's profile of that side is active here. */
	public has(user: number, side: Side): boolean {
		const guest = this.guests.get(user);
		return side === "pets" ? guest?.pets?.active === true : guest?.coins?.profile.IsActive() === true;
	}

	public dataOf(user: number, side: Side): Data {
		const { coins, pets } = this.guests.get(user)!;
		return side === "coins" ? coins!.profile.Data : (pets!.data as Data);
	}

	/** Returns the ids in the user's current data: those that were loaded, and those of all edits since. */
	public idsOf(user: number, side: Side): ReadonlyArray<string> {
		return idsOf(this.dataOf(user, side));
	}

	/** Makes one plain edit, which includes `change`. Returns false if the profile is not active. */
	public earn(user: number, side: Side, change?: (data: Data) => void): boolean {
		if (!this.has(user, side)) return false;
		const { coins, pets } = this.guests.get(user)!;
		const id = this.town.newId("edit");
		this.town.edits.made(this.server, keyOfSide(user, side), id, this.termsOf(side));
		const edit = (data: Data): void => {
			enter(data, id);
			change?.(data);
		};
		if (side === "coins") edit(coins!.profile.Data);
		else pets!.edit(edit).unwrap();
		return true;
	}

	/** Makes a transfer: two edits without a yield. It is a gift between two users, or a purchase for one. */
	public give(from: number, fromSide: Side, to: number, toSide: Side): void {
		if (this.has(to, toSide) && this.earn(from, fromSide)) this.earn(to, toSide);
	}

	/** Edits the sender, and sends a message in the same frame. Yields. */
	public mail(from: number, to: number, side: Side): void {
		if (!this.earn(from, side)) return;
		const { edits } = this.town;
		const [id, key] = [this.town.newId("mail"), keyOfSide(to, side)];
		edits.made(this.server, key, id, { ...this.termsOf(side), kind: "message" });
		const send = (): boolean => (side === "coins" ? this.api.send(key, id) : this.gift.send(key, { id }).success);
		const [isAnswered, isSent] = pcall(send);
		if (isAnswered && isSent) edits.confirmed(key, [id]);
	}

	/** Like {@link mail}, but inside `TradeAsync`, so that both records get the deal or neither does. Yields. */
	public mailInTrade(from: number, to: number): void {
		if (!this.has(from, "coins")) return;
		const [sender, key] = [this.guests.get(from)!.coins!, keyOfSide(to, "coins")];
		const change = (show: (data: Data) => void, id: string) => () => {
			show(sender.profile.Data);
			this.api.send(key, id);
		};
		this.town.expectMail(to);
		this.commit([keyOfSide(from, "coins")], (show, id) => this.api.trade([sender], change(show, id)), [key]);
	}

	/** Saves a profile. Yields. */
	public save(user: number, side: Side): void {
		if (!this.has(user, side)) return;
		const { coins, pets } = this.guests.get(user)!;
		if (side === "coins") return coins!.profile.Save();
		const ids = this.idsOf(user, side).filter((id) => id.sub(1, 4) === "edit");
		if (pets!.save().success) this.town.edits.confirmed(pets!.key, ids);
	}

	/** Runs a trade between two players. Yields. */
	public trade(a: number, b: number, side: Side): void {
		if (a === b || !this.has(a, side) || !this.has(b, side)) return;
		const [one, other] = [this.guests.get(a)!, this.guests.get(b)!];
		this.commit([keyOfSide(a, side), keyOfSide(b, side)], (show) =>
			side === "pets"
				? trade(one.pets!, other.pets!, editing(show))
				: this.api.trade([one.coins!, other.coins!], () =>
						show(one.coins!.profile.Data, other.coins!.profile.Data),
					),
		);
	}

	/** Pays into the guild by a transaction. Yields. */
	public payByLock(user: number): void {
		const guild = this.guilds.lockless(GUILD);
		if (!this.has(user, "pets") || !guild.success) return;
		const pets = this.guests.get(user)!.pets!;
		this.commit([pets.key, GUILD], (show) =>
			transaction([pets, guild.value], (ctx) => {
				ctx.edit(pets, (data) => show(data));
				ctx.edit(guild.value, (data) => show(data));
			}),
		);
	}

	/** Pays into the guild by an escrow. Yields. */
	public payByEscrow(user: number): void {
		if (!this.has(user, "pets")) return;
		const pets = this.guests.get(user)!.pets!;
		this.deposit.run(pets, GUILD, { id: this.town.newId("escrow"), key: pets.key });
	}

	/**
	 * Runs and records a commit. `call` gets the function that applies its changes. The drop-in returns only whether
	 * the commit is known to be stored.
	 */
	private commit(
		keys: ReadonlyArray<string>,
		call: (show: (...all: Array<Data>) => void, id: string) => Result<unknown> | boolean,
		recipients: ReadonlyArray<string> = [],
	): void {
		const { server, town } = this;
		const { commits } = town.edits;
		const deal = town.newDeal([...keys, ...recipients]);
		let span: CommitSpan | undefined;
		const answer = call((...all) => {
			span ??= commits.begin(server, keys, !recipients.isEmpty());
			for (const data of all) enter(data, deal.id);
		}, deal.id);
		const isPlain = typeIs(answer, "boolean");
		commits.answered(span, isPlain ? (answer ? undefined : "put off") : answer);
		if (isPlain ? answer : answer.success) deal.told = "committed";
		else if (!isPlain && !answer.success && answer.error.type !== "undecided") deal.told = "failed";
		server.world.trace.note(server.name, `${deal.id} of ${keys.join(", ")}: ${deal.told}`);
	}

	private termsOf(side: Side): Terms {
		const { library, hasTails } = this.town.options;
		if (side === "pets") return { kind: "session", hasTails };
		return { kind: "session", hasTails: true, isDropIn: true, saveSeconds: PERIOD_SECONDS[library] };
	}
}
