import { LatencyProfileName } from "../../kit/cloud/latency";
import { describeCall, TraceCall } from "../../kit/cloud/trace";
import { World, WorldOptions } from "../../kit/cloud/world";
import { Account, accountOf } from "./account";
import { rejoin, saveAndRead } from "./aftermath";
import { readMishaps, ThrownMishap } from "./mishaps";
import { Evidence } from "./operation";
import { Recorded, Recorder } from "./recorder";
import { ShownWorld } from "./shownWorld";

/**
 * How a case ended. `delivered`: the recipient has the goods exactly once. `restored`, `erased`: the admin's change to
 * the record has lasted, and the session has ended. `stale`: the player joined with older data. `stolen`: the player
 * joined by taking a running server's lock. `refused`: another check failed.
 */
export type Outcome =
	| "joined"
	| "kicked"
	| "kept"
	| "committed"
	| "cancelled"
	| "aborted"
	| "unknown"
	| "duplicate"
	| "delivered"
	| "restored"
	| "erased"
	| "refused"
	| "stale"
	| "stolen";

/** A case's expected outcome, and its limits in seconds, which apply to all latency profiles. */
export interface Promised {
	readonly outcome: Outcome;
	readonly minSeconds?: number;
	readonly maxSeconds?: number;
	/** A tighter bound for the latency profile `fast`, where calls take next to no time. */
	readonly fastMaxSeconds?: number;
	/** The most seconds of progress that a player may lose, in a case with a crash. */
	readonly maxLostSeconds?: number;
}

/** A case's measured outcome, request counts and times, in virtual seconds. */
export interface Measured {
	readonly outcome: Outcome;
	/** Virtual seconds from the join, or the call, to its answer. */
	readonly waitSeconds: number;
	/** The virtual seconds of progress that a player lost, in a case with a crash. */
	readonly lostSeconds?: number;
	/** The number of applied `UpdateAsync` and `SetAsync` calls of the operation. */
	readonly durableWrites: number;
	/** The number of applied `RemoveAsync` calls. */
	readonly removes: number;
	/** How many of the writes and removes came one after the other. */
	readonly rounds: number;
	/** The number of published messages. */
	readonly messages: number;
	/** The number of requests to the map of heartbeats. */
	readonly presenceOps: number;
}

/** An event in a case's timeline. */
export interface Moment {
	readonly at: number;
	readonly server: string;
	readonly text: string;
}

/** A case played once. */
export interface Played {
	readonly measured: Measured;
	readonly timeline: ReadonlyArray<Moment>;
}

/** A case played once for the playground. Times are virtual seconds since its opening frame. */
export interface Recording extends Recorded {
	readonly mishaps: ReadonlyArray<ThrownMishap>;
	readonly account: Account;
	/** When the case's script ended. The players rejoin after that. */
	readonly scriptEndsAt: number;
	/** The script's measurements, or undefined if it did not finish. */
	readonly measured?: Measured;
}

/** A scripted game with a promised outcome and wait. */
export interface Scenario {
	readonly id: string;
	readonly group: string;
	readonly title: string;
	readonly promised: Promised;
	readonly run: (profile: LatencyProfileName, seed: number, setting?: WorldOptions) => Played;
	/**
	 * Plays the case with added faults (see {@link readMishaps}), and records it for the playground. Throws if the case
	 * has no opening frame.
	 */
	readonly record: (profile: LatencyProfileName, seed: number, mishaps: string) => Recording;
}

/** The result of a case's operation. Its cost is read from the trace, starting at `since`. */
export interface Ending {
	readonly outcome: Outcome;
	readonly waitSeconds: number;
	/** The virtual seconds of progress that a player lost, in a case with a crash. */
	readonly lostSeconds?: number;
	/** Virtual second at which the operation began. */
	readonly since: number;
	/**
	 * The virtual second at which the operation ended. Later requests are not counted. Default: the end of the case.
	 */
	readonly upTo?: number;
}

/** Defines a case that runs `body` in a world of its own. */
export function defineScenario(
	id: string,
	group: string,
	title: string,
	promised: Promised,
	body: (world: World) => Ending,
): Scenario {
	return {
		id,
		group,
		title,
		promised,
		run: (profile, seed, setting) => {
			const world = new World({ ...setting, profile, seed });
			let ending: Ending | undefined;
			world.run(() => (ending = body(world)));
			return { measured: measuredOf(world, ending!), timeline: timelineOf(world) };
		},
		record: (profile, seed, mishaps) => recordingOf({ profile, seed }, mishaps, body),
	};
}

function recordingOf(options: WorldOptions, mishaps: string, body: (world: World) => Ending): Recording {
	const world = new ShownWorld(options, readMishaps(mishaps));
	const recorder = new Recorder(world);
	let measured: Measured | undefined;
	let scriptEndsAt = 0;
	let evidence: Evidence<never> | undefined;
	world.run(() => {
		world.follow(() => (measured = measuredOf(world, body(world))));
		if (world.opening === undefined) error("the playground does not show this case", 0);
		scriptEndsAt = world.now() - world.opening;
		evidence = rejoin(world, () => saveAndRead(world));
	});
	const account = accountOf(world, evidence !== undefined, evidence);
	return { ...recorder.recorded(world.opening!), mishaps: world.thrown(), account, scriptEndsAt, measured };
}

function measuredOf(world: World, { outcome, waitSeconds, lostSeconds, since, upTo }: Ending): Measured {
	const during = { since, upTo };
	return {
		outcome,
		waitSeconds,
		lostSeconds,
		durableWrites: world.trace.durableWrites(during),
		removes: world.trace.removes(during),
		rounds: roundsOf(world.trace.select({ service: "DataStore", wrote: true, ...during })),
		messages: world.trace.count({ service: "Messaging", op: "PublishAsync", ...during }),
		presenceOps: world.trace.count({ service: "MemoryStore", ...during }),
	};
}

/** Counts the sequential rounds of writes. Writes that were in flight at the same time are one round. */
export function roundsOf(calls: ReadonlyArray<TraceCall>): number {
	let rounds = 0;
	let firstApplied = -1;
	for (const call of calls) {
		const applied = call.appliedAt ?? call.at;
		if (call.at >= firstApplied) {
			rounds += 1;
			firstApplied = applied;
		} else {
			firstApplied = math.min(firstApplied, applied);
		}
	}
	return rounds;
}

function timelineOf(world: World): ReadonlyArray<Moment> {
	const moments = new Array<Moment & { readonly order: number }>();
	for (const { at, server, text } of world.trace.events) moments.push({ at, server, text, order: moments.size() });
	for (const call of world.trace.calls) {
		moments.push({ at: call.at, server: call.server, text: describeCall(call), order: moments.size() });
	}
	moments.sort((a, b) => a.at < b.at || (a.at === b.at && a.order < b.order));
	return moments.map(({ at, server, text }) => ({ at, server, text }));
}
