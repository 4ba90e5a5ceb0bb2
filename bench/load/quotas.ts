import { memoryQuota } from "../../kit/cloud/memoryStore/limits";
import { World } from "../../kit/cloud/world";
import { PET_STORES } from "../outages";
import { PetGame } from "../outages/petGame";
import { writeRate } from "../writeRate";
import { QuotaCase, QuotaResult } from "./plan";

const PLAY_SECONDS = 600;

/** Measures what ten minutes of the calm pet game take from the experience's quotas. Yields. */
export function measureQuotas(world: World, { logStore, library, players }: QuotaCase): QuotaResult {
	const server = world.startServer();
	for (const user of $range(1, players)) server.join(user);
	const store = server.run(() => PET_STORES[library](server, logStore));
	new PetGame(server, store, 200).start("calm");
	const { memory } = world.services.memory;
	const since = world.now();
	let peak = 0;
	memory.onStored = (map, key, text) => (peak = math.max(peak, memory.bytesWith(map, key, text)));
	world.wait(PLAY_SECONDS);
	return { writes: writeRate(server, players, since), memoryShare: peak / (memoryQuota(players) - memoryQuota(0)) };
}
