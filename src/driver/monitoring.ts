import { Platform } from "../platform/platform";
import { robloxPlatform } from "../platform/roblox";
import { checkColon, checkDot } from "../util/callStyle";
import { healthMonitorOf, unprotectedSeconds } from "../util/diagnostics/healthMonitor";
import { metricSignalOf } from "../util/diagnostics/metrics";
import { BatonWarning, warningSignalOf } from "../util/diagnostics/warnings";
import { Signal, BatonConnection, BatonSignal } from "../util/signal";

/**
 * The state of a Roblox service. It is `"failing"` if Baton's last two requests, or last two writes, failed or timed
 * out, or while it fails the write-ahead log's writes. It is `"ok"` again after 60 s without a failure, or after one
 * success if under 5 % of the recent requests failed. Without further requests, `"failing"` expires after ten minutes
 * for DataStores, and after one for the other services. DataStores are also `"failing"` while sessions cannot load or save
 * because their store is deleted or denied, but not if only the ordered write budget is used up.
 */
export type ServiceStatus = "ok" | "failing";

/** The state of this server's storage, over all drivers and drop-in stores. */
export interface Health {
	readonly dataStores: ServiceStatus;
	readonly memoryStore: ServiceStatus;
	readonly messaging: ServiceStatus;
	/** How much progress a crash would lose now: the age of the oldest change that is neither saved nor logged, or 0. */
	readonly unprotectedSeconds: number;
}

/**
 * Returns whether `dataStores`, `memoryStore` and `messaging` are `"ok"` or `"failing"` on this server, and in
 * `unprotectedSeconds` how much progress a crash would lose now. Makes no request, and does not yield. `platform` is
 * for tests.
 */
export function health(platform?: Platform): Health {
	checkDot(platform, "Baton.health");
	if (platform !== undefined && !(typeIs(platform, "table") && typeIs(platform.shared, "table")))
		error("Baton: health needs no argument. Call it as Baton.health()", 2);
	const server = platform ?? robloxPlatform();
	const { dataStores, memoryStore, messaging } = healthMonitorOf(server);
	return {
		dataStores: dataStores.status(),
		memoryStore: memoryStore.status(),
		messaging: messaging.status(),
		unprotectedSeconds: unprotectedSeconds(server),
	};
}

/**
 * Forwards to a signal of the running server. The signal is created on first use, so that requiring Baton has no side
 * effects.
 */
class ServerSignal<T extends Array<unknown>> implements BatonSignal<T> {
	public constructor(private readonly signalOf: (platform: Platform) => Signal<T>) {}

	public connect(callback: (...args: T) => void): BatonConnection {
		checkColon(this, ServerSignal);
		checkHandler(callback);
		return this.signalOf(robloxPlatform()).connect(callback);
	}

	public once(callback: (...args: T) => void): BatonConnection {
		checkColon(this, ServerSignal);
		checkHandler(callback);
		return this.signalOf(robloxPlatform()).once(callback);
	}

	public Connect(callback: (...args: T) => void): BatonConnection {
		checkColon(this, ServerSignal);
		checkHandler(callback);
		return this.connect(callback);
	}

	public Once(callback: (...args: T) => void): BatonConnection {
		checkColon(this, ServerSignal);
		checkHandler(callback);
		return this.once(callback);
	}

	public Wait(): LuaTuple<T> {
		checkColon(this, ServerSignal);
		return this.signalOf(robloxPlatform()).Wait();
	}
}

/** Throws unless `handler` is a function. The error points at the game's call of the signal's method. */
function checkHandler(handler: unknown): void {
	if (!typeIs(handler, "function"))
		error(`Baton: onWarning and onMetric need a function to connect, not ${typeOf(handler)}`, 3);
}

/**
 * Fires with `{ code, severity, message, store?, key? }` for each warning of all drivers and drop-in stores, later in
 * the same frame. Each handler runs in its own thread, and may yield.
 */
export const onWarning: BatonSignal<[warning: BatonWarning]> = new ServerSignal(warningSignalOf);

/**
 * Fires for each metric of all drivers and drop-in stores, later in the same frame. The page "Monitoring" of the manual
 * lists the names. Each handler runs in its own thread, and may yield.
 */
export const onMetric: BatonSignal<[name: string, value: number, tags: Readonly<Record<string, string>>]> =
	new ServerSignal(metricSignalOf);
