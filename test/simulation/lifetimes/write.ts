import { Deployment } from "./deployments";
import { StoredState } from "./storedState";

/** One write to a user's record. */
export interface Write {
	readonly user: number;
	readonly before: StoredState;
	readonly after: StoredState;
	/** The name of its server. */
	readonly writer: string;
	/** Undefined for the admin CLI. */
	readonly by?: Deployment;
}

/**
 * What a write does to the data. An `overwrite` stores an edited view of the newest data, and a `rollback` one of an
 * earlier version. A `Steal` counts as ordinary, since it is meant to lose nothing.
 */
export type WriteKind = "ordinary" | "restore" | "overwrite" | "rollback" | "erasure";

/** Returns the tags of `state` that `other` lacks, in alphabetical order. */
export function tagsOnlyIn(state: StoredState, other: StoredState): Array<string> {
	return [...state.tags].mapFiltered(([tag]) => (other.tags.has(tag) ? undefined : tag)).sort();
}

/** Describes a write for the trace. */
export function describeChange({ before, after }: Write): string {
	const lost = tagsOnlyIn(before, after);
	const loses = lost.isEmpty() ? "" : `, loses [${lost.join()}]`;
	return `gains [${tagsOnlyIn(after, before).join()}]${loses}, waiting [${after.waiting.join()}]`;
}
