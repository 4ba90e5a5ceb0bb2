/**
 * Makes the methods of a class explain a Luau call with a dot instead of a colon. Only a call that fails anyway gets the
 * hint. `variable` names an instance in it. The wrapper adds one level to the call stack of each method.
 */
export function addColonHints(owner: new (...args: never) => object, variable: string, only?: Array<string>): void {
	const members = owner as unknown as Map<string, unknown>;
	for (const [name, method] of table.clone(members)) {
		const isMethod = typeIs(method, "function") && !["new", "constructor", "__tostring"].includes(name);
		if (!isMethod || only?.includes(name) === false) continue;
		const call = method as (...args: Array<unknown>) => unknown;
		members.set(name, (receiver: unknown, ...args: Array<unknown>) => {
			if (receiver instanceof owner) return call(receiver, ...args);
			const [success, result] = pcall(call, receiver, ...args);
			if (!success) error(`Call ${name} with a colon, not a dot: ${variable}:${name}(…)`, 2);
			return result;
		});
	}
}
