const TRIES = 3;

/** Returns the result of `call`, retrying if it throws, since any request to Roblox can fail once. Yields. */
export function retried<T>(call: () => T): T {
	for (let left = TRIES - 1; left > 0; left--) {
		const [isOk, result] = pcall(call);
		if (isOk) return result;
		task.wait(1);
	}
	return call();
}
