import { assignedGlobals, mostLocals } from "./scriptGlobals.js";
import { withWholeStrings } from "./zeroBytes.js";

/** Luau's limit for one function. */
const MOST_LOCALS = 200;
/** A value for `names` that makes the chunk return the script as a function, which inherits the chunk's environment. */
const AS_FACTORY = "*";

/** Wraps a script so that the chunk's arguments become the comma-separated locals `names`. Keeps line numbers. */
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
	// Wrap the script in a function to stay within the limit on locals. A trial compile would make the VM print an
	// abort.
	return `${head}return (function(...) ${source}\nend)()`;
}
