import { Executor } from "../../src/recovery/executor";
import { Execution } from "../../src/recovery/takeoverPlan";
import { Backlog } from "../../src/session/backlog";
import { Commit } from "../../src/session/commit";
import { CommitSide } from "../../src/session/commitSide";
import { EarlierChanges } from "../../src/session/earlierChanges";
import { Ledger } from "../../src/session/ledger";
import { RedoParticipant } from "../../src/session/redo/participant";
import { RedoTracker } from "../../src/session/redo/tracker";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace, seesRecord, writesRecord } from "./seam";

/** As in `src/record/shape.ts`, which Node cannot load. */
const FENCED_SEQ = 1e9;

const backlogs = (load: Load) => classOf<Backlog>(load, "src/session/backlog", "Backlog");
const commits = (load: Load) => classOf<Commit>(load, "src/session/commit", "Commit");
const ledgers = (load: Load) => classOf<Ledger>(load, "src/session/ledger", "Ledger");
const participants = (load: Load) => classOf<RedoParticipant>(load, "src/session/redo/participant", "RedoParticipant");
const trackers = (load: Load) => classOf<RedoTracker>(load, "src/session/redo/tracker", "RedoTracker");

/** Takers treat these hindrances of a will as final. */
const givesUp = (isMeant: (execution: Execution) => boolean) => (load: Load) =>
	replace(
		classOf<Executor>(load, "src/recovery/executor", "Executor"),
		"execute",
		(execute) =>
			(executor, ...args) => {
				const execution = execute(executor, ...args);
				return isMeant(execution) ? "never" : execution;
			},
	);

/** Wills, and what else keeps a server's changes in their order. */
export const wills: ReadonlyArray<RuleMutant> = [
	{
		name: "a passed commit gets no will",
		rules: ["E15"],
		breaks: (load) => replace(trackers(load), "planFor", () => () => ({ kind: "none" })),
	},
	{
		name: "a will has no ids",
		rules: ["E15"],
		scriptedOnly: "needs a receipt that Roblox repeats after only a will has stored it",
		breaks: (load) => replace(commits(load), "idsOf", () => () => undefined),
	},
	{
		name: "a commit with a lockless key or a message gets a will",
		rules: ["E15"],
		breaks: (load) => replace(commits(load), "isRedoable", () => () => true),
	},
	{
		name: "a changed will counts as no change",
		rules: ["E16"],
		breaks: (load) => {
			replace(trackers(load), "add", (add) => (tracker, member) => {
				const { touchTail } = member;
				rawset(member, "touchTail", () => {
					touchTail();
					rawset(member, "touchTail", () => {});
				});
				add(tracker, member);
			});
		},
	},
	{
		name: "a will ends with the first write after its commit",
		rules: ["E17"],
		scriptedOnly: "needs a save that is due as a passed commit ends, and a crash before the next generation",
		breaks: (load) =>
			replace(participants(load), "onCommitEnded", (onEnded) => (participant) => {
				onEnded(participant);
				participant.onDataStable(true);
			}),
	},
	{
		name: "a will ends with its commit's next write",
		rules: ["E17"],
		breaks: (load) => replace(ledgers(load), "rangesUpTo", () => (ledger) => ledger.ranges()),
	},
	{
		name: "a will counts after its commit",
		rules: ["E17"],
		scriptedOnly: "needs tails that fail from the end of a passed commit until a crash, with a save between",
		breaks: (load) => replace(ledgers(load), "skipTo", () => () => {}),
	},
	{
		name: "a load takes its lock without the will",
		rules: ["E18"],
		breaks: (load) =>
			replace(classOf<Executor>(load, "src/recovery/executor", "Executor"), "execute", () => () => "never"),
	},
	{ name: "a will is given up for a step that fails", rules: ["E18"], breaks: givesUp((why) => why === "failing") },
	{ name: "a will is given up for a check", rules: ["E18"], breaks: givesUp((why) => typeIs(why, "table")) },
	{
		name: "a sweep gives up a will for a missing driver",
		rules: ["E18"],
		breaks: givesUp((why) => why === "notHere"),
	},
	{
		name: "a will commits although a record is not prepared",
		rules: ["E18"],
		scriptedOnly: "needs one record of a will that the next server cannot write, beside one that it can",
		breaks: (load) => {
			const executors = classOf<{ prepare(...args: Array<unknown>): string }>(
				load,
				"src/recovery/executor",
				"Executor",
			);
			replace(executors, "prepare", (prepare) => (executor, ...args) => {
				const step = prepare(executor, ...args);
				return step === "failing" || step === "never" ? "prepared" : step;
			});
		},
	},
	{
		name: "the prepare of a will leaves its holder's number",
		rules: ["E19"],
		breaks: writesRecord((wanted, before) =>
			wanted.Lock?.Seq === FENCED_SEQ ? { ...wanted, Lock: before?.Lock } : wanted,
		),
	},
	{
		name: "a will takes a lock whose flag is withdrawn",
		rules: ["E19"],
		scriptedOnly: "needs a living holder that has withdrawn only some flags of a will",
		breaks: seesRecord((record, { platform }) =>
			record.Lock?.Presence === false && record.Lock.JobId !== platform.jobId
				? { ...record, Lock: { ...record.Lock, Presence: true } }
				: record,
		),
	},
	{
		name: "a commit that was in a will answers aborted",
		rules: ["E20"],
		scriptedOnly: "needs a holder that returns after another server has stored its will",
		breaks: (load) => replace(trackers(load), "addIssuedOutcome", () => () => {}),
	},
	{
		name: "a closing server releases the locks of its will",
		rules: ["E21"],
		breaks: (load) =>
			replace(
				classOf<CommitSide<object>>(load, "src/session/commitSide", "CommitSide"),
				"cut",
				(cut) => (side) => {
					rawset(side["session"].redo, "issue", () => undefined);
					cut(side);
				},
			),
	},
	{
		name: "the prepare of a will drops a pointer without its journal",
		rules: ["E22"],
		breaks: seesRecord((record, { platform }) =>
			record.Lock !== undefined && record.Lock.JobId !== platform.jobId
				? { ...record, Meta: { ...record.Meta, PendingTransaction: undefined } }
				: record,
		),
	},
	{
		name: "commits have nothing scanned",
		rules: ["E23"],
		breaks: (load) => replace(backlogs(load), "scan", () => () => {}),
	},
	{
		name: "a message waits for no earlier change",
		rules: ["9.17"],
		breaks: (load) =>
			replace(
				classOf<EarlierChanges>(load, "src/session/earlierChanges", "EarlierChanges"),
				"awaitWritten",
				() => () => {},
			),
	},
];
