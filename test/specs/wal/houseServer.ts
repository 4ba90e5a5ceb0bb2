import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { DataDriver, editing, Profile, trade, transaction } from "../../../src";
import * as ProfileService from "../../../src/dropIn/profileService";
import * as ProfileStore from "../../../src/dropIn/profileStore";
import { STORE } from "../game";

export interface Home {
	coins: number;
	gems: Array<string>;
	/** What the game has packed at the last leave. */
	house: string;
}

/** The API, and where the game's leave handler runs. */
export const LEAVE_HOOKS = [
	"driver, onReleasing",
	"driver, PlayerRemoving",
	"ProfileStore, OnLastSave",
	"ProfileStore, PlayerRemoving",
	"ProfileService, PlayerRemoving",
] as const;
export type LeaveHook = (typeof LEAVE_HOOKS)[number];

/** A player's profile. Use it on its server. */
export interface Lodger {
	readonly profile: object;
	readonly data: () => Readonly<Home>;
	readonly edit: (change: (data: Home) => void) => unknown;
	readonly isActive: () => boolean;
	/** Ends the session, if the game has to. */
	readonly leave?: () => void;
}

const defaults = (): Home => ({ coins: 0, gems: [], house: "" });

/** A server whose game runs {@link onLeave} for each player who leaves. */
export class HouseServer {
	public readonly server: Server;
	public onLeave: (user: number) => void = () => {};
	/** Mails a gem to a user. Yields. */
	public mail!: (to: number, gem: string) => void;
	/** Stores `change` of two users' data in one commit. Yields. */
	public trade!: (a: number, b: number, change: (a: Home, b: Home) => void) => unknown;
	/** Mails the first gem in one commit with its removal. Yields. */
	public post!: (from: number, to: number) => unknown;
	private open!: (player: Player) => Lodger | undefined;
	private readonly lodgers = new Map<number, Lodger>();
	private readonly players = new Map<number, Player>();

	public constructor(
		public readonly world: World,
		private readonly hook: LeaveHook,
		check?: (data: Home) => boolean,
	) {
		this.server = world.startServer();
		const [api, event] = hook.split(", ");
		this.server.run(() => {
			if (api === "driver") this.startDriver(check);
			else if (api === "ProfileStore") this.startProfileStore();
			else this.startProfileService();
			this.server.platform.players.PlayerRemoving.Connect(({ UserId }) => {
				const lodger = this.lodgers.get(UserId);
				if (event === "PlayerRemoving" && lodger?.isActive() === true) this.onLeave(UserId);
				lodger?.leave?.();
			});
		});
	}

	/** Joins a user until their data has loaded. Yields. */
	public join(user: number): Lodger {
		for (const _ of $range(1, 10)) {
			const player = this.server.join(user);
			this.players.set(user, player);
			const lodger = this.server.run(() => this.open(player));
			if (lodger !== undefined) return this.lodgers.set(user, lodger).get(user)!;
			this.server.leave(player);
		}
		error(`user ${user} is not in`, 2);
	}

	public leave(user: number): void {
		this.server.leave(this.players.get(user)!);
	}

	public of(user: number): Lodger {
		return this.lodgers.get(user)!;
	}

	/** Moves the first gem with two edits. Call this on the server. */
	public give(from: number, to: number): void {
		const gem = this.of(from).data().gems[0];
		if (gem === undefined || !this.of(to).isActive()) return;
		this.of(from).edit((data) => data.gems.shift());
		this.of(to).edit((data) => data.gems.push(gem));
	}

	private startDriver(check?: (data: Home) => boolean): void {
		const driver = new DataDriver<Home>({
			name: STORE,
			defaults: defaults(),
			platform: this.server.platform,
			check: check as never,
		});
		const gift = driver.message(
			"gem",
			editing((data, gem: string) => data.gems.push(gem)),
		);
		this.mail = (to, gem) => gift.send(to, gem);
		const profileOf = (user: number) => this.of(user).profile as Profile<Home>;
		this.trade = (a, b, change) =>
			trade(
				profileOf(a),
				profileOf(b),
				editing((dataA, dataB) => {
					change(dataA, dataB);
					return true;
				}),
			);
		this.post = (from, to) =>
			transaction([profileOf(from)], (ctx) => {
				ctx.send(gift, to, profileOf(from).data.gems[0]);
				ctx.edit(profileOf(from), (data) => data.gems.shift());
				return true;
			});
		driver.attach();
		this.open = (player) => {
			const loaded = driver.waitForProfile(player);
			if (!loaded.success) return undefined;
			const profile: Profile<Home> = loaded.value;
			if (this.hook === "driver, onReleasing") profile.onReleasing(() => this.onLeave(player.UserId));
			return {
				profile,
				data: () => profile.data as Home,
				edit: (change) =>
					profile.edit((data) => {
						change(data);
					}),
				isActive: () => driver.profileOf(player) !== undefined,
			};
		};
	}

	private commitThrough(store: { TradeAsync(profiles: ReadonlyArray<never>, change: () => true): unknown }): void {
		const commit = (users: Array<number>, change: (...data: Array<Home>) => void): unknown =>
			store.TradeAsync(
				users.map((user) => this.of(user).profile as never),
				() => {
					change(...users.map((user) => this.of(user).data()));
					return true;
				},
			);
		this.trade = (a, b, change) => commit([a, b], change);
		this.post = (from, to) => commit([from], (data) => this.mail(to, data.gems.shift()!));
	}

	private startProfileStore(): void {
		const store = ProfileStore.create(this.server.platform).New(STORE, defaults());
		this.mail = (to, gem) => store.MessageAsync(`Player_${to}`, { gem });
		this.commitThrough(store);
		this.open = (player) => {
			const profile = store.StartSessionAsync(`Player_${player.UserId}`);
			profile.OnSessionEnd.Connect(() => player.Kick());
			if (this.hook === "ProfileStore, OnLastSave") profile.OnLastSave.Connect(() => this.onLeave(player.UserId));
			profile.MessageHandler((message, processed) => {
				profile.Data.gems.push((message as { gem: string }).gem);
				processed();
			});
			return {
				profile,
				data: () => profile.Data,
				edit: (change) => change(profile.Data),
				isActive: () => profile.IsActive(),
				leave: () => profile.EndSession(),
			};
		};
	}

	private startProfileService(): void {
		const store = ProfileService.create(this.server.platform).GetProfileStore(STORE, defaults());
		this.mail = (to, gem) =>
			store.GlobalUpdateProfileAsync(`Player_${to}`, (updates) => updates.AddActiveUpdate({ Type: gem }));
		this.commitThrough(store);
		this.open = (player) => {
			const profile = store.LoadProfileAsync(`Player_${player.UserId}`);
			if (profile === undefined) return undefined;
			profile.ListenToRelease(() => player.Kick());
			// Counts a waiting gem, which is enough for the last server.
			for (const [, { Type }] of profile.GlobalUpdates.GetActiveUpdates()) profile.Data.gems.push(Type);
			return {
				profile,
				data: () => profile.Data,
				edit: (change) => change(profile.Data),
				isActive: () => profile.IsActive(),
				leave: () => profile.Release(),
			};
		};
	}
}
