import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { Fault } from "../../../kit/cloud/faults";
import { Outcome, Party } from "./parties";

/** One durable step of a transaction. */
export interface Step {
	readonly title: string;
	readonly where: Pick<Fault, "op" | "store" | "key" | "nth">;
	/** The transaction's outcome after a crash right before this step, and right after it. */
	readonly before: Outcome;
	readonly after: Outcome;
	/** True if the step is part of a save after the transaction has returned. */
	readonly isLater?: boolean;
}

/** Returns every durable step of a transaction over `cast`, in the protocol's order. */
export function stepsOf(cast: ReadonlyArray<Party>): ReadonlyArray<Step> {
	const steps = new Array<Step>();
	const add = ({ store, key }: Party, nth: number, what: string, outcome: Outcome, isLater = false) =>
		steps.push({ title: `${key}'s ${what}`, where: { store, key, nth }, before: outcome, after: outcome, isLater });
	const prepareOf = (party: Party) => (party.isLockless ? 2 : 1);
	for (const party of cast) if (party.isLockless) add(party, 1, "lock", "aborted");
	for (const party of cast) add(party, prepareOf(party), "prepare", "aborted");
	const marker = { store: MARKER_STORE, op: "UpdateAsync", nth: 1 };
	steps.push({ title: "the marker's write", where: marker, before: "aborted", after: "committed" });
	for (const party of cast) add(party, prepareOf(party) + 1, "cleanup write", "committed", true);
	steps.push({
		title: "the marker's removal",
		where: { store: MARKER_STORE, op: "RemoveAsync" },
		before: "committed",
		after: "committed",
		isLater: true,
	});
	return steps;
}
