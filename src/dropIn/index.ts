import { Platform } from "../platform/platform";
import { robloxPlatform } from "../platform/roblox";
import { ProfileServiceModule } from "./serviceTypes";
import { ProfileStoreModule, StoreOfProfiles, StoreProfile, StoreVersionQuery } from "./storeTypes";

interface Factory {
	readonly create: (platform: Platform) => Record<string, unknown>;
}

/**
 * The roblox-ts runtime. It is used directly because `import()` returns a Promise, which the Luau package does not
 * include.
 */
// eslint-disable-next-line roblox-ts/no-invalid-identifier -- it declares the compiler's own local
declare const TS: { readonly import: (from: Instance, folder: Instance | undefined, name: string) => Factory };

/** Loads a drop-in when the game first reads one of its members, so that other games do not load this folder. */
function lazy<T extends object>(load: () => Factory): T {
	let library: Record<string, unknown> | undefined;
	return setmetatable({} as T, {
		__index: (_, member) => (library ??= load().create(robloxPlatform()))[member as string],
	});
}

/**
 * A drop-in replacement for ProfileStore, with Baton's session locks and crash recovery. Both can share the same
 * records.
 */
export const ProfileStore: ProfileStoreModule = lazy(() => TS.import(script, script, "profileStore"));

/**
 * A drop-in replacement for ProfileService, with Baton's session locks and crash recovery. Both can share the same
 * records.
 */
export const ProfileService: ProfileServiceModule = lazy(() => TS.import(script, script, "profileService"));

/** The type names of `@rbxts/profile-store`. */
// eslint-disable-next-line @typescript-eslint/no-namespace, roblox-ts/no-namespace-merging -- types only
export declare namespace ProfileStore {
	type Profile<T extends object, M = object> = StoreProfile<T, M>;
	type Store<T extends object, M = object> = StoreOfProfiles<T, M>;
	type VersionQuery<T extends object, M = object> = StoreVersionQuery<T, M>;
	type JSONAcceptable =
		number | string | boolean | buffer | Array<JSONAcceptable> | { [key: string]: JSONAcceptable };
}
