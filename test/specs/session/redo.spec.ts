import { LateSession, planRedo } from "../../../src/session/redo/plan";
import { IDLE, RedoEvent, RedoState, redoTransition } from "../../../src/session/redo/state";
import { isBroken } from "../../../src/util/diagnostics/invariant";

const [MARKERS, OTHER_MARKERS] = [{}, {}];
const FIT: LateSession = { markers: MARKERS, isCommitRedoable: true };

const PLANS: ReadonlyArray<readonly [name: string, sessions: ReadonlyArray<LateSession>, plan: string]> = [
	["no late commit", [], "none"],
	["one session", [FIT], "1 parts"],
	["three sessions", [FIT, FIT, FIT], "3 parts"],
	["a lone session without a log", [{ ...FIT, markers: undefined }], "unloggedSession"],
	["a partner without a log", [FIT, { ...FIT, markers: undefined }], "unloggedSession"],
	["two marker stores", [FIT, { ...FIT, markers: OTHER_MARKERS }], "differentMarkers"],
	["one of two commits cannot be redone", [FIT, FIT, { ...FIT, isCommitRedoable: false }], "commit"],
];

const EVENTS: ReadonlyArray<RedoEvent> = [
	{ kind: "commitBegan" },
	{ kind: "planned" },
	{ kind: "issued", lastSeq: 120, hasEdits: false },
	{ kind: "issued", lastSeq: 120, hasEdits: true },
	{ kind: "commitEnded" },
	{ kind: "dataStable", hasNewData: false },
	{ kind: "dataStable", hasNewData: true },
];

/** The result of each of `EVENTS`, in order. `+` means `hasEdits`, `>n` means `skipTo`, and `!` a broken invariant. */
const TRANSITIONS: ReadonlyArray<readonly [RedoState, string]> = [
	[IDLE, "committing, !, !, !, !, idle, idle"],
	[{ kind: "committing" }, "!, planned, issued 120, issued 120+, idle, committing, committing"],
	[{ kind: "planned" }, "!, planned, issued 120, issued 120+, idle, planned, planned"],
	[
		{ kind: "issued", lastSeq: 110, hasEdits: false },
		"!, issued 110, issued 120, issued 120+, draining 110, issued 110, issued 110",
	],
	[
		{ kind: "issued", lastSeq: 110, hasEdits: true },
		"!, issued 110+, issued 120+, issued 120+, draining 110+, issued 110+, issued 110+",
	],
	[{ kind: "issued", lastSeq: 130, hasEdits: false }, "!, issued 130, !, !, draining 130, issued 130, issued 130"],
	[{ kind: "draining", lastSeq: 110, hasEdits: false }, "committing>110, !, !, !, !, draining 110, idle>110"],
	[{ kind: "draining", lastSeq: 110, hasEdits: true }, "committing>110, !, !, !, !, idle>110, idle>110"],
];

function nameOf(state: RedoState): string {
	return "lastSeq" in state ? `${state.kind} ${state.lastSeq}${state.hasEdits ? "+" : ""}` : state.kind;
}

function resultOf(state: RedoState, event: RedoEvent): string {
	const [isOk, result] = pcall(redoTransition, state, event);
	if (!isOk) return isBroken(result) ? "!" : tostring(result);
	return nameOf(result.state) + (result.skipTo !== undefined ? `>${result.skipTo}` : "");
}

export = () => {
	for (const [name, sessions, expected] of PLANS) {
		it(`rule E15: planRedo decides whether a redo record can be logged: ${name}`, () => {
			const plan = planRedo(sessions);
			expect(plan.kind === "ready" ? `${plan.size} parts` : plan.kind === "blocked" ? plan.by : "none").to.equal(
				expected,
			);
		});
	}

	for (const [state, expected] of TRANSITIONS) {
		it(`rule E17: in the redo state ${nameOf(state)}, each event makes its listed transition or throws`, () => {
			expect(EVENTS.map((event) => resultOf(state, event)).join(", ")).to.equal(expected);
		});
	}
};
