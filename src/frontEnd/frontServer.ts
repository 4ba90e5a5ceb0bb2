import { serverState } from "../driver/serverState";
import { Platform } from "../platform/platform";
import { backlogOf, ChangeScanner } from "../session/backlog";
import { perPlatform } from "../util/perPlatform";
import { Signal } from "../util/signal";

/**
 * Fires before each generation of tails: a front end hands over its changes now, if that one is to have them. `hasOthers`: it has
 * new data of a driver's profiles.
 */
export const collectsOf = perPlatform((platform) => new Signal<[hasOthers: boolean]>(platform.task));

/** Lets commits and messages have a front end hand over its changes first. Does not yield. */
export function useScanner(platform: Platform, scanner: ChangeScanner): void {
	backlogOf(platform).scanner = scanner;
}

/** Calls `handler` when the server closes, before any store does; at once if it is closing already. Must not yield. */
export function onServerClosing(platform: Platform, handler: () => void): void {
	const server = serverState(platform);
	server.onClosing(handler);
	server.bindClose();
}
