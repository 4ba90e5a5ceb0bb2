import { hostOfSpecs } from "./host";

const warned = new Set<string>();

/** Says which options `what` does not have; undefined if it has all. `known` has their names as keys. */
export function unknownOptionsText(what: string, options: object | undefined, known: object): string | undefined {
	if (!typeIs(options, "table")) return undefined;
	const namesOf = (fields: object): Array<string> =>
		[...(fields as ReadonlyMap<defined, unknown>)].map(([name]) => tostring(name)).sort();
	const names = namesOf(known);
	const unknown = namesOf(options).filter((name) => !names.includes(name));
	if (unknown.isEmpty()) return undefined;
	return `${what} ignores "${unknown.join('", "')}". It knows ${names.join(", ")}.`;
}

/**
 * Prints that once, with the line of the caller's caller. It is no error and no server's warning, on which `--strict` would
 * fail: specs with such options have always passed.
 */
export function warnOfUnknownOptions(what: string, options: object | undefined, known: object, level = 3): void {
	const text = unknownOptionsText(what, options, known);
	if (text === undefined || warned.has(text)) return;
	warned.add(text);
	const [source, line] = debug.info(level, "sl");
	hostOfSpecs().print(`⚠ ${source}:${line}: ${text}`);
}
