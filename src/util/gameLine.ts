/** The common prefix of the names of Baton's scripts. */
const OWN = debug.info(1, "s")[0].gsub("util.gameLine.*", "")[0];

/** What {@link gameLine} returns if no function of the game is on the stack. */
export const UNKNOWN_LINE = "an unknown line";

// The values are weak too: Luau has no ephemerons, and a function may capture its own wrapper.
const authors = setmetatable(new Map<Callback, Callback | string>(), { __mode: "kv" });

/** Makes warnings about `wrapper` point to `author`, a game's function or a {@link gameLine}. Returns `wrapper`. */
export function attributeTo<F extends Callback>(author: Callback | string, wrapper: F): F {
	if (!typeIs(author, "string")) noteCallSite(author);
	authors.set(wrapper, author);
	return wrapper;
}

function gamesPlace(source: string, line: number): string | undefined {
	return line >= 0 && source.sub(1, OWN.size()) !== OWN ? `${source}:${line}` : undefined;
}

/** Returns `script:line` of the function `of`, or else of the game's innermost call in this thread. Does not yield. */
export function gameLine(of?: Callback): string {
	if (of !== undefined) {
		const [source, line] = debug.info(of, "sl");
		const author = authors.get(of);
		if (typeIs(author, "string")) return author;
		return author !== undefined ? gameLine(author) : (gamesPlace(source, line) ?? gameLine());
	}
	return callSite();
}

function callSite(thread?: thread): string {
	let place: string | undefined;
	for (let level = 1; place === undefined; level++) {
		const [source, line] = thread !== undefined ? debug.info(thread, level, "sl") : debug.info(level, "sl");
		place = source !== undefined ? gamesPlace(source, line) : UNKNOWN_LINE;
	}
	return place;
}

/**
 * If `given` is a variadic wrapper, makes warnings about it name the game's current line, in `thread` or else in this
 * one. roblox-ts wraps each async function that way, so its own line is in the runtime library. Does not yield.
 */
export function noteCallSite(given: Callback, thread?: thread): void {
	const [count, isVariadic] = debug.info(given, "a");
	if (count === 0 && isVariadic && !authors.has(given)) authors.set(given, callSite(thread));
}
