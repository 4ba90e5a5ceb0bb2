import { Backend, BackendTraits } from "./backend";

const OWN_STORE: BackendTraits = { isShared: true, isDataStore: false, usesHttp: false };

/** Traits by backend name, because a game's wrapper of a built-in backend may forward `name` but not `traits`. */
const BY_NAME = new Map<string, BackendTraits>([
	["DataStore", { ...OWN_STORE, isDataStore: true }],
	["Http", { ...OWN_STORE, usesHttp: true }],
	["Memory", { ...OWN_STORE, isShared: false }],
]);

/** Returns a backend's traits. No other code may infer them from its name. Pure. */
export function traitsOf({ name, traits }: Backend): BackendTraits {
	return traits ?? BY_NAME.get(name) ?? OWN_STORE;
}
