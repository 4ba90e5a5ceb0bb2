import type { Entry } from "./sourceEntries.ts";

/** Returns the Markdown of one error type, kick or warning. */
export function entryText(heading: string, { cause, fix }: Pick<Entry, "cause" | "fix">): string {
	return `${heading}\n\n${cause}\n\n**Fix:** ${fix}`;
}

/** Returns the Markdown of a page whose entries come from the file `source`. */
export function pageText(source: string, parts: ReadonlyArray<string>): string {
	return `${[`<!-- npm run docs -- --write generates this page from ${source} -->`, ...parts].join("\n\n")}\n`;
}
