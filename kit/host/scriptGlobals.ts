const COMMENT_OR_STRING =
	/(?:--)?\[(=*)\[[^]*?\]\1\]|--.*|"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'|`(?:\\[^]|[^`\\\n])*`/g;

/**
 * Matches a Luau assignment to plain names, such as `a, b = ...`, which may create globals. The lookbehind excludes
 * declarations, table fields and type annotations.
 */
const ASSIGNMENT =
	/\b(?<!(?:[{,.:|&>=]|\b(?:local|for|type))\s*)([A-Za-z_]\w*(?:[ \t]*,[ \t]*[A-Za-z_]\w*)*)\s*=(?!=)/g;
const FUNCTION = /\bfunction(?<!\blocal\s+function)\s+(\w+)\s*[(<]/g;
const TOP_LOCAL = /^local\s+([\w, ]+)/gm;
const DECLARATION = /\b(?:local|for)\b[^=\n]*/g;
/** Room for the locals in the top-level blocks of compiled code. */
const NESTED_LOCALS = 40;
const COMPILED = "-- Compiled with roblox-ts";

function codeOf(source: string): string {
	return source.replace(COMMENT_OR_STRING, (text) => (text.startsWith("--") ? " " : '""'));
}

/** Estimates the number of a script's top-level locals, erring on the high side. */
export function mostLocals(source: string): number {
	const count = (found: Array<string> | null): number => found?.join().split(",").length ?? 0;
	// Only in compiled code does indentation reliably identify the top level.
	if (source.startsWith(COMPILED)) return count(source.match(TOP_LOCAL)) + NESTED_LOCALS;
	const code = codeOf(source);
	// A line may hold several declarations.
	return count(code.match(DECLARATION)) + (code.match(/\blocal\b(?<=\S[ \t]+local)/g)?.length ?? 0);
}

/**
 * The names that a script may assign as globals. Each script has its own globals on Roblox, but all share one table in
 * this VM, so the host declares them as locals. A name too many is harmless: the script's own declaration shadows it.
 */
export function assignedGlobals(source: string): Array<string> {
	if (source.startsWith(COMPILED)) return [];
	const code = codeOf(source);
	const names = (pattern: RegExp): Array<string> =>
		[...code.matchAll(pattern)].flatMap(([, list]) => list!.split(/[\s,]+/));
	const excluded = new Set([...names(TOP_LOCAL), "nil", "true", "false", "end"]);
	return [...new Set([...names(ASSIGNMENT), ...names(FUNCTION)])].filter((name) => !excluded.has(name));
}
