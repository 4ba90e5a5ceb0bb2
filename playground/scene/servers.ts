import type { Recording } from "../../scenarios/results/recording.ts";

/** A server at one moment. */
export interface ServerView {
	readonly name: string;
	/** The first digits of its JobId. */
	readonly id: string;
	readonly state: "running" | "crashed" | "closed";
}

/** A server's beat in MemoryStore at one moment. */
export interface PresenceView {
	readonly server: string;
	/** Seconds until it counts as silent; 0 when it does. */
	readonly left: number;
	/** Seconds since the last beat that was stored, if there was one. */
	readonly sinceBeat?: number;
}

/** The first digits of a GUID, which are enough to tell one from another. */
export function shortId(guid: string): string {
	return guid.slice(0, 8).toLowerCase();
}

/** More servers than this leave the stage once they have ended. */
const PLACES = 3;

/** The servers on the stage at `at`, in the order of their start. */
export function serversAt({ servers, events }: Recording, at: number): Array<ServerView> {
	const started = servers.filter(({ startedAt }) => startedAt <= at);
	const views = started.map(({ name, jobId }): ServerView => {
		const has = (text: string): boolean =>
			events.some((event) => event.at <= at && event.server === name && event.text === text);
		return { name, id: shortId(jobId), state: has("crash") ? "crashed" : has("closed") ? "closed" : "running" };
	});
	return views.filter(({ state }, index) => state === "running" || index >= views.length - PLACES);
}

/** The servers' beats at `at`. */
export function presenceAt({ servers, calls, presence }: Recording, at: number): Array<PresenceView> {
	return servers.map(({ name, jobId }) => {
		let beatAt: number | undefined;
		for (const { service, op, store, key, wrote, appliedAt = Infinity } of calls) {
			if (service !== "MemoryStore" || store !== presence.map || key !== jobId) continue;
			if (!wrote || appliedAt > at) continue;
			beatAt = op === "RemoveAsync" ? undefined : appliedAt;
		}
		if (beatAt === undefined) return { server: name, left: 0 };
		return { server: name, left: Math.max(0, beatAt + presence.ttlSeconds - at), sinceBeat: at - beatAt };
	});
}
