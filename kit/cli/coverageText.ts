import { counted } from "./counted.js";
import type { Entrance } from "./playedGame.js";
import type { SearchCoverage } from "./searchCoverage.js";

const KINDS: ReadonlyArray<readonly [kind: Entrance["kind"], noun: string, verb: string]> = [
	["remote", "remote", "called"],
	["prompt", "prompt", "used"],
	["click", "click detector", "clicked"],
	["touch", "part", "touched"],
];
/** A list is cut after so many characters, unless the report is whole. */
const LIST_LENGTH = 400;
const LINE_LENGTH = 112;

/** Keeps a game's text on one line, and its control characters out of the terminal. */
function plain(text: string): string {
	return text.split("\n")[0]!.replaceAll(/\p{Cc}/gu, " ");
}

/** Formats names as sorted and wrapped lines, which begin with `indent`. */
function listLines(names: ReadonlyArray<string>, indent: string, isWhole: boolean): Array<string> {
	const sorted = [...new Set(names.map(plain))].sort(new Intl.Collator("en", { numeric: true }).compare);
	let length = 0;
	const shown = sorted.filter((name, index) => (length += name.length + 2) <= LIST_LENGTH || index === 0 || isWhole);
	if (shown.length < sorted.length) shown.push(`and ${sorted.length - shown.length} more, which --whole lists`);
	const lines = new Array<string>();
	for (const name of shown) {
		const last = lines.at(-1);
		if (last === undefined) lines.push(indent + name);
		else if (last.length + name.length < LINE_LENGTH) lines.splice(-1, 1, `${last}, ${name}`);
		else lines.splice(-1, 1, `${last},`, indent + name);
	}
	return lines;
}

/** Returns the name of each unused instance, with its ancestors' names as far as they tell it from the others. */
function unusedNames(all: ReadonlyArray<Entrance>): Array<string> {
	const endOf = (path: string, count: number): string => path.split("/").slice(-count).join("/");
	const pathsByEnd = new Map<string, Set<string>>();
	for (const { path } of all) {
		for (let count = 1; count <= path.split("/").length; count++)
			pathsByEnd.set(endOf(path, count), (pathsByEnd.get(endOf(path, count)) ?? new Set<string>()).add(path));
	}
	return all
		.filter(({ isUsed }) => !isUsed)
		.map(({ kind, path }) => {
			// Prompts and click detectors usually keep their class's name.
			let count = kind === "prompt" || kind === "click" ? 2 : 1;
			while (pathsByEnd.get(endOf(path, count))!.size > 1 && endOf(path, count) !== path) count++;
			return endOf(path, count);
		});
}

/** Lists the handlers that no player set off and the calls that the kit refused, or returns "" if there are none. */
export function notReachedText(
	coverage: SearchCoverage,
	isWhole: boolean,
	translate: (text: string) => string,
): string {
	const lines = new Array<string>();
	const add = (title: string, names: ReadonlyArray<string>): void => {
		if (names.length > 0) lines.push(`    ${title}:`, ...listLines(names, "        ", isWhole));
	};
	add(
		'The kit refused these calls. Supply your own in "services", "classes" or "globals"',
		coverage.refusals().map(({ name, line }) => (line === "" ? name : `${name} (${translate(line)})`)),
	);
	for (const [kind, noun, verb] of KINDS) {
		const all = coverage.entrances(kind);
		const names = unusedNames(all);
		add(`No action ${verb} ${names.length} of ${counted(all.length, noun)} with a handler`, names);
	}
	return lines.length === 0 ? "" : ["Not reached:", ...lines].join("\n");
}

/** Returns the clause of the last line that says whether the search left anything out. */
export function leftOutText(coverage: SearchCoverage): string {
	const unused = (kind: Entrance["kind"]): number => coverage.entrances(kind).filter(({ isUsed }) => !isUsed).length;
	const counts = [
		...KINDS.map(([kind, noun]) => [unused(kind), noun] as const),
		[coverage.refusals().length, "refused call"] as const,
	].flatMap(([count, noun]) => (count > 0 ? [counted(count, noun)] : []));
	return counts.length === 0 ? "no handler or call was left out" : `left out: ${counts.join(", ")}`;
}

/** Lists the remotes that never changed their caller's data, or returns "" if there are none. */
export function unchangingText(coverage: SearchCoverage, isWhole: boolean): string {
	const names = coverage.unchangingRemotes();
	if (names.length === 0) return "";
	const title = "These remotes never changed their caller's data. If one should, its action does not get through:";
	return [title, ...listLines(names, "    ", isWhole)].join("\n");
}

/** Gives the number and first message of each action's errors, or returns "" if no action threw. */
export function actionErrorsText({ actionErrors }: SearchCoverage): string {
	return [...actionErrors]
		.sort(([a], [b]) => (a < b ? -1 : 1))
		.map(
			([name, { count, first, seed }]) =>
				`Action "${name}" ended with ${counted(count, "error")}, first with seed ${seed}:\n    ${plain(first)}`,
		)
		.join("\n");
}

/** Names the rules that passed only after a wait, or returns "" if there are none. */
export function healedText({ healedRules }: SearchCoverage): string {
	const lines = [...healedRules]
		.sort(([a], [b]) => (a < b ? -1 : 1))
		.map(([rule, seeds]) => {
			const first = seeds.reduce((least, seed) => Math.min(least, seed));
			return `    ${rule} (in ${counted(seeds.length, "game")}, as with seed ${first})`;
		});
	if (lines.length === 0) return "";
	const title = "These rules failed, and then began to hold although nothing was stored in between:";
	const advice = "A rule that reads the current time can hide a bug that way. Compare stored times instead.";
	return [title, ...lines, advice].join("\n");
}
