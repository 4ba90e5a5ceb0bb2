import { Server } from "../cloud/server";
import { BootedGame } from "./host";

/** Receives a method's name, such as `BadgeService:AwardBadge`, and may yield. */
type Delay = (method: string) => void;

interface DelayableGame extends BootedGame {
	/** Implemented in kit/host/luau/kitHost.luau. */
	readonly delayMethods?: (delay: Delay) => void;
}

/** Runs `pause` whenever a thread of `server` is about to call a method that yields on Roblox. */
export function slowMethods(server: Server, booted: DelayableGame, pause: Delay): void {
	booted.delayMethods?.((method) => {
		// A spec's own thread has another scheduler, so the server must not suspend it.
		if (server.runner.isCurrent()) pause(method);
	});
}
