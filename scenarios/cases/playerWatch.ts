import { Server } from "../../kit/cloud/server";
import { Seat, Venue, Wallet } from "./venue";

/** Where a player is from a virtual second on, and what they have. */
export interface Whereabouts {
	readonly at: number;
	readonly state: "waiting" | "playing" | "crashed" | "kicked" | "left";
	readonly server: string;
	/** What the player's last session has. Undefined before the first has loaded. */
	readonly coins?: number;
	readonly sword?: number;
	/** When the player's wait began, at a join or a crash. Undefined once they play. */
	readonly waitsSince?: number;
}

/** A load that followed an earlier session of the same player. */
export interface Reload {
	readonly at: number;
	/** The server of the earlier session. */
	readonly server: Server;
	readonly before: Wallet;
	readonly after: Wallet;
}

/** One join of a player. */
interface Visit {
	readonly venue: Venue;
	readonly player: Player;
	seat?: Seat;
}

function stateOf({ venue: { server }, player, seat }: Visit): Whereabouts["state"] {
	if (server.kicks.some((kick) => kick.player === player)) return "kicked";
	if (!server.players().includes(player)) return "left";
	if (!server.alive) return "crashed";
	return seat?.active() === true ? "playing" : "waiting";
}

/** Follows one user across all servers. No method yields. */
export class PlayerWatch {
	public readonly history = new Array<Whereabouts>();
	public readonly reloads = new Array<Reload>();
	/** The newest comes first. */
	private readonly visits = new Array<Visit>();
	/** The visit that has loaded last. */
	private loaded?: Visit;

	public constructor(public readonly user: number) {}

	/** Notes a `Player` of this user that is on a server. */
	public meet(venue: Venue, player: Player): void {
		if (!this.visits.some((visit) => visit.player === player)) this.visits.unshift({ venue, player });
	}

	/** Notes what has changed since the last call. */
	public look(at: number): void {
		const visit = this.visits[0];
		if (visit === undefined) return;
		if (visit.seat === undefined) this.noteLoad(visit, at);
		// A player who does not get into the new server may still be connected to the old one.
		const { loaded = visit } = this;
		const shown = stateOf(visit) !== "waiting" && stateOf(loaded) === "playing" ? loaded : visit;
		const [state, server] = [stateOf(shown), shown.venue.server.name];
		const { coins, sword }: Partial<Wallet> = loaded.seat?.data() ?? {};
		const last = this.latest();
		if (last?.state === state && last.server === server && last.coins === coins && last.sword === sword) return;
		const start = state === "waiting" || state === "crashed" ? at : undefined;
		const waitsSince = state === "playing" || state === "left" ? undefined : (last?.waitsSince ?? start);
		this.history.push({ at, state, server, coins, sword, waitsSince });
	}

	/** Begins the account at `at`. A wait that began earlier no longer counts. */
	public open(at: number): void {
		const last = this.latest();
		if (last !== undefined) this.history.push({ ...last, at, waitsSince: undefined });
		this.reloads.clear();
	}

	public latest(): Whereabouts | undefined {
		return this.history[this.history.size() - 1];
	}

	/** Returns the session in which the player is playing, and its server. */
	public playing(): { readonly venue: Venue; readonly seat: Seat } | undefined {
		const { loaded } = this;
		return loaded !== undefined && stateOf(loaded) === "playing" ? { ...loaded, seat: loaded.seat! } : undefined;
	}

	/** Returns how many joins have ended in a kick before the data had loaded. */
	public refusals(): number {
		return this.visits.filter((visit) => visit.seat === undefined && stateOf(visit) === "kicked").size();
	}

	/** Returns true if the newest join has loaded. */
	public isIn(): boolean {
		return this.visits[0]?.seat !== undefined;
	}

	private noteLoad(visit: Visit, at: number): void {
		visit.seat = visit.venue.seatOf(visit.player);
		if (visit.seat === undefined) return;
		const { loaded } = this;
		if (loaded !== undefined) {
			// Copy the data, since ProfileStore's games change it in place.
			const [before, after] = [{ ...loaded.seat!.data() }, { ...visit.seat.data() }];
			this.reloads.push({ at, server: loaded.venue.server, before, after });
		}
		this.loaded = visit;
	}
}
