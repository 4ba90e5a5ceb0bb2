// Luau passes the value before a colon as a call's first argument, so swapping a dot and a colon shifts all arguments.
// Public methods and functions begin with one of these checks. A wrapper would add a stack frame, and Baton's other
// errors would then name the wrong line.

/** A class as roblox-ts compiles it, or an instance, which reads `__index` from its class. */
interface Indexed {
	readonly __index?: unknown;
}

/** Returns `value[name]`, or an error message if `value` cannot be indexed that way. */
function memberOf(value: unknown, name: string): unknown {
	return pcall(() => (value as Record<string, unknown>)[name])[1];
}

/**
 * Throws at the caller of the running method if it was called with a dot, so that `receiver` is not an instance of
 * `owner`. Subclasses and wrappers pass. Omit `owner` for a method of a plain table.
 */
export function checkColon(receiver: unknown, owner?: object): void {
	if (typeIs(receiver, "table")) {
		let found = (receiver as Indexed).__index;
		while (found !== owner && typeIs(found, "table")) found = (getmetatable(found) as Indexed | undefined)?.__index;
		if (found === owner) return;
	}
	const [name, method] = debug.info(2, "nf");
	// A game's wrapper, such as a `newproxy`, forwards the method through its own `__index`.
	if (memberOf(receiver, name!) === method) return;
	error(`Baton: call ${name} with a colon instead of a dot, as in object:${name}(...)`, 3);
}

/**
 * Throws if the function `call`, such as "Baton.trade", was called with a colon, so that its `first` argument is the
 * module or class that holds it. `level` is the stack level to blame, counted from that function.
 */
export function checkDot(first: unknown, call: string, level = 2): void {
	if (!typeIs(first, "table")) return;
	// A subclass of the driver may have a method with the function's name.
	const metatable = getmetatable(first);
	if (typeIs(metatable, "table") && (metatable as Indexed).__index === metatable) return;
	const [, name] = call.split(".");
	if (typeIs(memberOf(first, name), "function"))
		error(`Baton: call ${name} with a dot instead of a colon, as in ${call}(...)`, level + 1);
}
