import { serverState } from "../../driver/serverState";
import { Platform } from "../../platform/platform";
import { backlogOf, ChangeScanner } from "../../session/commits/backlog";
import { perPlatform } from "../../util/perPlatform";
import { Signal } from "../../util/signal";

/**
 * Fires just before the write-ahead log collects the profiles' changes, so that the drop-in can scan the game's tables
 * in time. `hasOthers` is true if a `DataDriver`'s profile also has changes that are not logged yet.
 */
export const collectsOf = perPlatform((platform) => new Signal<[hasOthers: boolean]>(platform.task));

/**
 * Registers the drop-in's scanner with the core. Commits and messages run it first, so that they come after all changes
 * that the game has made in place to drop-in profiles. Does not yield.
 */
export function useScanner(platform: Platform, scanner: ChangeScanner): void {
	backlogOf(platform).scanner = scanner;
}

/**
 * Calls `handler` at the start of the shutdown, before any store closes, or immediately if the shutdown has begun.
 * `handler` must not yield.
 */
export function onServerClosing(platform: Platform, handler: () => void): void {
	const server = serverState(platform);
	server.onClosing(handler);
	server.bindClose();
}
