import { SeededRandom } from "../../../kit/cloud/random";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { same } from "../assertions";
import { boot } from "../host";
import { canonical, Log, serviceSteps, storeSteps } from "./programs";

const KEY = "Player_1";
const STEPS = 30;

/** After each step both get `settleSeconds`: ProfileStore hears one request in 6 s, ProfileService only at autosaves. */
const LIBRARIES = [
	{ original: "originalStore", create: createStore, stepsOf: storeSteps, settleSeconds: 7, seeds: 14 },
	{ original: "originalService", create: createService, stepsOf: serviceSteps, settleSeconds: 65, seeds: 5 },
] as const;

/** Plays a random program on two servers. Returns each server's answers and signals, and the record after each step. */
function play(
	{ stepsOf, settleSeconds }: (typeof LIBRARIES)[number],
	seed: number,
	load: (server: Server) => unknown,
): Array<string> {
	const lines = new Array<string>();
	const random = new SeededRandom(seed);
	const isMock = seed % 5 === 0;
	simulate({ seed, maxSeconds: 10_000 }, (world) => {
		const games = [1, 2].map(() => {
			const server = world.startServer();
			const events = new Array<string>();
			const log: Log = (what, ...values) => events.push(`${what} ${canonical(values)}`);
			return { server, events, log, steps: server.run(() => stepsOf(load(server) as never, log, isMock)) };
		});
		const note = (title: string) => {
			const record: RawRecord = world.store("Players").get<RawRecord>(KEY) ?? {};
			const { Data, GlobalUpdates, UserIds = [], RobloxMetaData = {}, MetaData = {} } = record;
			const holder = games.findIndex(
				({ server }) => server.jobId === (MetaData.ActiveSession as Array<unknown> | undefined)?.[1],
			);
			const stored = [Data, GlobalUpdates, UserIds, RobloxMetaData, MetaData.MetaTags, MetaData.SessionLoadCount];
			lines.push([title, ...games.map(({ events }) => events.join("; ")), canonical(stored), holder].join("\n"));
			for (const { events } of games) events.clear();
		};
		if (seed % 7 === 0) {
			const [{ server }] = games;
			server.run(() => server.platform.dataStores.GetDataStore("Players").UpdateAsync(KEY, () => $tuple([7])));
		}
		for (const _ of $range(1, STEPS)) {
			const { server, steps, log } = games[random.chance(0.75) ? 0 : 1];
			let lot = random.integer(
				1,
				steps.reduce((sum, [, weight]) => sum + weight, 0),
			);
			const [name, , run] = steps.find(([, weight]) => (lot -= weight) <= 0)!;
			const n = random.integer(1, 1000);
			server.run(() => {
				const [isOk, answer] = pcall(run, KEY, n);
				log("answer", isOk ? answer : "throws");
			});
			world.wait(settleSeconds);
			note(name);
		}
		for (const { server } of games) server.shutdown();
		note("shutdown");
	});
	return lines;
}

export = () => {
	for (const library of LIBRARIES) {
		for (const seed of $range(1, library.seeds)) {
			it(`the drop-in matches the results, signals and records of ${library.original} in random program ${seed} [long]`, () => {
				const wanted = play(
					library,
					seed,
					(server) =>
						(boot(server, "test", "specs", "dropIn", library.original) as { library: unknown }).library,
				);
				const got = play(library, seed, (server) => library.create(server.platform));
				wanted.forEach((line, index) => same(got[index], line, `step ${index + 1}`));
			});
		}
	}
};
