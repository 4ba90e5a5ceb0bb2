import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import * as today from "../../../src";
import * as todaysDropIn from "../../../src/dropIn/profileStore";
import { Build, released, releasedDropIn } from "../../specs/releases/builds";

export const STORE = "PlayerData";

/** A player's data. The client chooses the names and texts of its `signs`. */
export interface Stall {
	coins: number;
	gems: Array<string>;
	signs: Record<string, string>;
	/** The names of the houses that leave handlers have packed. */
	houses?: Record<string, boolean>;
	/** A gem that a leave handler has put away until the next visit. */
	chest?: string;
}

export type Api = "driver" | "logStore" | "drop-in";
export const APIS: ReadonlyArray<Api> = ["driver", "logStore", "drop-in"];

/** A player's session, whichever API has loaded it. Call its functions on its server. */
export interface Seat {
	readonly profile: object;
	readonly isActive: () => boolean;
	readonly data: () => Readonly<Stall>;
	/** Returns false if the edit is rejected. */
	readonly edit: (change: (data: Stall) => void) => boolean;
	/** Yields. Returns the coins that the save has confirmed, if it has succeeded. */
	readonly save: () => number | undefined;
}

/** Code that a game adds to a {@link GiftServer}. No function yields. */
export interface Extras {
	/** Where leave handlers run. `session` is `onReleasing` on a driver, and `OnLastSave` on the drop-in. */
	readonly hook: "session" | "PlayerRemoving";
	/** True if players can receive gems by mail. */
	readonly hasMail: boolean;
	/** Called when a load begins. The returned function is called when it ends. */
	readonly onLoad: (host: GiftServer, user: number) => () => void;
	/** Called when a player's data has loaded. Returns the leave handler of that visit. */
	readonly onSeat: (host: GiftServer, user: number, seat: Seat) => () => void;
}

/** How a {@link GiftServer} uses Baton. All functions but `onLeave` yield. */
interface Library {
	readonly open: (player: Player) => Seat | undefined;
	readonly onLeave: (player: Player, seat: Seat, handler: () => void) => void;
	/** Returns true if the message is stored. */
	readonly mail: (to: number, gem: string) => boolean;
	readonly trade: (a: Seat, b: Seat, change: (a: Stall, b: Stall) => boolean) => boolean;
}

const defaults = (): Stall => ({ coins: 0, gems: [], signs: {} });

function onDriver({ platform }: Server, api: Api, build: Build, extras?: Extras): Library {
	const baton = build === "today" ? today : released();
	const logStore = api === "logStore" ? "dataStore" : undefined;
	const driver = new baton.DataDriver<Stall>({ name: STORE, defaults: defaults(), platform, logStore });
	const receive = (data: Stall, gem: string): number => data.gems.push(gem);
	const parcel = extras?.hasMail === true ? driver.message("gem", baton.editing(receive)) : undefined;
	driver.attach();
	const removing = new Map<Player, () => void>();
	if (extras?.hook === "PlayerRemoving")
		platform.players.PlayerRemoving.Connect((player) => removing.get(player)?.());
	const profileOf = (seat: Seat) => seat.profile as today.Profile<Stall>;
	return {
		open: (player) => {
			const loaded = driver.waitForProfile(player);
			if (!loaded.success) return undefined;
			const profile = loaded.value;
			return {
				profile,
				isActive: () => profile.active,
				data: () => profile.data as Stall,
				edit: (change) => profile.edit((data) => change(data)).success,
				save: () => {
					const { coins } = profile.data;
					return profile.save().success ? coins : undefined;
				},
			};
		},
		onLeave: (player, seat, handler) =>
			extras?.hook === "session" ? profileOf(seat).onReleasing(handler) : removing.set(player, handler),
		mail: (to, gem) => parcel!.send(to, gem).success,
		trade: (a, b, change) => baton.trade(profileOf(a), profileOf(b), baton.editing(change)).success,
	};
}

function onDropIn({ platform }: Server, build: Build, extras?: Extras): Library {
	const { create } = build === "today" ? todaysDropIn : releasedDropIn("profileStore");
	const store = create(platform).New(STORE, defaults());
	const sessions = new Map<Player, ReturnType<typeof store.StartSessionAsync>>();
	const removing = new Map<Player, () => void>();
	platform.players.PlayerRemoving.Connect((player) => {
		removing.get(player)?.();
		sessions.get(player)?.EndSession();
	});
	return {
		open: (player) => {
			const hasLeft = (): boolean => player.Parent === undefined;
			// The load of a player who rejoins at once throws while that of the last visit still runs.
			const [isOk, profile] = pcall(() =>
				store.StartSessionAsync(`Player_${player.UserId}`, { Cancel: hasLeft }),
			);
			if (isOk && hasLeft()) profile?.EndSession();
			if (!isOk || profile === undefined || hasLeft()) return undefined;
			sessions.set(player, profile);
			profile.OnSessionEnd.Connect(() => player.Kick("Your session has ended."));
			if (extras?.hasMail === true)
				profile.MessageHandler((message, processed) => {
					profile.Data.gems.push((message as { gem: string }).gem);
					processed();
				});
			return {
				profile,
				isActive: () => profile.IsActive(),
				data: () => profile.Data,
				edit: (change) => {
					if (profile.IsActive()) change(profile.Data);
					return profile.IsActive();
				},
				save: () => {
					const { coins } = profile.Data;
					profile.Save();
					while (profile.IsActive() && profile.LastSavedData.coins < coins) platform.task.wait(0.25);
					return profile.LastSavedData.coins >= coins ? coins : undefined;
				},
			};
		},
		onLeave: (player, _, handler) =>
			extras?.hook === "session"
				? sessions.get(player)!.OnLastSave.Connect(handler)
				: removing.set(player, handler),
		mail: (to, gem) => store.MessageAsync(`Player_${to}`, { gem }),
		trade: (a, b, change) => {
			const profiles = [a.profile, b.profile] as Array<never>;
			return store.TradeAsync(profiles, () => change(a.data(), b.data()))[0];
		},
	};
}

/** A server of a game in which players give each other gems, and store text of their own. */
export class GiftServer {
	public readonly server: Server;
	private readonly library: Library;
	private readonly players = new Map<number, Player>();
	private readonly seats = new Map<Player, Seat>();

	public constructor(
		world: World,
		api: Api,
		build: Build = "today",
		private readonly extras?: Extras,
	) {
		const server = world.startServer();
		this.server = server;
		this.library = server.run(() =>
			api === "drop-in" ? onDropIn(server, build, extras) : onDriver(server, api, build, extras),
		);
	}

	/** Connects a user, whose data then loads. Does not yield. */
	public enter(user: number): void {
		this.leave(user);
		const player = this.server.join(user);
		this.players.set(user, player);
		this.server.spawn(() => {
			const { extras, library } = this;
			const onLoaded = extras?.onLoad(this, user);
			const seat = library.open(player);
			onLoaded?.();
			if (seat === undefined) return this.server.leave(player);
			this.seats.set(player, seat);
			if (extras !== undefined) library.onLeave(player, seat, extras.onSeat(this, user, seat));
		});
	}

	/** Connects a user again and again until their data has loaded. Yields, and throws after `seconds`. */
	public join(user: number, seconds = 400): Seat {
		const { world } = this.server;
		const deadline = world.now() + seconds;
		while (this.seatOf(user) === undefined) {
			if (world.now() > deadline) error(`user ${user} is not in after ${seconds} s`, 2);
			if (!this.has(user)) this.enter(user);
			world.wait(0.25);
		}
		return this.seatOf(user)!;
	}

	public leave(user: number): void {
		if (this.has(user) && this.server.alive) this.server.leave(this.players.get(user)!);
	}

	public has(user: number): boolean {
		return this.players.get(user)?.Parent !== undefined;
	}

	/** Returns the session of a user who is connected, if it is active. */
	public seatOf(user: number): Seat | undefined {
		const seat = this.has(user) ? this.seats.get(this.players.get(user)!) : undefined;
		return seat?.isActive() === true ? seat : undefined;
	}

	/** Edits a user's data, if they are playing. Yields while the server is frozen. */
	public edit(user: number, change: (data: Stall) => void): boolean {
		return this.server.run(() => this.seatOf(user)?.edit(change) === true);
	}

	/** Moves a gem with two plain edits, if both users are playing. Yields while the server is frozen. */
	public give(from: number, to: number): boolean {
		return this.server.run(() => {
			const [giver, taker] = [this.seatOf(from), this.seatOf(to)];
			const gem = giver?.data().gems[0];
			if (gem === undefined || taker === undefined || !giver!.edit((data) => data.gems.shift())) return false;
			assert(
				taker.edit((data) => data.gems.push(gem)),
				"an active session has rejected a gem",
			);
			return true;
		});
	}

	/** Moves a gem in a trade, which also adds a coin for each. Call this on the server. Yields. */
	public trade(from: number, to: number): ReadonlyArray<number> | undefined {
		const [giver, taker] = [this.seatOf(from), this.seatOf(to)];
		let coins = new Array<number>();
		const change = (a: Stall, b: Stall): boolean => {
			if (a.gems.isEmpty()) return false;
			b.gems.push(a.gems.shift()!);
			coins = [++a.coins, ++b.coins];
			return true;
		};
		return giver !== undefined && taker !== undefined && this.library.trade(giver, taker, change)
			? coins
			: undefined;
	}

	/** Sends a gem to a user, and returns true if the message is stored. Call this on the server. Yields. */
	public mail(to: number, gem: string): boolean {
		return this.library.mail(to, gem);
	}

	/** Freezes the server for `seconds`. Does not yield. */
	public freeze(seconds: number): void {
		this.server.pause();
		this.server.world.after(seconds, () => this.server.resume());
	}
}

/** Returns `bytes` of text that shares nothing with that of the previous `version`. */
export function filler(bytes: number, version: number): string {
	return string.char(97 + (version % 26)).rep(bytes);
}

/** Returns an edit that replaces all signs with about `bytes` of text, in one value or in the names of many. */
export function flood(bytes: number, version: number, where: "text" | "names" = "text"): (data: Stall) => void {
	const signs: Stall["signs"] = where === "text" ? { sign: filler(bytes, version) } : {};
	if (where === "names") for (const index of $range(1, 10)) signs[`${index}${filler(bytes / 10, version)}`] = "";
	return (data) => {
		data.signs = { ...signs };
	};
}
