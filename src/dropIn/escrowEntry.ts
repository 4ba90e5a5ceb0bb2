// All that escrows use of the drop-in. Every game loads this file, so it imports only types.
import { ProfileHost } from "./profileHost";
import { Session } from "./session";
import { StoreDriver } from "./storeDriver";
import { StoreContext } from "./stores";

export type DropInSession = Session;
export type DropInDriver = StoreDriver;

function hiddenIn<H>(value: unknown): Partial<H> | undefined {
	const hidden = typeIs(value, "table") ? (value as { readonly _baton?: unknown })._baton : undefined;
	return typeIs(hidden, "table") ? hidden : undefined;
}

/** The driver behind a store of a drop-in; undefined for any other value. */
export function driverOf(store: unknown): StoreDriver | undefined {
	return hiddenIn<StoreContext>(store)?.driver;
}

/** The session of one of that driver's profiles, open or not; undefined for a view, and for any other value. */
export function sessionOf(driver: StoreDriver, profile: unknown): Session | undefined {
	const host = hiddenIn<ProfileHost>(profile);
	return host?.context?.driver === driver ? host.session : undefined;
}
