import { Server } from "../../kit/cloud/server";
import { HashMap, KeyInfo, Platform, Store, TransformReturn } from "../../src/platform/platform";
import { StoredRecord } from "../../src/record/types";
import { Break, Load } from "./mutant";

/** A method as Luau has it: a function that gets its object first. */
type Method<O, F> = F extends (...args: infer A) => infer R ? (owner: O, ...args: A) => R : never;

/** Replaces a method of an object or class. `make` receives the original. */
export function replace<O extends object, K extends keyof O>(
	owner: O,
	name: K,
	make: (original: Method<O, O[K]>) => Method<O, O[K]>,
): void {
	const methods = owner as unknown as Record<K, Method<O, O[K]>>;
	methods[name] = make(methods[name]);
}

/** Returns an exported class, so that a mutant can replace its methods. */
export function classOf<T>(load: Load, path: string, name: string): T {
	return (load(path) as Record<string, T>)[name];
}

/** Combines several changes into one mutant. */
export function all(...breaks: ReadonlyArray<Break>): Break {
	return (load) => {
		for (const each of breaks) each(load);
	};
}

/** Changes the platform of every emulated server as it starts. */
export function onPlatforms(change: (platform: Writable<Platform>, server: Server) => void): Break {
	return (load) => {
		const maker = classOf<{ new: (...args: Array<unknown>) => Server }>(
			load,
			"kit/cloud/emulatedServer",
			"EmulatedServer",
		);
		const make = maker.new;
		maker.new = (...args) => {
			const server = make(...args);
			change(server.platform, server);
			return server;
		};
	};
}

/** Changes every data store of every server as it is opened. */
export function onStores(change: (store: Store, platform: Platform) => void): Break {
	return onPlatforms((platform) => {
		const known = new Set<Store>();
		replace(platform.dataStores, "GetDataStore", (open) => (service, name, scope) => {
			const store = open(service, name, scope);
			if (!known.has(store)) change(store, platform);
			known.add(store);
			return store;
		});
	});
}

/** Changes every hash map of every server as it is opened. */
export function onMaps(change: (map: HashMap, platform: Platform, name: string) => void): Break {
	return onPlatforms((platform) => {
		const known = new Set<HashMap>();
		replace(platform.memoryStores, "GetHashMap", (open) => (service, name) => {
			const map = open(service, name);
			if (!known.has(map)) change(map, platform, name);
			known.add(map);
			return map;
		});
	});
}

/** What the package gives to `UpdateAsync`. */
export type Transform = (value: unknown, info: KeyInfo | undefined) => TransformReturn;

/** Replaces each transform that is passed to `store`. */
export function changeTransforms(store: Store, change: (transform: Transform, key: string) => Transform): void {
	replace(store, "UpdateAsync", (update) => (handle, key, transform) => update(handle, key, change(transform, key)));
}

/** The record's key, and the platform of the server that works on it. */
export interface Site {
	readonly key: string;
	readonly platform: Platform;
}

/** Like {@link changeTransforms}, for all stores of all servers. */
export function onTransforms(change: (transform: Transform, site: Site) => Transform): Break {
	return onStores((store, platform) => {
		changeTransforms(store, (transform, key) => change(transform, { key, platform }));
	});
}

/** Whether a stored value is a profile's record, and no journal or marker. */
export function isRecord(value: unknown): value is StoredRecord {
	if (!typeIs(value, "table")) return false;
	const { Meta } = value as Partial<StoredRecord>;
	return typeIs(Meta, "table") && Meta.Turn !== undefined;
}

/** Changes the stored record before each transform sees it. */
export function seesRecord(change: (record: StoredRecord, site: Site) => StoredRecord): Break {
	return onTransforms(
		(transform, site) => (value, info) => transform(isRecord(value) ? change(value, site) : value, info),
	);
}

/** Changes the record that each transform returns. `before` is the stored one. */
export function writesRecord(
	change: (wanted: StoredRecord, before: StoredRecord | undefined, site: Site) => StoredRecord,
): Break {
	return onTransforms((transform, site) => (value, info) => {
		const [wanted, userIds, metadata] = transform(value, info);
		if (!isRecord(wanted)) return $tuple(wanted, userIds, metadata);
		return $tuple(change(wanted, isRecord(value) ? value : undefined, site), userIds, metadata);
	});
}

/**
 * Makes a failed `UpdateAsync` appear to succeed. `answer` receives the transform's last result, if it ran, and returns
 * the call's result, or undefined to rethrow the error.
 */
export function onLostAnswers(answer: (wanted: unknown, transform: Transform) => unknown): Break {
	return onStores((store) => {
		replace(store, "UpdateAsync", (update) => (handle, key, transform) => {
			let last: unknown;
			const [isOk, value, info] = pcall(() =>
				update(handle, key, (stored, storedInfo) => {
					const [wanted, userIds, metadata] = transform(stored, storedInfo);
					last = wanted;
					return $tuple(wanted, userIds, metadata);
				}),
			);
			if (isOk) return $tuple(value, info);
			const instead = last !== undefined ? answer(last, transform) : undefined;
			if (instead === undefined) error(value, 0);
			return $tuple(instead, undefined);
		});
	});
}
