import { Platform } from "../platform/platform";
import { perPlatform } from "./perPlatform";

const topicsOf = perPlatform(() => new Set<string>());

/** Warns unless this server has warned of `topic` before. Returns whether it has warned now. Does not yield. */
export function warnOnce(platform: Platform, topic: string, text = topic): boolean {
	const topics = topicsOf(platform);
	if (topics.has(topic)) return false;
	topics.add(topic);
	platform.warn(text);
	return true;
}
