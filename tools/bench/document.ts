import { readFileSync, writeFileSync } from "node:fs";
import { fromRoot } from "../lib/root.ts";

const END = "<!-- to here -->";

/** The text of a document with `table` in the place for `what`, such as "the CPU time". Throws if it has no such place. */
export function withTable(text: string, what: string, table: string, command = "npm run bench -- --write"): string {
	const mark = `<!-- ${command} writes ${what} from here -->`;
	const begin = text.indexOf(mark);
	const end = text.indexOf(END, begin);
	if (begin < 0 || end < 0) throw new Error(`the document has no place for the table: "${mark}" and "${END}"`);
	return `${text.slice(0, begin + mark.length)}\n\n${table}\n\n${text.slice(end)}`;
}

/** Puts the table into a page, which is named from the root of the repository. */
export function writeTableTo(page: string, what: string, table: string): void {
	writeFileSync(fromRoot(page), withTable(readFileSync(fromRoot(page), "utf8"), what, table));
}
