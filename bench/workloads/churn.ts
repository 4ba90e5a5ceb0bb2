import { simulate } from "../../kit/cloud/simulate";
import { Crowd, firstRecord } from "../../scenarios/cases/crowd";
import { openBaton } from "../../scenarios/cases/host";
import { workloads } from "../../scenarios/cases/workloads";
import { ChurnFigures } from "./figures";

const PLAYERS = 3;
const CRASH_EVERY = 20;
/** A server is empty at first, to save CPU time, and lives long enough for its first sweep. */
const [EMPTY_SECONDS, PLAY_SECONDS] = [50, 15];
/** What the game itself keeps in MemoryStore: nearly half of the quota. */
const OWN_VALUE = "x".rep(30_000);

/** Runs servers of `rpg` one after the other. One in twenty crashes; the players of every other crash never return. */
export function measureChurn(servers: number, seed: number): ChurnFigures {
	const workload = workloads.rpg;
	const record = firstRecord(openBaton, workload);
	const quarters = [1, 2, 3, 4].map(() => ({ memoryBytes: 0, memoryKeys: 0, spills: 0 }));
	const figures: ChurnFigures = { quarters, untidy: 0, failedWrites: 0, kicked: 0 };
	simulate({ seed, profile: "live", maxSeconds: servers * 200 }, (world) => {
		const { memory } = world.services.memory;
		for (let index = 0; index < servers; index++) {
			const host = openBaton(world);
			const { server } = host;
			world.wait(EMPTY_SECONDS);
			const firstUser = 1 + PLAYERS * math.floor(index / (2 * CRASH_EVERY));
			figures.kicked += new Crowd(host, { workload, record, players: PLAYERS, firstUser }).enter(1);
			world.wait(PLAY_SECONDS);
			const own = server.platform.memoryStores.GetHashMap("Game");
			const [isWritten] = pcall(() => server.run(() => own.SetAsync("own", OWN_VALUE, 1)));
			if (!isWritten) figures.failedWrites += 1;
			const crashes = (index + 1) % CRASH_EVERY === 0;
			if (crashes) server.crash();
			else server.shutdown();

			world.wait(2);
			memory.sweep();
			const keys = [...memory.keys("CKTails"), ...memory.keys("CKPresence")];
			const spills = world.store("CKTails").keys();
			if (!crashes && [...keys, ...spills].includes(server.jobId)) figures.untidy += 1;
			const peak = quarters[math.floor((4 * index) / servers)];
			peak.memoryBytes = math.max(peak.memoryBytes, memory.bytesWith("", "", ""));
			peak.memoryKeys = math.max(peak.memoryKeys, keys.size());
			peak.spills = math.max(peak.spills, spills.size());
			world.forgetPast();
		}
	});
	return figures;
}
