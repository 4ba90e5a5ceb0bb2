import { Backend, BackendTraits } from "./backend";

const OWN_STORE: BackendTraits = { isShared: true, isDataStore: false, usesHttp: false };

/** A game's wrapper of a built-in backend passes on its name, and may know nothing of traits. */
const BY_NAME = new Map<string, BackendTraits>([
	["DataStore", { ...OWN_STORE, isDataStore: true }],
	["Http", { ...OWN_STORE, usesHttp: true }],
	["Memory", { ...OWN_STORE, isShared: false }],
]);

/** What Baton may assume of a backend. The only place that looks at a backend's name for that. Pure. */
export function traitsOf({ name, traits }: Backend): BackendTraits {
	return traits ?? BY_NAME.get(name) ?? OWN_STORE;
}
