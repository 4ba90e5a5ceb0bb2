import { Platform } from "../platform/platform";
import { noYield } from "./noYield";
import { warnOnce } from "./warnOnce";

/**
 * Gets what a driver measures. The page "Reference" lists the names. Must not yield. If it throws, a warning says so.
 */
export type MetricHandler = (name: string, value: number, tags: Readonly<Record<string, string>>) => void;

/** Reports one figure. Does not yield. */
export type Metric = (name: string, value: number, tags?: Readonly<Record<string, string>>) => void;

/** Hands what a driver measures to the game, which cannot break it; the store is added to the tags. */
export function metricOf(platform: Platform, store: string, handler: MetricHandler | undefined): Metric {
	return (name, value, tags = {}) => {
		if (handler === undefined) return;
		const ran = noYield(() => handler(name, value, { store, ...tags }), platform.task.cancel);
		if (ran.ok) return;
		warnOnce(
			platform,
			`onMetric of ${store}`,
			`Baton: onMetric of store "${store}" failed. This warning comes only once. ${ran.message}\n${ran.traceback}`,
		);
	};
}
