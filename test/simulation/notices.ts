import { Server } from "../../kit/cloud/server";

/** A server warns of each cause once in so many seconds. */
const QUIET_SECONDS = 300;

/** The causes of `tails.uncovered`, each with a part of the warning that the guarantees promise. */
const WARNINGS = {
	heartbeat: "presence cannot be written",
	entry: "cannot be kept in MemoryStore",
	spill: "cannot be kept in the data store",
	size: "players change more than can be kept",
	save: "the save of a lone player is slow",
	slow: "a save went ahead",
	trade: "a trade, transaction or purchase is slow",
};

export type Cause = keyof typeof WARNINGS;

/** Whether a server has given a warning with all of these parts, at `since` or later. */
export function hasWarned(server: Server, since: number, ...parts: Array<string>): boolean {
	return !warningTimes(server, since, ...parts).isEmpty();
}

/** When it has given those warnings, the last one first. */
export function warningTimes({ world, name }: Server, since: number, ...parts: Array<string>): Array<number> {
	const { events } = world.trace;
	const times = new Array<number>();
	for (let index = events.size() - 1; index >= 0 && events[index].at >= since; index--) {
		const { server, text, at } = events[index];
		if (server !== name || text.sub(1, 5) !== "warn ") continue;
		if (parts.every((part) => text.find(part, 1, true)[0] !== undefined)) times.push(at);
	}
	return times;
}

/** What servers have told the game about play that a crash would lose. */
export class Notices {
	private readonly all = new Array<{ readonly server: Server; readonly cause: unknown; readonly at: number }>();

	/** A server reports `tails.uncovered`. */
	public push(server: Server, cause: unknown): void {
		this.all.push({ server, cause, at: server.world.now() });
		server.world.trace.note(server.name, `uncovered: ${cause}`);
	}

	/** Whether a server has reported one of these causes since then, and has warned of it too. */
	public has(server: Server, since: number, ...causes: Array<Cause>): boolean {
		return causes.some((cause) => {
			const first = this.all.find((each) => each.server === server && each.cause === cause && each.at >= since);
			// Presence warns once for an outage of any length.
			const quiet = cause === "heartbeat" ? math.huge : QUIET_SECONDS;
			return first !== undefined && hasWarned(server, first.at - quiet, WARNINGS[cause]);
		});
	}
}
