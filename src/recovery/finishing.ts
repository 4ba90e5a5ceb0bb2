import { internalsOf } from "../handoff/handoff";
import { evidenceOf } from "../handoff/lifeWatch";
import { Entered, entryOf, Obstacle } from "../record/entry";
import { asTransform, FENCED_SEQ, shapeOf } from "../record/shape";
import { countsFor } from "../record/tail";
import { StoredRecord } from "../record/types";
import { ok } from "../result";
import { FoundTails, tailFor, TailKey } from "../tails/generation";
import { invariant } from "../util/invariant";
import { SWEEP } from "../util/timing";
import { Clearing } from "./clearing";
import { KeyMemory, Known } from "./request";
import { ClearingContext } from "./context";
import { lookAt } from "./reading";

type Decision =
	| { readonly write: StoredRecord; readonly entered: Entered }
	| { readonly write?: undefined; readonly obstacle?: Obstacle };

/**
 * Frees a record from the stale lock of stopped server `jobId`, as a load would take it: with its tail, and after its trade
 * or transaction. `isWanted`: a player waits, so the closed entry counts as a proof, as in a load. Yields. Returns whether
 * the record is known to have no session lock of that server any more.
 */
export function finishRecord<T extends object>(
	context: ClearingContext<T>,
	key: string,
	jobId: string,
	tails: FoundTails,
	isWanted = false,
): boolean {
	const { store, gate } = context;
	const silentAt = store.platform.clock();
	store.platform.task.wait(SWEEP.record);
	const shape = context.isClosing ? undefined : lookAt(store, key);
	if (shape === undefined) return false;
	const lock = shape.kind === "record" ? shape.record.Lock : undefined;
	if (lock?.JobId !== jobId || lock.Tx === true) return true;
	if (internalsOf(context.observer!).lives.watchOf(jobId).isBack(silentAt) !== false) return false;
	const decide = (value: unknown, heldTime: number | undefined, known: Known): Decision => {
		const now = shapeOf(value);
		if (now.kind !== "record" || now.record.Lock?.JobId !== jobId) return {};
		const entry = entryOf(value, heldTime, gate.rules, { ...known, sparesTail: false });
		invariant(entry.keep !== "mine" && entry.keep !== "released", "a sweep has no lock");
		// No player waits here, and another version of the game may accept the tail.
		const refusal = entry.keep === undefined ? entry.took?.refusedTail : undefined;
		if (refusal !== undefined) return { obstacle: { keep: "invalid", reason: refusal } };
		return entry.keep !== undefined
			? { obstacle: entry }
			: { write: { ...entry.record, Lock: undefined }, entered: entry };
	};
	const profile: TailKey = { driver: store.place, key };
	const tail = tailFor(tails, profile, lock.Token);
	// A holder that is back renews its locks, which ends the range of their tails.
	const isCurrent = countsFor(tail?.N, lock) || countsFor(tail, lock) || lock.Seq === FENCED_SEQ;
	const isUrgent = isWanted && tails.entry?.X !== undefined && isCurrent;
	const life = isUrgent ? internalsOf(context.observer!).lives.watchOf(jobId) : undefined;
	const stopWatching = life?.wait(() => {});
	// The sweep's own proof is seconds old by now.
	const death = life?.verdict();
	const proved = typeIs(death, "table") ? { ...evidenceOf(life!, death, lock), isSilentToo: true } : undefined;
	const clearing = new Clearing(context, {
		key,
		purpose: "sweep",
		memory: new KeyMemory(context),
		token: "",
		evidence: () => proved,
		pause: (why, { atOnce }) => (atOnce && !context.isClosing && proved?.holds() !== false ? undefined : why),
	});
	if (life === undefined) clearing.takeover.allowExpired(lock, tails);
	const freed = clearing.run<Decision>((known) => {
		const transform = asTransform((value, heldTime) => decide(value, heldTime, known));
		const answer = store.update(key, "caller", transform);
		if (!answer.success) return answer;
		const { report } = answer.value;
		const obstacle = report.write === undefined ? report.obstacle : undefined;
		return ok(obstacle !== undefined ? { obstacle } : { through: report });
	});
	stopWatching?.();
	if (!freed.success || freed.value.write === undefined) return freed.success;
	clearing.reportEntered(freed.value.entered);
	const gated = gate.fromRecord(key, freed.value.write);
	if (gated.success) context.saved(key, gated.value.data);
	return true;
}
