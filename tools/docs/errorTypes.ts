import { entryText, pageText } from "./entryText.ts";
import { type Entry, readUnion } from "./sourceEntries.ts";

const SOURCE = "src/errors.ts";

const HEAD = `# Error types

A call that fails returns an error whose \`type\` is one of these. Branch on that type, and log the error's \`message\`. [The reference](../reference/errors.md#errortype-1) has its other fields.`;

/** Returns every error type. */
export function readErrorTypes(): Array<Entry> {
	return readUnion(SOURCE, "ErrorType");
}

/** Returns the page of error types. */
export function errorTypesPage(): string {
	return pageText(SOURCE, [HEAD, ...readErrorTypes().map((type) => entryText(`## \`${type.name}\``, type))]);
}
