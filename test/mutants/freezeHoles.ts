import { StoreHost } from "../../src/dropIn/storeProfile";
import { EarlierChanges } from "../../src/session/commits/earlierChanges";
import { PartWriter } from "../../src/wal/partWriter";
import { RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

/** The private methods that these mutants replace. */
interface Hidden {
	noteSending(beating: object, dueAt?: number): void;
	safeAt(log: string): number;
	visit(jobId: string, isFirstSight: boolean): number | undefined;
}

/** Ways around a rewind, and what a freeze or a leave must not cost. */
export const freezeHoles: ReadonlyArray<RuleMutant> = [
	{
		name: "a rewind forgets the server's own parts",
		rules: ["T4.8"],
		scriptedOnly: "it needs a freeze and a hop while a bystander's tail is a part",
		breaks: (load) =>
			replace(
				classOf<PartWriter>(load, "src/wal/partWriter", "PartWriter"),
				"withParts",
				() => (_, tails) => tails,
			),
	},
	{
		name: "a late timer counts as a heartbeat",
		rules: ["T4.8"],
		scriptedOnly: "it needs a second freeze between a heartbeat's timer and its response",
		breaks: (load) =>
			replace(
				classOf<Hidden>(load, "src/handoff/presence", "Presence"),
				"noteSending",
				(note) => (presence, beating) => note(presence, beating),
			),
	},
	{
		name: "a closing server waits for every proof of its crash to expire",
		rules: ["T4.8"],
		scriptedOnly: "it needs a freeze that takes most of a shutdown's 30 s",
		breaks: (load) =>
			replace(
				classOf<Hidden>(load, "src/wal/freezeCheck", "FreezeCheck"),
				"safeAt",
				(safeAt) => (check) => safeAt(check, "closed"),
			),
	},
	{
		name: "a drop-in's messages fail for as long as a driver's after a rewind",
		rules: ["T4.9"],
		scriptedOnly: "a message that fails breaks no promise of the search",
		breaks: (load) =>
			replace(
				classOf<EarlierChanges>(load, "src/session/commits/earlierChanges", "EarlierChanges"),
				"awaitWritten",
				(awaitWritten) => (changes) => awaitWritten(changes),
			),
	},
	{
		name: "a sweep closes the log of a listed server at first sight",
		rules: ["T5.10"],
		scriptedOnly: "a needless rewind breaks no promise of the search",
		breaks: (load) =>
			replace(
				classOf<Hidden>(load, "src/wal/sweep", "Sweep"),
				"visit",
				(visit) => (sweep, jobId) => visit(sweep, jobId, false),
			),
	},
	{
		name: "a release does not wait for a message handler that has paid",
		rules: ["S26"],
		scriptedOnly: "it needs a message handler that yields between paying and confirming",
		breaks: (load) =>
			replace(
				classOf<StoreHost<object, object>>(load, "src/dropIn/storeProfile", "StoreHost"),
				"awaitsConfirmation",
				() => () => false,
			),
	},
];
