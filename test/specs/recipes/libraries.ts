import { Atom, atom } from "./charm";

// Stand-ins for what the recipes need of React and Vide, for one component.

let state: unknown;
let hasRendered = false;
const cleanups = new Array<() => void>();

export function useState<V>(): [V | undefined, (now: V) => void] {
	return [state as V | undefined, (now) => (state = now)];
}

export function useEffect(effect: () => () => void, _dependencies: Array<unknown>): void {
	if (!hasRendered) cleanups.push(effect());
	hasRendered = true;
}

export const source: <V>(initial: V) => Atom<V> = atom;

export function cleanup(callback: () => void): void {
	cleanups.push(callback);
}

export function unmount(): void {
	for (const each of cleanups) each();
	cleanups.clear();
}
