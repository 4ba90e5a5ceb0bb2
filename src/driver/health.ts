import { Platform } from "../platform/platform";
import { robloxPlatform } from "../platform/roblox";
import { healthMonitorOf } from "../util/healthMonitor";

/** `"failing"` if Baton's last two requests to the service failed or timed out, the second within the last minute. */
export type ServiceStatus = "ok" | "failing";

/** The state of this server's storage, over all drivers and drop-in stores. */
export interface Health {
	readonly dataStores: ServiceStatus;
	readonly memoryStore: ServiceStatus;
	readonly messaging: ServiceStatus;
	/** How much progress a crash would lose now: the age of the oldest change that is neither saved nor logged, or 0. */
	readonly unprotectedSeconds: number;
}

/** Returns the state of this server's storage. Makes no request, and does not yield. `platform` is for tests. */
export function health(platform?: Platform): Health {
	if (platform !== undefined && !(typeIs(platform, "table") && typeIs(platform.shared, "table")))
		error("Baton: health needs no argument. In Luau, call it with a dot: Baton.health()", 2);
	const server = platform ?? robloxPlatform();
	const { dataStores, memoryStore, messaging, drivers } = healthMonitorOf(server);
	let unprotectedSeconds = 0;
	for (const driver of drivers)
		unprotectedSeconds = math.max(unprotectedSeconds, server.clock() - driver.unprotectedSince());
	return {
		dataStores: dataStores.status(),
		memoryStore: memoryStore.status(),
		messaging: messaging.status(),
		unprotectedSeconds,
	};
}
