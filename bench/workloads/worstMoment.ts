import { unpackStored } from "../../kit/cloud/datastore/json-copy";
import { decodeJson } from "../../kit/cloud/json";
import { isGeneration, TAILS_NAME } from "../../src/wal/generation";
import { Crowd } from "../../scenarios/cases/crowd";
import { Host } from "../../scenarios/cases/host";

/** Until then, a player may have stored nothing that the watch has seen. */
const WARM_SECONDS = 7;

/**
 * Watches which updates reach records and tails. The returned function names the moment so far at which the oldest
 * other update was oldest. That only aims a crash: what comes back after it is the measurement.
 */
export function watchWorstMoment(host: Host, crowd: Crowd): () => number {
	const { world } = host.server;
	const since = world.now() + WARM_SECONDS;
	const steps = new Map<string, number>();
	let [worstAge, worstAt] = [0, since];

	const noteStep = (key: string, dataOrPatch: unknown): void => {
		const step = typeIs(dataOrPatch, "table") ? (dataOrPatch as { step?: unknown }).step : undefined;
		if (typeIs(step, "number")) steps.set(key, math.max(step, steps.get(key) ?? 0));
	};
	const onStored = (key: string, value: unknown): void => {
		const now = world.now();
		for (const { userId, times } of now > since ? crowd.playing() : []) {
			const age = now - (times.get((steps.get(host.keyOf(userId)) ?? 0) + 1) ?? now);
			if (age > worstAge) [worstAge, worstAt] = [age, now - 0.001];
		}
		if (isGeneration(value)) value.T.forEach((tails) => tails.forEach(({ P }, profile) => noteStep(profile, P)));
		else if (typeIs(value, "table")) noteStep(key, (value as { Data?: unknown }).Data);
	};
	world.dataStores.onStored = (_, key, { deleted, packed }) => {
		if (!deleted && host.server.alive) onStored(key, unpackStored(packed));
	};
	world.services.memory.memory.onStored = (map, key, text) => {
		if (map === TAILS_NAME && host.server.alive) onStored(key, decodeJson(text));
	};
	return () => worstAt;
}
