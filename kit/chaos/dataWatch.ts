import { World } from "../cloud/world";
import { Chaos } from "./chaos";
import { GameServer, isEditing } from "./gameServers";
import { gainsOf, Transfers, Half, Mover } from "./transfers";
import { Change, History, timeOf } from "./history";
import { Line } from "./story";
import { Seat, User, Users } from "./users";

/** The effects of one game's faults on its players. Times are in virtual seconds. */
export interface Felt {
	/** How long each join waited for its data. */
	readonly waits: ReadonlyArray<number>;
	/** Joins that ended before their data came. */
	readonly unserved: number;
	/** The seconds of progress lost by each player whom a crash affected. */
	readonly losses: ReadonlyArray<number>;
	/** The number of transfers between two players' data. */
	readonly gifts: number;
	/** The number of transfers that were saved for only one of their players. */
	readonly torn: number;
}

/** One stay of a user on a server. */
interface Stay {
	readonly user: User;
	readonly seat: Seat;
	loadedAt?: number;
	history?: History;
	/** When `dataOf` last returned data. */
	seenAt?: number;
	endedAt?: number;
}

const LOOK_SECONDS = 0.1;

/** Watches the players' data through the game's `dataOf`, from outside the servers, so it works with any library. */
export class DataWatch {
	/** The last failure of `dataOf`. */
	public problem?: string;
	private hasYielded = false;
	private readonly stays = new Array<Stay>();
	private readonly lastHistories = new Map<User, History>();
	private readonly gifts = new Transfers<Stay>();
	/** Each server's `chaos` module, or false while it loads. */
	private readonly modules = new Map<GameServer, Chaos | false>();

	public constructor(
		private readonly world: World,
		private readonly users: Users,
	) {
		const tick = (): void => {
			this.look();
			world.after(LOOK_SECONDS, tick);
		};
		tick();
	}

	/** Samples the data just before and after an action, to separate its changes from loads and other transfers. */
	public lookAround(): void {
		this.look();
		this.world.after(0, () => this.look());
	}

	public hasData(seat: Seat): boolean {
		return this.stays.some((stay) => stay.seat === seat && stay.history !== undefined);
	}

	/** Returns a player's current data, or nothing if `dataOf` has none, fails, yields or must not be called now. */
	public dataOf({ on, player }: Seat): object | undefined {
		const dataOf = (this.modules.get(on) || undefined)?.dataOf;
		if (dataOf === undefined || this.hasYielded || player.Parent === undefined || isEditing(on)) return undefined;
		const [isFine, data] = coroutine.resume(coroutine.create(dataOf), player);
		return isFine && typeIs(data, "table") ? data : undefined;
	}

	public felt(): Felt {
		const now = this.world.now();
		const gifts = this.gifts.all();
		return {
			waits: this.stays.map(({ seat, loadedAt, endedAt }) => (loadedAt ?? endedAt ?? now) - seat.since),
			unserved: this.stays.filter(({ loadedAt }) => loadedAt === undefined).size(),
			losses: this.stays.mapFiltered(lossOf),
			gifts: gifts.size(),
			torn: gifts.mapFiltered(markOf).size(),
		};
	}

	/** Returns a log line for each half-saved transfer. */
	public marks(): ReadonlyArray<Line> {
		return this.gifts.all().mapFiltered(markOf);
	}

	/**
	 * Samples the data. Call this before a session ends too, or a last change back to an earlier value would look like
	 * the loss of all changes since.
	 */
	public look(): void {
		const { stays, users } = this;
		while (stays.size() < users.visits.size()) stays.push({ ...users.visits[stays.size()] });
		const changed = new Map<GameServer, Array<Mover<Stay>>>();
		for (const stay of stays) {
			if (stay.endedAt !== undefined) continue;
			const { on, player } = stay.seat;
			const at = on.server.endedAt ?? this.world.now();
			if (!on.server.alive || player.Parent === undefined) stay.endedAt = at;
			// A crashed server's data is still readable, so this takes its final sample.
			const changes = player.Parent === undefined ? [] : this.changesOf(stay, at);
			if (!changes.isEmpty())
				changed.set(on, [...(changed.get(on) ?? []), { who: stay, gains: gainsOf(changes) }]);
		}
		for (const [, movers] of changed) this.gifts.note(movers);
	}

	private changesOf(stay: Stay, at: number): ReadonlyArray<Change> {
		const dataOf = this.moduleOf(stay.seat.on)?.dataOf;
		if (dataOf === undefined || this.hasYielded || isEditing(stay.seat.on)) return [];
		let changes: ReadonlyArray<Change> = [];
		const thread = coroutine.create(() => {
			const data: unknown = dataOf(stay.seat.player);
			if (data === undefined || data === false || this.hasYielded) return;
			if (!typeIs(data, "table")) error(`it returns a ${typeOf(data)}. Return the player's data as a table.`, 0);
			if (stay.history === undefined) this.begin(stay, data, at);
			else changes = stay.history.note(data, at);
			stay.seenAt = at;
		});
		// An error counts as no data yet: a game may well index a profile that is not there.
		const [isFine, cause] = coroutine.resume(thread);
		if (!isFine) this.problem = tostring(cause);
		else if (coroutine.status(thread) !== "dead")
			[this.hasYielded, this.problem] = [true, "it yields. Return nothing until the data has loaded."];
		return changes;
	}

	private begin(stay: Stay, loaded: object, at: number): void {
		stay.history = new History(loaded);
		stay.loadedAt = at;
		this.lastHistories.get(stay.user)?.compareWith(stay.history);
		this.lastHistories.set(stay.user, stay.history);
	}

	private moduleOf(on: GameServer): Chaos | undefined {
		if (!this.modules.has(on) && on.server.alive) {
			this.modules.set(on, false);
			on.server.spawn(() => this.modules.set(on, on.chaos()));
		}
		return this.modules.get(on) || undefined;
	}
}

/** Returns the log line of a transfer, or undefined unless it is half-saved. */
function markOf(halves: ReadonlyArray<Half<Stay>>): Line | undefined {
	const fates = halves.map(({ who, changes }) => who.history!.fateOf(changes) ?? "unknown");
	const [kept, lost] = [halves[fates.indexOf("kept")], halves[fates.indexOf("lost")]];
	if (kept === undefined || lost === undefined) return undefined;
	const { user, seat } = kept.who;
	const text =
		`HALF-SAVED: a transfer on server ${seat.on.server.name} is in the next load of ${user.name}, ` +
		`but not in that of ${lost.who.user.name}`;
	// The mark follows the other lines of its moment, which include the transfer's action.
	return { at: timeOf(kept.changes[0]), order: math.huge, text };
}

/** Returns the seconds of lost progress, or undefined unless the server crashed before the stay's final save. */
function lossOf({ seat, history, seenAt = 0 }: Stay): number | undefined {
	const { endedAt, closing } = seat.on.server;
	if (history === undefined || endedAt === undefined || closing) return undefined;
	const since = history.lostSince();
	if (since !== undefined) return seenAt - since;
	return seenAt === endedAt ? 0 : undefined;
}
