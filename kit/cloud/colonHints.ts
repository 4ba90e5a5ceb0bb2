/** Luau's own, typed as one value so that it can end an argument list. A spread may stop at the first nil. */
declare function unpack(list: ReadonlyArray<unknown>, first: number, last: number): unknown;

/**
 * Wraps a class's methods so that a Luau call that fails because of a dot instead of a colon says so. `variable` is the
 * instance's name in that hint. The wrapper adds one stack level to each method.
 */
export function addColonHints(owner: new (...args: never) => object, variable: string, only?: Array<string>): void {
	const members = owner as unknown as Map<string, unknown>;
	for (const [name, method] of table.clone(members)) {
		const isMethod = typeIs(method, "function") && !["new", "constructor", "__tostring"].includes(name);
		if (!isMethod || only?.includes(name) === false) continue;
		const call = method as (...args: Array<unknown>) => unknown;
		members.set(name, (receiver: unknown, ...args: Array<unknown>) => {
			let count = 0;
			for (const [position] of pairs(args as Record<number, unknown>)) count = math.max(count, position);
			if (receiver instanceof owner) return call(receiver, unpack(args, 1, count));
			const [success, result] = pcall(() => call(receiver, unpack(args, 1, count)));
			if (!success) error(`Call ${name} with a colon, not a dot: ${variable}:${name}(…)`, 2);
			return result;
		});
	}
}
