import { StoredRecord } from "../../../src/record/types";
import { LatencyProfileName } from "../../../kit/cloud/latency";
import { World } from "../../../kit/cloud/world";
import { expectText, must } from "../assertions";
import { KEY } from "../game";
import { awaitBeat, lastBeat, PROFILES, Servers, withoutTails, withServers } from "./servers";

const SEEDS = 200;
const ONE_WRITE = { fast: 0.08, near: 0.29, live: 0.6 };

/** What `body` measures with three servers. */
function measured(profile: LatencyProfileName, seed: number, body: (servers: Servers, world: World) => number): number {
	let figure = 0;
	withServers({ profile, seed }, (servers, world) => (figure = body(servers, world)));
	return figure;
}

/** Seconds a join on S2 waits for a session that is still open on S1; its latest data must be there. */
function staleConnection(profile: LatencyProfileName, seed: number): number {
	return measured(profile, seed, (servers, world) => {
		const { s1, s2 } = servers;
		servers.settle(s1, 5, 1);
		world.wait((seed * 0.37) % 3);
		const taker = s2.arrive();
		must(taker.profile?.data.coins === 6, `seed ${seed}: ${taker.cause ?? taker.profile?.data.coins}`);
		return taker.seconds;
	});
}

/** Seconds from the last beat of S1, which crashes at some moment, until a join on S2 at that moment is through. */
function crash(profile: LatencyProfileName, seed: number): { readonly sinceBeat: number; readonly waited: number } {
	let answer = { sinceBeat: 0, waited: 0 };
	withServers({ profile, seed }, (servers, world) => {
		const { s1, s2 } = servers;
		servers.settle(s1, 5);
		world.wait((seed * 0.37) % 3);
		s1.server.crash();
		const taker = s2.arrive();
		must(taker.profile?.data.coins === 5, `seed ${seed}: ${taker.cause ?? taker.profile?.data.coins}`);
		// Looked up now, since a beat under way lands after the crash too.
		answer = { sinceBeat: world.now() - lastBeat(s1.server), waited: taker.seconds };
	});
	return answer;
}

function sorted(figures: ReadonlyArray<number>): Array<number> {
	const copy = [...figures];
	copy.sort((a, b) => a < b);
	return copy;
}

function seeds<T extends defined>(count: number, measure: (seed: number) => T): Array<T> {
	const figures = new Array<T>();
	for (let seed = 1; seed <= count; seed++) figures.push(measure(seed));
	return figures;
}

function below(figure: number, bound: number, what: string): void {
	must(figure <= bound, `${what}: ${figure} s, ${bound} s at most`);
}

// Lock handoff: the waits it promises.
export = () => {
	for (const profile of PROFILES) {
		describe(`rejoin times, with ${profile} latency`, () => {
			it("the same server, during the final save: one save and one load", () => {
				for (const result of seeds(20, (seed) =>
					measured(profile, seed, (servers) => {
						const before = servers.settle(servers.s1, 5, 1);
						servers.s1.server.leave(before.player);
						const again = servers.s1.arrive();
						must(again.profile?.data.coins === 6, "not the saved record");
						return again.seconds;
					}),
				)) {
					// A save, and what follows it: the load's one write; 0.1 s in the fast profile.
					below(result, ONE_WRITE[profile] + (profile === "fast" ? 0.1 : 0.7), "same server, saving");
				}
			});

			it("the same server, after a failed final save: one adoption attempt reuses the profile [long]", () => {
				for (const result of seeds(20, (seed) =>
					measured(profile, seed, (servers, world) => {
						const before = servers.settle(servers.s1, 5, 1);
						world.faults.add({ service: "DataStore", key: KEY, effect: "failBefore", count: 1 });
						servers.s1.server.leave(before.player);
						world.wait(0.7);
						const again = servers.s1.arrive();
						must(
							again.profile === before.profile && again.profile.data.coins === 6,
							"not the same profile",
						);
						return again.seconds;
					}),
				)) {
					below(result, ONE_WRITE[profile] + 0.1, "same server, save failed");
				}
			});

			it("another server, after a failed final save: the holder releases at once on request", () => {
				for (const result of seeds(10, (seed) =>
					measured(profile, seed, (servers, world) => {
						const { s1, s2 } = servers;
						const before = servers.settle(s1, 5, 1);
						const down = s1.fault({ effect: "failBefore" });
						s1.server.leave(before.player);
						world.wait(3.6);
						down.remove();
						const taker = s2.arrive();
						must(taker.profile?.data.coins === 6, "not the last data");
						return taker.seconds;
					}),
				)) {
					below(result, profile === "fast" ? 1.5 : 7, "other server, save failed");
				}
			});

			it("a running holder whose saves and log fail keeps its expired lock, and the join fails", () => {
				withServers({ profile }, (servers: Servers, world) => {
					const { s1, s2 } = servers;
					servers.settle(s1, 5, 1);
					s1.fault({ effect: "failBefore" });
					withoutTails(s1);
					world.wait(260);
					const before = s1.record(KEY) as StoredRecord;
					const taker = s2.arrive();
					must(taker.cause?.type === "profile_locked", "the join worked");
					must(taker.seconds >= 15 && taker.seconds <= 15.8, `failed after ${taker.seconds} s`);
					must(s1.lock()!.Token === before.Lock!.Token && s1.coins(KEY) === 5, "the record has changed");
					expect(s2.server.kicks.size()).to.equal(1);
				});
			});

			it("a holder without handoff keeps its lock until that expires", () => {
				withServers({ profile, firstDriver: { handoff: false } }, (servers: Servers, world) => {
					const { s1, s2 } = servers;
					const { profile: held } = servers.settle(s1, 5, 1);
					must(s1.lock()!.Presence === undefined, "the lock speaks of presence");
					const first = s2.arrive();
					must(first.cause?.type === "profile_locked" && held.active, "the join worked");
					must(first.seconds >= 15 && first.seconds <= 15.8, `failed after ${first.seconds} s`);
					s2.server.leave(first.player);
					const stored = s1.save(held);
					must(stored.success, "the holder cannot save");
					const saved = world.now();
					s1.server.crash();
					let arrival = s2.arrive();
					while (arrival.profile === undefined && world.now() - saved < 400) {
						must(s1.holds(), "the lock is gone");
						s2.server.leave(arrival.player);
						arrival = s2.arrive();
					}
					const age = world.now() - saved;
					must(age >= 240 && age <= 262, `taken ${age} s after the last save`);
					must(arrival.profile?.data.coins === 6, "not the last save");
					expectText(s2.server.warnings.join(), "took the lock of", KEY, s1.server.jobId);
				});
			});
		});
	}

	describe("joining while still connected to another server", () => {
		it("fast: loads the latest data within 1.5 s [long]", () => {
			const figures = sorted(seeds(30, (seed) => staleConnection("fast", seed)));
			below(figures[figures.size() - 1], 1.5, "stale connection");
		});

		it("live: under 6 s at the 99th percentile of 200 seeds, never over 7 s [long]", () => {
			const figures = sorted(seeds(SEEDS, (seed) => staleConnection("live", seed)));
			below(figures[math.floor(SEEDS * 0.99) - 1], 6, "stale connection, 99th percentile");
			below(figures[SEEDS - 1], 7, "stale connection, worst");
		});
	});

	describe("joining after another server crashed", () => {
		it("fast: the lock is taken 10 to 16 s after the last heartbeat [long]", () => {
			for (const { sinceBeat } of seeds(30, (seed) => crash("fast", seed))) {
				must(sinceBeat >= 10, `taken ${sinceBeat} s after the last beat`);
				below(sinceBeat, 16, "crash");
			}
		});

		it("live: after a crash right after a heartbeat, polling does not miss its expiry [long]", () => {
			const waits = sorted(
				seeds(100, (seed) =>
					measured("live", seed, (servers) => {
						const { s1, s2 } = servers;
						servers.settle(s1, 5);
						awaitBeat(s1.server);
						s1.server.crash();
						const taker = s2.arrive();
						must(taker.profile?.data.coins === 5, `seed ${seed}: ${taker.cause}`);
						return taker.seconds;
					}),
				),
			);
			// Until a beat is seen: a call of the store and one of MemoryStore. Then its life, the silence, and a call
			// of each.
			below(waits[99], 0.75 + 10.1 + 3.5 + 0.3 + 0.75 + 0.5, "crash right after a beat");
			below(waits[49], 15.1, "crash right after a beat, median");
		});

		it("live: under 18 s over 200 seeds, and never before the heartbeat expires [long]", () => {
			for (const { sinceBeat, waited } of seeds(SEEDS, (seed) => crash("live", seed))) {
				must(sinceBeat >= 10, `taken ${sinceBeat} s after the last beat`);
				below(sinceBeat, 18, "crash");
				below(waited, 18, "crash");
			}
		});
	});
};
