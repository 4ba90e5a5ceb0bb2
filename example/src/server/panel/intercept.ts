type Method = (...args: Array<unknown>) => LuaTuple<[unknown, unknown]>;

/**
 * Returns a proxy that passes each method call of `target` through `around`, which can replace the first return value.
 * The second one, such as a DataStoreKeyInfo, is passed on unchanged.
 */
export function intercept<T extends object>(target: T, around: (method: string, call: () => unknown) => unknown): T {
	const wrap =
		(method: string): Method =>
		(_proxy, ...args) => {
			let keyInfo: unknown;
			const result = around(method, () => {
				const [first, second] = (target as Record<string, Method>)[method](target, ...args);
				keyInfo = second;
				return first;
			});
			return $tuple(result, keyInfo);
		};
	return setmetatable({} as T, { __index: (_, method) => wrap(method as string) });
}
