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
 *
 * A status changes only when Baton uses that service, which for DataStores can take a few minutes on a quiet server.
 *
 * `unprotectedSeconds` is normally under 5, but reaches the save interval for lockless profiles, with `tails: false`,
 * and in Studio. It assumes that the log stays readable, and that each unanswered write had the worst outcome. On a
 * drop-in, a change counts from the scan that finds it, usually within 3 s. A profile with an `OnSave` listener is
 * scanned only when it saves, so it can report 0 while a crash would lose minutes.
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
 * the same frame. Each handler runs in its own thread, and may yield. Of the warnings that are logged only once, a
 * server remembers 1,000 of each code, so an older one can be logged again.
 */
export const onWarning: BatonSignal<[warning: BatonWarning]> = new ServerSignal(warningSignalOf);

/**
 * Fires for each metric of all drivers and drop-in stores, later in the same frame. Each handler runs in its own
 * thread, and may yield. The value is in seconds for `*.seconds` and `escrow.overloaded`, and otherwise 1. Every metric
 * has the tag `store`, and some have more:
 *
 * - `join.seconds`, including a drop-in's loads. `outcome`: `joined`, or the error type.
 * - `trade.seconds`, `transaction.seconds`. `outcome`: `committed`, `cancelled`, the error type, or the `problem` of
 *   `TradeAsync`.
 * - `purchase.seconds`. `outcome`: `granted`, `threw`, or the error type.
 * - `load.retried`. `type`: the error's.
 * - `lock.acquired`, `lock.released`, `lock.adopted`, `lock.lost`, `flush.seconds`, `edits.dropped`.
 * - `lock.taken`. `verdict`: `stale`, `stopped`, `givenUp`, or `orphan` (this server's own).
 * - `tails.uncovered`, when the log cannot protect changes. `cause`: see "Failure bounds" in the manual.
 * - `save.seconds`. `kind`: `save`, `touch` (lock renewal), `release` or `releaseOnly`.
 * - `save.failed`, for each attempt. `kind` (also `flush`) and `type`.
 * - `save.failing`, after the first retries. `kind`.
 * - `escrow.seconds`, for each `run` that took a payment. `outcome`: `committed`, `refused`, or the error type.
 * - `escrow.overloaded`, a long wait for a shared key.
 */
export const onMetric: BatonSignal<[name: string, value: number, tags: Readonly<Record<string, string>>]> =
	new ServerSignal(metricSignalOf);
