import { DriverOptions } from "../../../src/driver/options";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { Message } from "../../../src/message/message";
import { countKept } from "../../../src/record/inbox/kept";
import { StoredMessage } from "../../../src/record/types";
import { Result } from "../../../src/result";
import { Profile } from "../../../src/session/profile";
import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { same } from "../assertions";
import { Game, recordWith, SETTLE_SECONDS, Started, STORE } from "../game";
import { Build } from "../releases/builds";

export interface Pets {
	coins: number;
	pets: Array<string>;
	plot?: string;
}

/** The players' user ids. Ann has the dragon at first, and Dan is offline. */
export const [ANN, BOB, CAT, DAN] = [1, 2, 3, 4];
export const GUILD = "Guild";
export const keyOf = (user: number) => `Player_${user}`;

/** The ways by which Bob gets a pet: Ann's dragon, or for a purchase a phoenix. */
export const KINDS = ["trade", "transaction", "guild", "send", "purchase"] as const;
export type Kind = (typeof KINDS)[number];
export const petOf = (kind: Kind) => (kind === "purchase" ? "phoenix" : "dragon");

export function answerOf(result: Result<unknown>): string {
	if (!result.success) return result.error.type;
	return result.value === false ? "cancelled" : tostring(result.value ?? "ok");
}

/** A server of a game that is written the obvious way: it checks, then edits, and ignores the results. */
export class PetShop extends Game<Pets> {
	public readonly tip: Message<number>;
	public readonly ended = new Array<string>();

	public constructor(world: World, driver: Partial<DriverOptions<Pets>> = {}, build?: Build) {
		const ended = new Array<string>();
		const onSessionEnd = (player: Player, reason: string) => {
			ended.push(`${player.UserId} ${reason}`);
			player.Kick();
		};
		super(world, { build, driver: { defaults: { coins: 0, pets: [] }, onSessionEnd, ...driver } });
		this.ended = ended;
		this.tip = this.driver.message<number>("tip", (data, coins) => ({ ...data, coins: data.coins + coins }));
		this.attach();
	}

	public of(user: number): Profile<Pets> {
		return this.ready.filter(({ player }) => player.UserId === user).pop()!.profile;
	}

	public guild(): LocklessProfile<Pets> {
		return this.run(() => this.driver.lockless(GUILD)).unwrap();
	}

	/** Starts a commit, and yields until Bob sees his pet. `guild` also pays the guild a coin, `send` pays Dan one. */
	public begin(kind: Kind): Started<string> {
		const { editing, receipts, trade, transaction } = this.baton;
		const [ann, bob] = [this.of(ANN), this.of(BOB)];
		const guild = kind === "guild" ? this.guild() : undefined;
		const started = this.start(() => {
			if (kind === "purchase") {
				const process = receipts(this.driver, { 1: (data) => ({ ...data, pets: [...data.pets, "phoenix"] }) });
				const decision = process({ PlayerId: BOB, ProductId: 1, PurchaseId: "p" } as ReceiptInfo);
				return decision === Enum.ProductPurchaseDecision.PurchaseGranted ? "committed" : "undecided";
			}
			if (kind === "trade")
				return answerOf(
					trade(
						ann,
						bob,
						editing((a, b) => b.pets.push(a.pets.pop()!)),
					),
				);
			const result = transaction(guild !== undefined ? [ann, bob, guild] : [ann, bob], (ctx) => {
				ctx.edit(ann, (data) => data.pets.clear());
				ctx.edit(bob, (data) => data.pets.push("dragon"));
				if (guild !== undefined) ctx.edit(guild, (data) => (data.coins += 1));
				if (kind === "send") ctx.send(this.tip, DAN, 1);
			});
			return answerOf(result);
		});
		const isShown = () => bob.data.pets.includes(petOf(kind)) || started.answer !== undefined;
		if (!isShown()) this.world.waitUntil(isShown, 200);
		return started;
	}

	public answer(started: Started<string>, seconds = 120): string {
		this.world.waitUntil(() => started.answer !== undefined, seconds);
		return started.answer!;
	}

	/** Moves a pet between two players with two edits. Throws if an edit yields. */
	public give(from: number, to: number, pet = "dragon", addsFirst = true): void {
		const clicked = this.start(() => {
			const [giver, friend] = [this.driver.get(from), this.driver.get(to)];
			if (giver === undefined || friend === undefined || !giver.data.pets.includes(pet)) return true;
			if (addsFirst) friend.edit((data) => data.pets.push(pet));
			giver.edit((data) => data.pets.remove(data.pets.indexOf(pet)));
			if (!addsFirst) friend.edit((data) => data.pets.push(pet));
			return true;
		});
		same(clicked.answer, true, "whether the gift was made in one frame");
	}

	public pay(user: number, coins = 1): void {
		this.start(() => this.of(user).edit((data) => (data.coins += coins), []));
	}

	/** Clicks ten times a second, each time in a thread of its own, until the returned function is called. */
	public click(handler: (count: number) => unknown): () => void {
		let goesOn = true;
		this.start(() => {
			const { task: taskLibrary } = this.server.platform;
			for (let count = 1; goesOn; count++) {
				taskLibrary.spawn(handler, count);
				taskLibrary.wait(0.1);
			}
		});
		return () => (goesOn = false);
	}

	public leave(user: number): void {
		this.server.leave(this.of(user).player!);
	}

	/** Makes all players leave, and yields until the server has closed. */
	public desert(): void {
		for (const player of this.server.platform.players.GetPlayers()) this.server.leave(player);
		this.server.shutdown();
	}

	/** Makes this server's DataStore calls fail: all of them, or those that match `where`. */
	public outage(where: Partial<Fault> = {}) {
		return this.world.faults.add({ service: "DataStore", server: this.server, effect: "failBefore", ...where });
	}

	/** Fills Dan's inbox with messages that no server knows, or empties it of them. */
	public setInbox(isFull: boolean): void {
		const record = this.record(keyOf(DAN))!;
		const Inbox: Array<StoredMessage> = (record.Meta.Inbox ?? []).filter(({ Name }) => Name !== "spam");
		for (let count = 0; isFull && count < 75; count++) Inbox.push({ Id: `1~${count}`, Name: "spam" });
		this.world.store(STORE).set(keyOf(DAN), { ...record, Meta: { ...record.Meta, Inbox } });
	}

	/** Returns the coins that Dan would join with. */
	public tips(): number | undefined {
		return this.run(() => this.driver.peek(DAN)).unwrap()?.coins;
	}

	public kept(key = keyOf(ANN)): number {
		return countKept(this.record(key)?.Meta.Inbox);
	}

	/** Joins Ann, Bob and Cat, and returns the names of the pet's owners, once for each copy. */
	public owners(pet = "dragon"): string {
		const owners = new Array<number>();
		for (const user of [ANN, BOB, CAT]) {
			const { data } = this.driver.get(user) ?? this.joinUntilIn(user).profile;
			for (const each of data.pets) if (each === pet) owners.push(user);
		}
		return owners.join();
	}
}

interface Scene extends WorldOptions {
	readonly driver?: Partial<DriverOptions<Pets>>;
	/** The size of the padding in every record. */
	readonly kilobytes?: number;
	/** The build that the server `other` runs. */
	readonly build?: Build;
	/** The build that the server `shop` runs. */
	readonly shopBuild?: Build;
}

/** Runs `body` with live latencies. Ann, Bob and Cat play on `shop`, and `other` is empty. */
export function playPets(body: (shop: PetShop, other: PetShop, world: World) => void, scene: Scene = {}): void {
	simulate({ profile: "live", ...scene }, (world) => {
		const plot = "x".rep((scene.kilobytes ?? 0) * 1000);
		for (const key of [...[ANN, BOB, CAT, DAN].map(keyOf), GUILD]) {
			world.store(STORE).set(key, recordWith({ coins: 0, pets: key === keyOf(ANN) ? ["dragon"] : [], plot }));
		}
		const shop = new PetShop(world, scene.driver, scene.shopBuild);
		const other = new PetShop(world, scene.driver, scene.build);
		world.wait(SETTLE_SECONDS);
		for (const user of [ANN, BOB, CAT]) shop.join(user);
		body(shop, other, world);
	});
}
