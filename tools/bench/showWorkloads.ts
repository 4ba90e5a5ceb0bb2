import { markdownTable } from "./show.ts";
import { type ChurnResult, type CrashResult, HEADLINE, LIBRARIES, type Result, WORKLOADS } from "./workloads.ts";

const waitOf = (result: CrashResult): string => Math.max(result.waitSeconds, result.spillWaitSeconds).toFixed(1);
const updatesOf = ({ updates }: CrashResult): string => updates?.toFixed(updates < 3 ? 2 : 1) ?? "–";
const percent = (share: number): string => (100 * share).toFixed(0);

/** What a result is of. */
export function titleOf(result: Result): string {
	if ("servers" in result) return `${result.servers} servers in a row`;
	return `${result.library}, ${result.workload}, server of ${result.players}`;
}

/** One library's results: a row for each workload, and in each cell a figure for each server size. */
export function matrixTable(results: ReadonlyArray<CrashResult>): string {
	const bySize = [...results].sort((a, b) => a.players - b.players);
	const rows = WORKLOADS.flatMap((name) => {
		const own = bySize.filter(({ workload }) => workload === name);
		const each = (text: (result: CrashResult) => string): string => own.map(text).join(" / ");
		const sum = (field: "torn" | "gifts" | "kicked"): number => own.reduce((all, one) => all + one[field], 0);
		const cells = [
			each(({ lostSeconds }) => lostSeconds.toFixed(1)),
			each(waitOf),
			`${sum("torn")} of ${sum("gifts")}`,
			String(sum("kicked")),
			each(updatesOf),
			each(({ memoryShare }) => percent(memoryShare)),
			each(({ unitShare }) => percent(unitShare)),
		];
		return own.length === 0 ? [] : [[name, ...cells]];
	});
	const title = `${results[0]?.library}, ${[...new Set(bySize.map(({ players }) => players))].join(" / ")} players`;
	const head = [title, "Lost, s", "Wait, s", "Split transfers", "Kicks", "Updates", "Bytes, %", "Units, %"];
	return markdownTable([head, ...rows]);
}

/** The libraries side by side in the game of README.md; undefined unless all have played it. */
export function headlineTable(results: ReadonlyArray<CrashResult>): string | undefined {
	const played = results.filter((each) => each.workload === HEADLINE.workload && each.players === HEADLINE.players);
	const columns = LIBRARIES.flatMap((name) => played.find(({ library }) => library === name) ?? []);
	if (columns.length < LIBRARIES.length) return undefined;
	const row = (title: string, text: (result: CrashResult) => string): Array<string> => [title, ...columns.map(text)];
	return markdownTable([
		[`${columns[0]!.crashes} crashes, ${HEADLINE.players} players`, ...LIBRARIES],
		row("Progress lost, worst case", ({ lostSeconds }) => `${lostSeconds.toFixed(1)} s`),
		row("Back in the game, worst case", (each) => `${each.kicked > 0 ? "kicked " : ""}after ${waitOf(each)} s`),
		row("Transfers duplicated or destroyed", ({ torn, gifts }) => `${torn} of ${gifts}`),
		row("Successful dupe exploits", ({ copied, partings }) => `${copied} of ${partings}`),
		row("DataStore writes per player per minute", updatesOf),
	]);
}

/** The most that ended servers had left, in each quarter of their number. */
export function churnTable({ servers, quarters }: ChurnResult): string {
	return markdownTable([
		["Most left behind, up to server", ...quarters.map((_, at) => String(Math.ceil(((at + 1) * servers) / 4)))],
		["Bytes in MemoryStore", ...quarters.map(({ memoryBytes }) => String(memoryBytes))],
		["Keys in MemoryStore", ...quarters.map(({ memoryKeys }) => String(memoryKeys))],
		["Spills in the DataStore", ...quarters.map(({ spills }) => String(spills))],
	]);
}
