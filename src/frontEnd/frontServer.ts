import { serverState } from "../driver/serverState";
import { Platform } from "../platform/platform";
import { backlogOf, ChangeScanner } from "../session/backlog";
import { perPlatform } from "../util/perPlatform";
import { Signal } from "../util/signal";

/**
 * Fires before each generation of the log, so that the drop-in can scan the game's tables and include their changes.
 * `hasOthers` is true if the generation already has new changes of a driver's profiles.
 */
export const collectsOf = perPlatform((platform) => new Signal<[hasOthers: boolean]>(platform.task));

/**
 * Registers the scanner that commits and messages call first, so that they start from the game's latest data. Does not
 * yield.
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
