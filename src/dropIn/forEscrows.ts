// Everything that escrows use from the drop-ins. Every game loads this file, so it imports only types.
import { ProfileHost } from "./profileHost";
import { ScannedSession } from "./scannedSession";
import { StoreDriver } from "./storeDriver";
import { StoreContext } from "./stores";

export type DropInSession = ScannedSession;
export type DropInDriver = StoreDriver;

function hiddenIn<H>(value: unknown): Partial<H> | undefined {
	const hidden = typeIs(value, "table") ? (value as { readonly _baton?: unknown })._baton : undefined;
	return typeIs(hidden, "table") ? hidden : undefined;
}

/** Returns the `StoreDriver` of a store from `ProfileStore.New` or `GetProfileStore`, and otherwise undefined. */
export function driverOf(store: unknown): StoreDriver | undefined {
	return hiddenIn<StoreContext>(store)?.driver;
}

/**
 * Returns the session behind a drop-in profile of this driver, even if it has ended. Returns undefined for a read-only
 * view or any other value.
 */
export function sessionOf(driver: StoreDriver, profile: unknown): ScannedSession | undefined {
	const host = hiddenIn<ProfileHost>(profile);
	return host?.context?.driver === driver ? host.session : undefined;
}
