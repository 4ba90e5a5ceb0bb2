import { Extras } from "../../src/session/extras";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

const extras = (load: Load) => classOf<Extras>(load, "src/session/extras", "Extras");
const scriptedOnly = "no function of the search's games does so";

/** What a commit's function does beside changing its own profiles. */
export const undone: ReadonlyArray<RuleMutant> = [
	{
		name: "an edit of another profile is stored apart from its commit",
		rules: ["E24"],
		scriptedOnly,
		breaks: (load) => replace(extras(load), "admits", () => () => false),
	},
	{
		name: "a lockless update outlasts its aborted commit",
		rules: ["E24"],
		scriptedOnly,
		breaks: (load) => replace(extras(load), "end", (finish) => (each) => finish(each, true)),
	},
	{
		name: "a write begins inside a function that can be undone",
		rules: ["E25"],
		scriptedOnly,
		breaks: (load) => {
			(load("src/util/noYield") as { isUndoable: () => boolean }).isUndoable = () => false;
		},
	},
];
