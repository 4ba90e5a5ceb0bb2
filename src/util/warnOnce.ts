import { Platform } from "../platform/platform";
import { perPlatform } from "./perPlatform";

const topicsOf = perPlatform(() => new Set<string>());

/** Warns unless this server has warned of `topic` before. Pass a function if the text is costly. Does not yield. */
export function warnOnce(platform: Platform, topic: string, text: string | (() => string)): void {
	const topics = topicsOf(platform);
	if (topics.has(topic)) return;
	topics.add(topic);
	platform.warn(typeIs(text, "string") ? text : text());
}
