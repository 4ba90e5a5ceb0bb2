type Method = (store: unknown, key: unknown, a: unknown, b: unknown, c: unknown, d: unknown) => unknown;

/** Wraps a class's methods to convert a number key to a string, as Roblox does for string parameters. */
export function takeNumberKeys(made: object, names: ReadonlyArray<string>): void {
	const methods = made as Record<string, Method>;
	for (const name of names) {
		const method = methods[name];
		methods[name] = (store, key, a, b, c, d) =>
			method(store, typeIs(key, "number") ? tostring(key) : key, a, b, c, d);
	}
}
