import type { Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import type {
	Lock,
	LoggedRelease,
	SessionWrite,
	Setup,
	StoredRecord,
	Tail,
	TakingWrite,
	World,
	Write,
} from "./state.ts";
import { FIRST } from "./state.ts";
import { messageWaits } from "./stories.ts";

export function givesUp({ on }: Setup, loggedRelease: LoggedRelease | undefined, lock: Lock | undefined): boolean {
	return loggedRelease !== undefined && lock !== undefined && (loggedRelease.includes(lock.token) || !on.exact);
}

export function free(record: StoredRecord, token: number): void {
	record.lock = undefined;
	record.releasedToken = token;
}

export function applyTail({ on }: Setup, record: StoredRecord, { patch, hasConsumed }: Tail): void {
	record.data = { ...record.data, ...patch };
	if (hasConsumed && on.consumed) record.hasMessage = false;
}

/** Returns false if the store is certain to reject the write. */
export function canLand({ on }: Setup, world: World, write: Write): boolean {
	const { primary } = world;
	if (write.kind === "commit") return world.marker === undefined;
	if (write.kind === "generation") {
		return primary === undefined || (!primary.isClosed && (!on.compare || primary.number < write.primary.number));
	}
	const { lock, releasedToken } = world.records[write.player];
	if ("seq" in write) {
		const adopts = write.adopts !== undefined && (lock?.token ?? releasedToken) === write.adopts;
		return adopts || (lock?.token === write.token && lock.seq < write.seq);
	}
	if (write.kind === "finish") return isSame(lock, write.proof);
	return releasedToken !== write.token && lock?.token !== write.token;
}

/** Applies a write. Returns false if the store rejects a session's write or a generation. */
export function land(setup: Setup, world: World, write: Write): boolean {
	if (write.kind === "commit") world.marker ??= "committed";
	else if (write.kind !== "generation" && !("seq" in write)) landTaking(setup, world, write);
	else if (!canLand(setup, world, write)) return false;
	else if (write.kind === "generation") world.primary = { ...write.primary };
	else landSessionWrite(setup, world, write);
	return true;
}

function landSessionWrite({ on, story }: Setup, world: World, write: SessionWrite): void {
	const { kind, player, token, seq, version, isLockOnly } = write;
	const record = world.records[player];
	if (!isLockOnly && (kind !== "prepare" || on.prepareData)) {
		record.data = story.versions[player][version]!;
		record.hasMessage &&= messageWaits(story, player, version);
	}
	if (!isLockOnly) record.pending = kind === "prepare" ? version + 1 : undefined;
	if (kind === "release") free(record, token);
	else record.lock = { token, seq };
	// A known limit: S continues an adopted session after its release was applied, but a load of an unlocked record
	// reads no tail.
	if (kind === "release" && token === FIRST && world.isAdopted[player]) world.isExempt[player] = true;
}

function counts({ on }: Setup, tail: Tail, lock: Lock | undefined): boolean {
	const range = tail.locks.find(({ token }) => token === lock?.token);
	if (range === undefined || lock === undefined) return !on.bound;
	return (!on.from || lock.seq >= range.from) && (!on.upTo || lock.seq <= range.to);
}

function landTaking(
	setup: Setup,
	world: World,
	{ kind, player, token, proof, loggedRelease, tail }: TakingWrite,
): void {
	const record = world.records[player];
	const { lock } = record;
	if (lock === undefined) {
		if (kind === "finish" || record.releasedToken === token) return;
	} else {
		if (lock.token === token || !(givesUp(setup, loggedRelease, lock) || isSame(lock, proof))) return;
		const session = world.server?.sessions[player];
		if (session && !session.isLeaving && !session.isGone) world.violation = "a session that goes on loses its lock";
	}
	if (record.pending !== undefined) {
		if (world.marker === undefined) return;
		if (world.marker === "committed") record.data = setup.story.versions[player][record.pending]!;
		record.pending = undefined;
	}
	const load = world.loads[player];
	if (tail !== undefined && counts(setup, tail, lock)) {
		if (setup.on.inOne) applyTail(setup, record, tail);
	} else if (load !== undefined) {
		load.tail = undefined;
	}
	if (kind === "finish") free(record, token);
	else record.lock = { token, seq: 0 };
}

/** Sends a write. It gets a response, is applied without one, or may be applied late. */
export type Send<W> = (
	label: string,
	write: Write,
	onAnswer: (next: W, hasLanded: boolean) => void,
	onSilence?: (next: W) => void,
) => void;

export function senderOf<W extends World>(setup: Setup, { budget }: W, move: Move<W>): Send<W> {
	return (label, write, onAnswer, onSilence) => {
		move(`${label}: answered`, (next) => onAnswer(next, land(setup, next, write)));
		if (budget.lose > 0) {
			move(`${label}: lands, unanswered`, (next) => {
				next.budget.lose -= 1;
				land(setup, next, write);
				onSilence?.(next);
			});
		}
		if (budget.late > 0) {
			move(`${label}: unanswered, may land late`, (next) => {
				next.budget.late -= 1;
				next.late.push(write);
				onSilence?.(next);
			});
		}
	};
}
