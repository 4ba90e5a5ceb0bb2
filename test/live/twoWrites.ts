import { Platform, Store } from "../../src/platform/platform";

export const TWO_WRITES = "Two updates of one key from one server";
export const SIDE_BY_SIDE = "run side by side";

/**
 * Starts two updates of a new key at once, and says whether both transforms ran before either call returned. The log
 * relies on that, so that one slow write cannot stop it (rule T5.3). Yields, and throws if a call fails.
 */
export function twoWrites({ task: tasks }: Platform, store: Pick<Store, "UpdateAsync">, key: string): string {
	const early = new Set<number>();
	let returned = 0;
	let problem: unknown;
	for (const call of [1, 2]) {
		tasks.spawn(() => {
			const [isOk, cause] = pcall(() => {
				store.UpdateAsync(key, () => {
					if (returned === 0) early.add(call);
					return $tuple(call);
				});
			});
			if (!isOk) problem ??= cause;
			returned += 1;
		});
	}
	while (returned < 2) tasks.wait(0.1);
	if (problem !== undefined) error(problem, 0);
	return early.size() === 2 ? SIDE_BY_SIDE : "take turns";
}
