import { Server } from "../../kit/cloud/server";
import { NO_HOST } from "../studio/skips";

// What the Node host gives to specs (`tools/host/luau/extras.luau`). In Studio and on Roblox these functions throw,
// which skips the spec. So call them inside an `it`, and outside any `pcall`.

type Database = "sqlite" | "postgres";
type WebServerKind = "enforcing" | "ignoring" | "untagged" | Database | "killed";

declare const __BATON_BOOT: typeof boot | undefined;
declare const __BATON_LOOPBACK: typeof startWebServer | undefined;
declare const __BATON_DATABASES: string | undefined;

/** The databases that the record server can use on this machine. */
export const DATABASES = (__BATON_DATABASES ?? "sqlite").split(" ") as ReadonlyArray<Database>;

/**
 * Loads a fresh copy of a module of this place, and of all that it requires, with the `game` of an emulated server.
 * This runs libraries that call Roblox directly. May yield.
 */
export function boot(server: Server, ...path: Array<string>): unknown {
	assert(__BATON_BOOT, NO_HOST);
	return __BATON_BOOT(server, ...path);
}

/**
 * Starts an empty web server on this machine, and returns its URL. It enforces preconditions, ignores them, or sends
 * no ETags. The other kinds are Baton's record server, on either database, or `killed` and restarted every few writes.
 */
export function startWebServer(kind: WebServerKind): string {
	assert(__BATON_LOOPBACK, NO_HOST);
	return __BATON_LOOPBACK(kind);
}
