import Table from "cli-table3";
import type { Hunt } from "./huntBuilds.ts";
import type { Judged } from "./huntFile.ts";
import { isCaught, type RuleMutant, type RuleVerdict } from "./huntRules.ts";

const LEFT_OUT = "(left out)";

/** Code on one line, cut to a length. */
function short(code: string, length: number): string {
	const line = code.replace(/\s+/g, " ").trim();
	return line.length > length ? `${line.slice(0, length - 1)}…` : line;
}

function noteOf({ verdict }: Judged): string {
	if (verdict.kind === "unreached") return "no spec runs this";
	if (verdict.kind !== "survived") return "";
	return verdict.of > verdict.ran ? `${verdict.ran} of ${verdict.of} ran` : `${verdict.ran} ran`;
}

/** Whether somebody has to look at it: nothing noticed it. */
export function isLeft({ verdict }: Judged): boolean {
	return verdict.kind === "survived" || verdict.kind === "unreached";
}

/** What nothing noticed, for a person to judge. */
export function survivorTable(judged: ReadonlyArray<Judged>, columns = process.stdout.columns ?? 160): string {
	const table = new Table({
		head: ["where", "code", "instead", "specs"],
		style: { head: [], border: [], compact: true },
		wordWrap: true,
	});
	const free = Math.max(40, columns - 80);
	for (const one of judged.filter(isLeft)) {
		const { file, line, original, changed } = one.mutant;
		const instead = changed === "{}" ? LEFT_OUT : short(changed, 24);
		table.push([`${file}:${line}`, short(original, free), instead, noteOf(one)]);
	}
	return table.toString();
}

/** How many there were, and what became of them. */
export function summary(judged: ReadonlyArray<Judged>): string {
	const count = (kind: Judged["verdict"]["kind"]): number =>
		judged.filter(({ verdict }) => verdict.kind === kind).length;
	return (
		`${judged.length} mutants: ${count("refused")} do not compile, ${count("caught")} caught, ` +
		`${count("survived")} survived, ${count("unreached")} in code that no spec runs`
	);
}

/** What became of a rule's mutant, on one line. `sourceOf` gives the file of a module of the place. */
export function ruleLine(verdict: RuleVerdict, sourceOf: (path: string) => string): string {
	const { mutant, caught, problem } = verdict;
	const sign = isCaught(verdict) ? "✔" : "✖";
	let end = "SURVIVED";
	if (caught?.kind === "spec") end = `${sourceOf(caught.path).replace("test/specs/", "")}: ${caught.name}`;
	if (problem !== undefined) end += ` (${problem})`;
	return `${sign} ${mutant.rules.join(", ").padEnd(8)} ${mutant.name}\n    ${end}`;
}

/** What the random search has made of a broken build, on two lines. */
export function buildLine({ name, rules, scriptedOnly }: RuleMutant, hunt: Hunt | undefined): string {
	const { seeds = 0, alarm, isFalse } = hunt ?? {};
	const title = `${rules.join(", ").padEnd(8)} ${name}`;
	if (alarm === undefined && scriptedOnly !== undefined)
		return `-      ${title}\n       only by a spec: ${scriptedOnly}`;
	if (alarm === undefined) return `✖      ${title}\n       SURVIVED ${seeds} seeds`;
	const told = short(alarm.split("\n").slice(0, 2).join(" "), 140);
	if (isFalse === true) return `✖      ${title}\n       it fails without the mutant, too, or does not load: ${told}`;
	return `✔ ${String(seeds).padStart(4)} ${title}\n       ${told}`;
}
