import type { LockedRecord, Setup, Tail, World, Write } from "./state.ts";
import type { Player } from "./stories.ts";

function counts(tail: Tail | undefined, record: LockedRecord): tail is Tail {
	return tail !== undefined && !record.isFree && record.seq >= tail.from && record.seq <= tail.to;
}

export function canLand(world: World, write: Write): boolean {
	if (write.kind === "generation") return !world.isEntryClosed;
	if (write.kind === "decision") return world.decisions[write.commit] === undefined;
	const record = world.records[write.player];
	return record !== undefined && !record.isFree && record.seq < write.seq;
}

/** Returns whether the store has taken it. */
export function land(world: World, write: Write): boolean {
	if (!canLand(world, write)) return false;
	if (write.kind === "generation") {
		world.entry = write.tails;
		world.late = world.late.filter(({ kind }) => kind !== "generation");
	} else if (write.kind === "decision") {
		world.decisions[write.commit] = write.outcome;
	} else if (write.kind === "unlock") {
		const { player, tail, seq } = write;
		const record = world.records[player]!;
		world.records[player] = { ...record, data: counts(tail, record) ? tail.data : record.data, seq, isFree: true };
	} else {
		const { kind, player, data, pending, seq } = write;
		world.records[player] = { data, pending, seq, isFree: kind === "release" || undefined };
	}
	return true;
}

/** Another server loads a player: it aborts an undecided commit, settles the record, and applies the tail. */
export function load({ by }: Setup, world: World, player: Player): void {
	const record = world.records[player]!;
	const { pending } = record;
	const tail = (world.spill ?? world.entry)?.[player];
	if (!record.isFree && world.server === undefined) world.isEntryClosed = true;
	const isCommitted = pending !== undefined && (world.decisions[pending.commit] ??= "aborted") === "committed";
	// A committed journal's data replace those of the tail.
	const takesTail = counts(tail, record) && !(isCommitted && by === "journal");
	world.loaded[player] = takesTail ? tail.data : isCommitted ? pending.data : record.data;
	world.records[player] = undefined;
}
