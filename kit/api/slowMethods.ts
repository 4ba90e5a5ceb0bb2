import { Server } from "../cloud/server";
import { BootedGame } from "./host";

/** Runs `pause` whenever a thread of `server` is about to call a method that yields on Roblox. */
export function slowMethods(server: Server, booted: BootedGame, pause: (method: string) => void): void {
	booted.delayMethods?.((method) => {
		// A spec's own thread has another scheduler, so the server must not suspend it.
		if (server.runner.isCurrent()) pause(method);
	});
}
