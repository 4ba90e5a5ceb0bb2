import { entryText, pageText } from "./entryText.ts";
import { type Entry, readTables } from "./sourceEntries.ts";

const SOURCE = "src/util/diagnostics/warningCodes.ts";

const HEAD = `# Warnings

Each warning in the server's output ends with its code, such as \`[save_failing]\`. Search this page for that code. Codes never change, so you can filter on them in [\`onWarning\`](reference/errors.md#onwarning), or pass one to the kit's \`expectWarning\`.

An _error_ means that data is lost or at risk, or that players cannot play. A _warning_ points to a degraded feature or a possible bug. An _info_ needs no action.

A _mistake_ points to a bug in your code. It has the severity \`error\`, says "(fix your code)", and fails [your tests](testing.md). Other warnings say and do the same if invalid data or a failed migration has caused them.`;

/** Returns every warning. Its `name` is its code, and its `value` is its severity. */
export function readWarnings(): Array<Entry> {
	return readTables(SOURCE).flatMap(({ entries }) => entries);
}

/** Returns the page of warnings, with a section for each table of their source. */
export function warningsPage(): string {
	const parts = readTables(SOURCE).flatMap(({ comment, entries }) => [
		`## ${comment}`,
		...entries.map(({ name, value, cause, fix }) =>
			entryText(`### \`${name}\``, { cause: `_${value}._ ${cause}`, fix }),
		),
	]);
	return pageText(SOURCE, [HEAD, ...parts]);
}
