import { Backend } from "../backend/backend";
import { dataStoreBackend } from "../backend/dataStore";
import { BackendContext, BackendFactory } from "../backend/factory";
import { SCOPE_BYTES } from "../backend/limits";
import { memoryBackend } from "../backend/memory";
import { Store, StoreClock } from "../backend/store";
import { studioFallback } from "../backend/studioFallback";
import { withoutWipedKeys } from "../backend/wipedKeys";
import { formatOf } from "../importers/importLegacy";
import { Platform } from "../platform/platform";
import { MARKER_STORE, MarkerStore } from "../recovery/markerStore";
import { perPlatform } from "../util/perPlatform";
import { DriverSettings, StudioMode } from "./options";

/** Where Studio keeps its data beside the live data. */
const STUDIO_SCOPE = "Studio";

/** The store a driver works on. */
export interface StorePlace {
	readonly store: Store;
	/** The store of transaction markers. Drivers that use the same one share this object. */
	readonly markers: MarkerStore;
	/**
	 * True if any lock may be taken at once: only Studio uses this scope, and stopping a test can leave locks behind.
	 */
	readonly takesAnyLock: boolean;
}

type Kind = "DataStore" | "Memory" | BackendFactory;

/** All DataStores share one clock, because Roblox timestamps them alike. */
const dataStoreClock = perPlatform((platform) => new StoreClock(platform.clock));
/** The marker stores by backend, then by scope. */
const markerStores = perPlatform(() => new Map<Kind, Map<string, MarkerStore>>());

/** Chooses store and scope by the driver's options and by where it runs. Does not yield. */
export function storePlace<T extends object>(settings: DriverSettings<T>, platform: Platform): StorePlace {
	const { isStudio } = platform;
	const { studio, scope, name, backend: kind } = settings;
	const separate = isStudio && studio === "separate";
	const context: BackendContext = { platform, store: name, scope: separate ? studioScope(scope) : scope };
	const readsProfiles =
		settings.shareWith !== undefined || formatOf(settings.importLegacy)?.library === "ProfileStore";
	return {
		store: storeFor(kind, studio, context, readsProfiles),
		markers: markersFor(settings.markers, studio, platform),
		takesAnyLock: separate && kind === "DataStore",
	};
}

/** Opens one of Baton's auxiliary stores, with the driver's scope and its markers' backend. Does not yield. */
export function storeBeside<T extends object>(settings: DriverSettings<T>, own: Store, name: string): Store {
	const context: BackendContext = { platform: own.platform, store: name, scope: own.scope };
	return storeFor(settings.isLocal === true ? "Memory" : settings.markers, settings.studio, context);
}

function storeFor(kind: Kind, studio: StudioMode, context: BackendContext, readsProfiles = false): Store {
	const { platform, store, scope } = context;
	const clock = kind === "DataStore" ? dataStoreClock(platform) : new StoreClock(platform.clock);
	const backend = backendFor(kind, studio, context);
	return new Store(store, platform, readsProfiles ? withoutWipedKeys(backend) : backend, clock, scope);
}

function backendFor(kind: Kind, studio: StudioMode, context: BackendContext): Backend {
	const { isStudio } = context.platform;
	if (kind === "Memory" || (isStudio && studio === "memory")) return memoryBackend()(context);
	if (kind !== "DataStore") return kind(context);
	const backend = dataStoreBackend(context);
	return isStudio ? studioFallback(backend, memoryBackend()(context), context) : backend;
}

function markersFor(kind: Kind, studio: StudioMode, platform: Platform): MarkerStore {
	const { isStudio } = platform;
	const inMemory = kind === "Memory" || (isStudio && studio === "memory");
	const scope = isStudio && studio === "separate" ? STUDIO_SCOPE : undefined;
	// Keep one object per store, because transactions compare their participants' marker stores by identity.
	const place = inMemory ? "Memory" : kind;
	const places = markerStores(platform).get(place) ?? new Map<string, MarkerStore>();
	markerStores(platform).set(place, places);
	const known = places.get(scope ?? "");
	if (known !== undefined) return known;
	const fresh = new MarkerStore(storeFor(kind, studio, { platform, store: MARKER_STORE, scope }));
	places.set(scope ?? "", fresh);
	return fresh;
}

function studioScope(scope: string | undefined): string {
	const own = scope === undefined ? STUDIO_SCOPE : `${STUDIO_SCOPE}_${scope}`;
	if (own.size() <= SCOPE_BYTES) return own;
	const max = SCOPE_BYTES - STUDIO_SCOPE.size() - 1;
	return error(
		`Baton: DataDriver: option "scope" is too long for Studio, which keeps its data in scope "${own}" of ` +
			`${own.size()} bytes; use at most ${max} bytes, or the option studio: "memory"`,
		5,
	);
}
