import { Backlog } from "../../src/session/backlog";
import { GenerationWriter } from "../../src/tails/generationWriter";
import { OwnSpill } from "../../src/tails/spill";
import { Tails } from "../../src/tails/tails";
import { Backpressure } from "../../src/transaction/backpressure";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

const backlogs = (load: Load) => classOf<Backlog>(load, "src/session/backlog", "Backlog");
const spills = (load: Load) => classOf<OwnSpill>(load, "src/tails/spill", "OwnSpill");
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
		breaks: (load) => replace(classOf<Tails>(load, "src/tails/tails", "Tails"), "retryAfterOutage", () => () => {}),
	},
	{
		name: "the log ignores logStore",
		rules: ["T5.14"],
		scriptedOnly: "the default store is safe too",
		breaks: (load) =>
			replace(
				classOf<GenerationWriter>(load, "src/tails/generationWriter", "GenerationWriter"),
				"prefersSpill",
				() => () => false,
			),
	},
];
