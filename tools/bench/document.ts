import { readFileSync, writeFileSync } from "node:fs";
import { note } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";

const END = "<!-- to here -->";

/** The page that has most of the tables. */
export const RESULTS_PAGE = "docs/internals/benchmarks.md";

/** What a benchmark does with the published copies of its tables. */
export interface TableOptions {
	readonly write?: boolean;
	/** True if the run has the seed and sizes of the published one, and so must reproduce its tables. */
	readonly compares: boolean;
}

/** Returns where the table `what` begins and ends in a document. Throws if the document has no place for it. */
function placeOf(text: string, what: string, command = "npm run bench -- --write"): [number, number] {
	const mark = `<!-- ${command} writes ${what} from here -->`;
	const begin = text.indexOf(mark);
	const end = text.indexOf(END, begin);
	if (begin < 0 || end < 0) throw new Error(`the document has no place for the table: "${mark}" and "${END}"`);
	return [begin + mark.length, end];
}

/** The text of a document with `table` in the place for `what`, such as "the CPU time". Throws if it has no such place. */
export function withTable(text: string, what: string, table: string, command?: string): string {
	const [begin, end] = placeOf(text, what, command);
	return `${text.slice(0, begin)}\n\n${table}\n\n${text.slice(end)}`;
}

/** Puts the table into a page, which is named from the root of the repository. */
export function writeTableTo(page: string, what: string, table: string): void {
	writeFileSync(fromRoot(page), withTable(readFileSync(fromRoot(page), "utf8"), what, table));
}

/** Returns a message with both tables if the page's differs from `table`. */
export function staleTableIn(page: string, what: string, table: string): string | undefined {
	const text = readFileSync(fromRoot(page), "utf8").replaceAll("\r\n", "\n");
	const published = text.slice(...placeOf(text, what)).trim();
	if (published === table) return undefined;
	return (
		`${page} has a stale table for ${what}. Find out why it has changed, then run the benchmark with --write.` +
		`\n\nPublished:\n${published}\n\nMeasured:\n${table}\n`
	);
}

/** Writes a table that is the same on every computer, or makes the command fail if its published copy differs. */
export function writeOrCompare(page: string, what: string, table: string, { write, compares }: TableOptions): void {
	if (write === true) return writeTableTo(page, what, table);
	const problem = compares ? staleTableIn(page, what, table) : undefined;
	if (problem === undefined) return;
	note(problem);
	process.exitCode = 1;
}
