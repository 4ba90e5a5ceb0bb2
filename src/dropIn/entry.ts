import { Platform } from "../platform/platform";
import { robloxPlatform } from "../platform/roblox";
import { ProfileServiceModule } from "./serviceTypes";
import { ProfileStoreModule, StoreOfProfiles, StoreProfile, StoreVersionQuery } from "./storeTypes";

interface Factory {
	readonly create: (platform: Platform) => Record<string, unknown>;
}

/** The runtime of roblox-ts. Its `import()` would answer with a promise, and the Luau package has none. */
// eslint-disable-next-line roblox-ts/no-invalid-identifier -- it declares the compiler's own local
declare const TS: { readonly import: (from: Instance, folder: Instance | undefined, name: string) => Factory };

/** Loads a library when the game first reads a member, so other games load only the entries of this folder. */
function lazy<T extends object>(load: () => Factory): T {
	let library: Record<string, unknown> | undefined;
	return setmetatable({} as T, {
		__index: (_, member) => (library ??= load().create(robloxPlatform()))[member as string],
	});
}

/** ProfileStore's API, with Baton's locks and crash recovery. Servers on the original can use the same records. */
export const ProfileStore: ProfileStoreModule = lazy(() => TS.import(script, script.Parent, "profileStore"));

/** ProfileService's API, with Baton's locks and crash recovery. Servers on the original can use the same records. */
export const ProfileService: ProfileServiceModule = lazy(() => TS.import(script, script.Parent, "profileService"));

/** The type names of `@rbxts/profile-store`. */
// eslint-disable-next-line @typescript-eslint/no-namespace, roblox-ts/no-namespace-merging -- types only
export declare namespace ProfileStore {
	type Profile<T extends object, M = object> = StoreProfile<T, M>;
	type Store<T extends object, M = object> = StoreOfProfiles<T, M>;
	type VersionQuery<T extends object, M = object> = StoreVersionQuery<T, M>;
	type JSONAcceptable =
		number | string | boolean | buffer | Array<JSONAcceptable> | { [key: string]: JSONAcceptable };
}
