import { Platform } from "../platform/platform";
import { Backend } from "./backend";

/** Identifies the store that a backend is created for. */
export interface BackendContext {
	readonly platform: Platform;
	/** The name of the store, which is the driver's `name`. */
	readonly store: string;
	/** The store's scope. Undefined means Roblox's `global`. */
	readonly scope?: string;
}

/** Creates the backend for one store. Pass it as the `backend` option. Must not yield. */
export type BackendFactory = (context: BackendContext) => Backend;
