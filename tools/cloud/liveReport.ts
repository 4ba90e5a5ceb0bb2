import type { Finding, LiveRun } from "./live.ts";

/** A figure is remarked on if it is so many times the emulator's, or the reverse, and apart by more than `least`. */
const APART = { times: 2, least: 0.1 };

export interface LiveReport {
	/** In Markdown. */
	readonly text: string;
	readonly failures: ReadonlyArray<string>;
}

interface Verdict {
	readonly words: string;
	/** `open`: the services have not done what it takes to tell. */
	readonly state: "passed" | "failed" | "open" | "measured";
}

function shown(value: Finding["value"], unit = ""): string {
	if (typeof value !== "number") return value ?? "";
	return `${Number.isInteger(value) && unit !== "s" ? value : value.toFixed(2)} ${unit}`;
}

function remarkOn(value: number, emulated: Finding["value"]): string {
	if (typeof emulated !== "number" || Math.abs(value - emulated) <= APART.least) return "";
	if (value > emulated * APART.times) return "far above the emulator's";
	return value * APART.times < emulated ? "far below the emulator's" : "";
}

function verdictOf(real: Finding | undefined, emulated: Finding | undefined): Verdict {
	if (real === undefined) return { state: "failed", words: "NOT RUN" };
	const { kind, value, expected, most, unit } = real;
	if (value === undefined) return { state: "open", words: "could not be told" };
	if (kind === "promise") {
		return value === expected
			? { state: "passed", words: "as promised" }
			: { state: "failed", words: `NOT ${expected}` };
	}
	if (kind === "fact") {
		if (emulated?.value === undefined) return { state: "open", words: "the emulator could not tell" };
		return value === emulated.value
			? { state: "passed", words: "the same" }
			: { state: "failed", words: "DIFFERS" };
	}
	if (most === undefined) return { state: "measured", words: remarkOn(Number(value), emulated?.value) };
	return Number(value) <= most
		? { state: "passed", words: `within ${shown(most, unit)}` }
		: { state: "failed", words: `OVER ${shown(most, unit)}` };
}

function tableOf(lines: ReadonlyArray<ReadonlyArray<string>>): string {
	const widths = lines[0]!.map((_, column) => Math.max(...lines.map((cells) => cells[column]!.length)));
	const padded = lines.map((cells) => cells.map((cell, column) => cell.padEnd(widths[column]!)));
	padded.splice(
		1,
		0,
		widths.map((width) => "-".repeat(width)),
	);
	return padded.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function listed(title: string, lines: ReadonlyArray<string>): Array<string> {
	return lines.length === 0 ? [] : [`${title}\n\n${lines.map((line) => `- ${line}`).join("\n")}`];
}

/** Sets what the tasks have found beside what the same tasks find on the emulated cloud. `where` heads their column. */
export function reportOf(real: LiveRun, emulated: LiveRun, where: string): LiveReport {
	const failures = [...real.problems, ...emulated.problems.map((text) => `On the emulator: ${text}`)];
	const counts = { passed: 0, failed: 0, open: 0, measured: 0 };
	const lines = [["What", where, "Emulator (near)", "Verdict"]];
	for (const what of new Set([...emulated.rows, ...real.rows].map((row) => row.what))) {
		const rows = [real, emulated].map((run) => run.rows.find((row) => row.what === what));
		const [measured = "", expected = ""] = rows.map((row) => shown(row?.value, row?.unit));
		const { state, words } = verdictOf(rows[0], rows[1]);
		counts[state] += 1;
		lines.push([what, measured, expected, words]);
		// The problem that has kept a row from running is told already.
		if (state === "failed" && (rows[0] !== undefined || real.problems.length === 0)) {
			failures.push(`${what}: ${measured} (${words}; the emulator: ${expected})`);
		}
	}
	const { leftOvers = 0, removed } = real;
	if (removed === undefined)
		failures.push("Keys may be left in the data store BatonLiveCheck. The next run removes them.");
	const parts = [
		tableOf(lines),
		...(leftOvers > 0 ? [`An earlier run had left ${leftOvers} keys, which are removed.`] : []),
		...(removed !== undefined ? [`All ${removed} keys of this run are removed.`] : []),
		...listed("Baton has warned:", real.warnings),
		...listed("Failed:", failures),
		`${failures.length === 0 ? "Passed" : "FAILED"}: ${counts.passed} rows hold, ${counts.failed} do not or have not run, ` +
			`${counts.open} could not be told, and ${counts.measured} are only measured.`,
	];
	return { text: `${parts.join("\n\n")}\n`, failures };
}
