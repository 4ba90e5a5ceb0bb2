// luau-web's compiler ends an interpolated string at the first zero byte among its constant parts. Newer Luau does not.

const ZERO = /\\(?:000|00?(?!\d)|x00|u\{0+\})/;
/** Matches comments and plain strings, which are skipped, and the delimiters of interpolated strings. */
const OF_CODE = /(?:--)?\[(=*)\[[^]*?\]\1\]|--.*|"(?:\\z\s*|\\[^]|[^"\\\n])*"|'(?:\\z\s*|\\[^]|[^'\\\n])*'|[`{}]/g;
const OF_TEXT = new RegExp(`${ZERO.source}|\\\\\\d+|\\\\u\\{\\w*\\}|\\\\[^]|[\`{]`, "g");
/** Wraps an interpolated expression so that it gives the same text but cannot be constant-folded. */
const [BEFORE, AFTER] = ['{("%*"):format((', "))}"];

/** Rewrites a script so that no interpolated string has a constant zero byte. Keeps line numbers. */
export function withWholeStrings(source: string): string {
	if (!source.includes("`") || !ZERO.test(source)) return source;
	const open = new Array<"text" | "part" | "table">();
	const rewritten = (token: string): string => {
		if (open.at(-1) === "text") {
			if (token === "`") open.pop();
			else if (token === "{") open.push("part");
			return token === "{" ? BEFORE : ZERO.test(token) ? `${BEFORE}"\\0"${AFTER}` : token;
		}
		if (token === "`") open.push("text");
		else if (token === "{") open.push("table");
		return token === "}" && open.pop() === "part" ? AFTER : token;
	};
	let result = "";
	for (let at = 0; ;) {
		const tokens = open.at(-1) === "text" ? OF_TEXT : OF_CODE;
		tokens.lastIndex = at;
		const found = tokens.exec(source);
		if (found === null) return result + source.slice(at);
		result += source.slice(at, found.index) + rewritten(found[0]);
		at = tokens.lastIndex;
	}
}
