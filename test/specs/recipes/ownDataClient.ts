import { Replica } from "../../../src/client";
import { atom } from "./charm";

/** Its value is undefined until the data arrives. */
export function atomOf<T extends object>(source: Replica<T>): () => ReturnType<typeof source.get> {
	const state = atom(source.get());
	source.observe((data) => state(data));
	return state;
}
