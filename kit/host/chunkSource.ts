import { assignedGlobals, mostLocals } from "./scriptGlobals.js";
import { withWholeStrings } from "./zeroBytes.js";

/** Luau's limit for one function. */
const MOST_LOCALS = 200;
/** In place of names: the chunk returns the script as a function, which takes the chunk's environment. */
const AS_FACTORY = "*";

/** A script whose arguments become locals of these names; its lines keep their numbers. */
export function chunkSource(written: string, chunkName: string, names: string): string {
	if (written.startsWith("\uFEFF")) {
		throw new Error(
			`${chunkName.slice(1)}:1: the file begins with a byte order mark (BOM). Save it as UTF-8 without BOM.`,
		);
	}
	const source = withWholeStrings(written);
	if (names === "") return source;
	if (names === AS_FACTORY) return `return function(...) ${source}\nend`;
	const own = assignedGlobals(source);
	const head = `local ${names} = ...; ${own.length === 0 ? "" : `local ${own.join()} = ${own.join()}; `}`;
	if (names.split(",").length + own.length + mostLocals(source) <= MOST_LOCALS) return head + source;
	// In a function of its own the script has all locals for itself. Trying without is no way: the VM prints an abort.
	return `${head}return (function(...) ${source}\nend)()`;
}
