import { Findings } from "../common/sideGame";
import { UNCHECKED } from "../judge/judge";
import { Action, ActionKind } from "./actions";
import { Tags } from "./storedState";

/** How the report names the actions that change two records. */
const COMMITS = new Map<ActionKind, string>([
	["trade", "trades"],
	["mail", "mailed gifts"],
	["deposit", "escrow payments"],
]);

/** Counts an action that changes two records, as checked or as unchecked. */
export function countCommit(findings: Findings, { kind }: Action, isChecked: boolean): void {
	const name = COMMITS.get(kind);
	if (name === undefined) return;
	findings.count(
		isChecked
			? `${name} that were checked to be whole`
			: `${UNCHECKED}${name} of a player whose data an operator has replaced since`,
	);
}

/** Returns how the last data of an action's users and of the guild splits it, or contradicts its result. */
export function problemAtEnd(
	{ id, kind, outcome }: Action,
	ofUsers: ReadonlyArray<Tags>,
	guild: Tags,
): string | undefined {
	const timesIn = (tags: Tags, tag = id): number => (tags.has(tag) ? 1 : 0);
	let times = ofUsers.map((tags) => timesIn(tags));
	if (kind === "deposit") {
		const [given, refunded] = [timesIn(ofUsers[0], `${id} given`), timesIn(ofUsers[0], `${id} refunded`)];
		if (given + refunded !== times[0]) return "is not either given or refunded";
		times = [given, timesIn(guild)];
	}
	if (times.some((each) => each !== times[0])) return `is split: ${times.join(" and ")}`;
	if (outcome === (times[0] === 0 ? "confirmed" : "rejected"))
		return `was ${outcome}, and is applied ${times[0]} times`;
	// Roblox repeats a receipt until it is granted.
	return kind === "buy" && times[0] === 0 ? "is never granted" : undefined;
}
