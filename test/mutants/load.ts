import { Backlog } from "../../src/session/commits/backlog";
import { CommitRate } from "../../src/session/commits/commitRate";
import { RedoTracker } from "../../src/session/redo/tracker";
import { GenerationWriter } from "../../src/wal/generationWriter";
import { SpillLog } from "../../src/wal/spillLog";
import { WriteAheadLog } from "../../src/wal/writeAheadLog";
import { Backpressure } from "../../src/transaction/backpressure";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

const backlogs = (load: Load) => classOf<Backlog>(load, "src/session/commits/backlog", "Backlog");
const trackers = (load: Load) => classOf<RedoTracker>(load, "src/session/redo/tracker", "RedoTracker");
const spills = (load: Load) => classOf<SpillLog>(load, "src/wal/spillLog", "SpillLog");
const EXEMPT = "the search exempts a save ahead of a failing log";

/** Faults that show only on a busy server, in a partial outage, or with `logStore`. */
export const underLoad: ReadonlyArray<RuleMutant> = [
	{
		name: "commits have no backpressure",
		rules: ["E27"],
		breaks: (load) =>
			replace(
				classOf<Backpressure>(load, "src/transaction/backpressure", "Backpressure"),
				"wait",
				() => () => "immediate",
			),
	},
	{
		name: "calls wait behind any queued commit",
		rules: ["E27"],
		scriptedOnly: "it harms only a game that checks before its call",
		breaks: (load) => replace(backlogs(load), "isFull", () => () => true),
	},
	{
		name: "commits have no pace",
		rules: ["E27"],
		scriptedOnly: "the search has no goal for the write quota",
		breaks: (load) =>
			replace(
				classOf<CommitRate>(load, "src/session/commits/commitRate", "CommitRate"),
				"isExceeded",
				() => () => false,
			),
	},
	{
		name: "calls wait only above the pace",
		rules: ["E27"],
		scriptedOnly: "it needs a long queue of messages below the pace",
		breaks: (load) => replace(backlogs(load), "isFull", () => (backlog) => backlog["pace"].isExceeded()),
	},
	{
		name: "calls wait for queued purchases",
		rules: ["E27"],
		scriptedOnly: "it needs players who buy without a pause",
		breaks: (load) => replace(backlogs(load), "hasQueued", () => (backlog) => backlog["countRounds"]() > 0),
	},
	{
		name: "a log in the DataStore allows as long a queue as one in MemoryStore",
		rules: ["E27"],
		scriptedOnly: "it needs a burst of messages at the slowest latencies",
		breaks: (load) => replace(trackers(load), "isLogSlow", () => () => false),
	},
	{
		name: "no commit is skipped early",
		rules: ["E7"],
		scriptedOnly: "it needs a single message behind a long queue of trades",
		breaks: (load) => replace(trackers(load), "couldRedo", () => () => false),
	},
	{
		name: "a commit is skipped early without a redo record",
		rules: ["E7"],
		breaks: (load) => replace(trackers(load), "couldRedo", () => () => true),
	},
	{
		name: "waiting calls start together although edits come between them",
		rules: ["E27"],
		scriptedOnly: "it needs a crowd whose listeners make transfers",
		breaks: (load) => replace(backlogs(load), "hasEditOfQueued", () => () => false),
	},
	{
		name: "a commit overtakes a transfer of its frame",
		rules: ["E5"],
		scriptedOnly: "it needs a transfer between two trades of one frame",
		breaks: (load) =>
			replace(backlogs(load), "add", (add) => (backlog, profile, change) => {
				const batch = backlog["ownEdits"];
				add(backlog, profile, change);
				backlog["ownEdits"] = batch;
			}),
	},
	{
		name: "two slow requests stop the log",
		rules: ["T5.3"],
		scriptedOnly: EXEMPT,
		breaks: (load) => replace(spills(load), "wouldQueue", () => () => true),
	},
	{
		name: "the log fills Roblox's request queue",
		rules: ["T5.3"],
		scriptedOnly: "it harms only the game's own requests",
		breaks: (load) => replace(spills(load), "wouldQueue", () => () => false),
	},
	{
		name: "a failing log is not retried when a record accepts a write",
		rules: ["T5.8"],
		scriptedOnly: EXEMPT,
		breaks: (load) =>
			replace(
				classOf<WriteAheadLog>(load, "src/wal/writeAheadLog", "WriteAheadLog"),
				"retryAfterOutage",
				() => () => {},
			),
	},
	{
		name: "the log ignores logStore",
		rules: ["T5.14"],
		scriptedOnly: "the default store is safe too",
		breaks: (load) =>
			replace(
				classOf<GenerationWriter>(load, "src/wal/generationWriter", "GenerationWriter"),
				"prefersSpill",
				() => () => false,
			),
	},
];
