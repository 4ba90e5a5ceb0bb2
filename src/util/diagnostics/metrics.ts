import { Platform } from "../../platform/platform";
import { noYield } from "../noYield";
import { perPlatform } from "../perPlatform";
import { Signal } from "../signal";
import { warnOnce } from "./warnings";

/** Receives a driver's metrics. `onMetric` lists their names. Must not yield. If it throws, Baton logs a warning. */
export type MetricHandler = (name: string, value: number, tags: Readonly<Record<string, string>>) => void;

/** Reports one measurement. Does not yield. */
export type Metric = (name: string, value: number, tags?: Readonly<Record<string, string>>) => void;

/** Fires for each metric of a server. */
export const metricSignalOf = perPlatform(({ task }) => new Signal<Parameters<MetricHandler>>(task));

/** Returns a driver's metric reporter, which adds the `store` tag and catches errors and yields in `handler`. */
export function metricOf(platform: Platform, store: string, handler: MetricHandler | undefined): Metric {
	const signal = metricSignalOf(platform);
	return (name, value, tags = {}) => {
		// Deferred, because a listener may call Baton, which can be in the middle of a state change.
		if (signal.isHeard()) platform.task.defer(() => signal.fire(name, value, table.freeze({ store, ...tags })));
		if (handler === undefined) return;
		const result = noYield(() => handler(name, value, { store, ...tags }), platform.task.cancel);
		if (result.ok) return;
		warnOnce(
			platform,
			"callback_failed",
			`Baton: onMetric of store "${store}" threw or yielded. Fix that function; Baton ` +
				`warns of this only once. Cause: ${result.message}\n${result.traceback}`,
			{ store },
			`onMetric of ${store}`,
		);
	};
}
