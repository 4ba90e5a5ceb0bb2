import { DeepReadonly } from "../../../src";
import { Replica } from "../../../src/client";
import { cleanup, source, useEffect, useState } from "./libraries";

/** React: a hook. */
export function useReplica<T extends object, V>(from: Replica<T>, pick: (data: DeepReadonly<T>) => V): V | undefined {
	const [value, setValue] = useState<V>();
	useEffect(() => from.observeOf(pick, (now) => setValue(now)), [from]);
	return value;
}

/** Vide: a source, for use in a component. */
export function sourceOf<T extends object, V>(
	from: Replica<T>,
	pick: (data: DeepReadonly<T>) => V,
): () => V | undefined {
	const state = source<V | undefined>(undefined);
	cleanup(from.observeOf(pick, (now) => state(now)));
	return state;
}

/** Fusion 0.3: keeps a Value current until its scope is cleaned up. */
export function bind<T extends object, V>(
	scope: Array<defined>,
	value: { set(now: V): unknown },
	from: Replica<T>,
	pick: (data: DeepReadonly<T>) => V,
): void {
	scope.push(from.observeOf(pick, (now) => value.set(now)));
}
