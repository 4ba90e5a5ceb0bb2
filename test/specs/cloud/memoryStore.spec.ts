import { HashMap } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText, holds } from "../assertions";
import { problemOf } from "./helpers";

function mapOf(server: Server, name = "map"): HashMap {
	return server.platform.memoryStores.GetHashMap(name);
}

function read(server: Server, key: string, name?: string): unknown {
	return server.run(() => mapOf(server, name).GetAsync(key));
}

function write(server: Server, key: string, value: unknown, seconds = 60): boolean {
	return server.run(() => mapOf(server).SetAsync(key, value, seconds));
}

/** The error of a call of the map, or undefined. */
function mapProblem(server: Server, call: (map: HashMap) => unknown): string | undefined {
	return problemOf(server, () => call(mapOf(server)));
}

// MemoryStoreService's hash maps as the emulated cloud shows them.
export = () => {
	describe("a MemoryStore hash map", () => {
		it("is shared by all servers, and stores copies of values", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				const value = { list: [1] };
				write(one, "k", value);
				const seen = read(two, "k") as typeof value;
				expect(seen.list[0]).to.equal(1);
				expect(seen).never.to.equal(value);
				expect(read(two, "other")).to.equal(undefined);
				expect(read(two, "k", "another map")).to.equal(undefined);
			});
		});

		it("returns from SetAsync whether it overwrote a value", () => {
			withServer({}, (server, world) => {
				expect(write(server, "k", 1, 10)).to.equal(false);
				expect(write(server, "k", 2, 10)).to.equal(true);
				world.wait(11);
				expect(write(server, "k", 3, 10)).to.equal(false);
			});
		});

		it("can be configured to return true from every SetAsync", () => {
			withServer({ switches: { memorySetTellsCreation: false } }, (server) => {
				expect(write(server, "k", 1)).to.equal(true);
			});
		});

		it("expires a key counting from its last write, and not from reads", () => {
			withServer({}, (server, world) => {
				write(server, "k", 1, 10);
				world.wait(7);
				expect(read(server, "k")).to.equal(1);
				write(server, "k", 2, 10);
				world.wait(9);
				expect(read(server, "k")).to.equal(2);
				world.wait(1);
				expect(read(server, "k")).to.equal(undefined);
			});
		});

		it("rounds an expiration down to whole seconds, depending on an emulator setting", () => {
			for (const memoryWholeSeconds of [true, false]) {
				withServer({ switches: { memoryWholeSeconds } }, (server, world) => {
					write(server, "k", 1, 1.9);
					world.wait(1.3);
					expect(read(server, "k")).to.equal(memoryWholeSeconds ? undefined : 1);
				});
			}
		});

		it("expires a key at once if its expiration is 0", () => {
			withServer({}, (server) => {
				write(server, "k", 1, 0);
				expect(read(server, "k")).to.equal(undefined);
			});
		});

		it("removes a key, and accepts the removal of a missing one", () => {
			withServer({}, (server) => {
				write(server, "k", 1);
				server.run(() => {
					mapOf(server).RemoveAsync("k");
					mapOf(server).RemoveAsync("k");
				});
				expect(read(server, "k")).to.equal(undefined);
			});
		});
	});

	describe("UpdateAsync of a hash map", () => {
		it("stores and returns the transform's result", () => {
			withServer({}, (server) => {
				const add = (value: unknown) => ((value as number | undefined) ?? 0) + 1;
				expect(server.run(() => mapOf(server).UpdateAsync("k", add, 60))).to.equal(1);
				expect(server.run(() => mapOf(server).UpdateAsync("k", add, 60))).to.equal(2);
				expect(read(server, "k")).to.equal(2);
			});
		});

		it("leaves all as it is and returns nil when the transform returns nil", () => {
			const world = withServer({}, (server) => {
				write(server, "k", 1);
				expect(server.run(() => mapOf(server).UpdateAsync("k", () => undefined, 60))).to.equal(undefined);
				expect(read(server, "k")).to.equal(1);
			});
			expect(world.trace.count({ op: "UpdateAsync", outcome: "cancelled", wrote: false })).to.equal(1);
		});

		it("runs the transform again after a conflict, and gives up at its limit", () => {
			const runsWith = (times: number) => {
				let runs = 0;
				let problem: string | undefined;
				withServer({ switches: { memoryUpdateAttempts: 3 } }, (server, world) => {
					world.faults.add({ service: "MemoryStore", op: "UpdateAsync", effect: "conflict", times });
					problem = mapProblem(server, (map) => map.UpdateAsync("k", () => (runs += 1), 60));
					expect(read(server, "k")).to.equal(problem === undefined ? runs : undefined);
				});
				return [runs, problem] as const;
			};
			const [few] = runsWith(2);
			expect(few).to.equal(3);
			const [many, problem] = runsWith(3);
			expect(many).to.equal(3);
			expectText(problem, "UpdateConflict");
		});

		it("rethrows the transform's error or cancels, depending on an emulator setting", () => {
			for (const memoryTransformErrorRaises of [true, false]) {
				withServer({ switches: { memoryTransformErrorRaises } }, (server) => {
					write(server, "k", 1);
					const problem = mapProblem(server, (map) => map.UpdateAsync("k", () => error("broken"), 60));
					expect(holds(problem, "TransformCallbackFailed")).to.equal(memoryTransformErrorRaises);
					expect(read(server, "k")).to.equal(1);
				});
			}
		});

		it("rejects a transform that yields", () => {
			withServer({}, (server) => {
				const problem = mapProblem(server, (map) =>
					map.UpdateAsync("k", () => server.platform.task.wait(1), 60),
				);
				expectText(problem, "TransformCallbackFailed");
				expect(read(server, "k")).to.equal(undefined);
			});
		});

		it("can be configured to fail right after a write with an expiration of one second", () => {
			for (const memoryShortLivedUpdateFails of [true, false]) {
				withServer({ switches: { memoryShortLivedUpdateFails } }, (server, world) => {
					write(server, "k", 1, 1);
					const update = (map: HashMap) => map.UpdateAsync("k", () => 2, 60);
					expect(holds(mapProblem(server, update), "InternalError")).to.equal(memoryShortLivedUpdateFails);
					world.wait(2);
					expect(mapProblem(server, update)).to.equal(undefined);
				});
			}
		});
	});

	describe("MemoryStore's limits", () => {
		it("reject expirations below 0 or over 45 days, long keys, large values and values without a JSON form", () => {
			withServer({}, (server) => {
				expectText(
					mapProblem(server, (map) => map.SetAsync("k", 1, -1)),
					"InvalidExpirationTime",
				);
				expectText(
					mapProblem(server, (map) => map.SetAsync("k", 1, 3888001)),
					"InvalidExpirationTime",
				);
				expect(mapProblem(server, (map) => map.SetAsync("k", 1, 3888000))).to.equal(undefined);
				expect(mapProblem(server, (map) => map.GetAsync(string.rep("k", 128)))).to.equal(undefined);
				expectText(
					mapProblem(server, (map) => map.GetAsync(string.rep("k", 129))),
					"InvalidRequest",
				);
				const large = string.rep("v", 32767);
				expectText(
					mapProblem(server, (map) => map.SetAsync("k", large, 60)),
					"ItemValueSizeTooLarge",
				);
				expect(mapProblem(server, (map) => map.SetAsync("k", string.rep("v", 32766), 60))).to.equal(undefined);
				expectText(
					mapProblem(server, (map) => map.SetAsync("k", undefined, 60)),
					"InvalidRequest",
				);
			});
		});

		// Roblox charges two request units for a MemoryStore update.
		it("allow 1,000 units a minute plus 120 for each player, at one unit per call and two per update", () => {
			const callsUntilThrottled = (call: (map: HashMap) => unknown) => {
				let accepted = 0;
				withServer({}, (server, world) => {
					server.join(1);
					server.run(() => {
						const { task: tasks } = server.platform;
						for (let i = 0; i < 1200; i++) {
							tasks.spawn(() => {
								if (pcall(() => call(mapOf(server)))[0]) accepted += 1;
							});
						}
						tasks.wait(1);
					});
					expectText(mapProblem(server, call), "RequestThrottled");
					world.wait(60);
					expect(mapProblem(server, call)).to.equal(undefined);
				});
				return accepted;
			};
			expect(callsUntilThrottled((map) => map.GetAsync("k"))).to.equal(1120);
			expect(callsUntilThrottled((map) => map.UpdateAsync("k", () => 1, 60))).to.equal(560);
		});

		it("reject writes beyond 64 KB plus 1.2 KB for each player, until space is free", () => {
			withServer({}, (server, world) => {
				const value = string.rep("v", 30000);
				write(server, "a", value, 20);
				write(server, "b", value, 3600);
				expectText(
					mapProblem(server, (map) => map.SetAsync("c", value, 60)),
					"TotalMemoryOverLimit",
				);
				expect(mapProblem(server, (map) => map.SetAsync("b", value, 3600))).to.equal(undefined);
				world.wait(20);
				expect(mapProblem(server, (map) => map.SetAsync("c", value, 60))).to.equal(undefined);
			});
		});
	});

	describe("injected MemoryStore faults", () => {
		it("can remove an entry before it expires", () => {
			withServer({}, (server, world) => {
				write(server, "k", 1);
				write(server, "l", 2);
				world.services.memory.memory.remove("map", "k");
				expect(read(server, "k")).to.equal(undefined);
				expect(read(server, "l")).to.equal(2);
			});
		});

		it("can delete all entries", () => {
			withServer({}, (server, world) => {
				write(server, "k", 1);
				world.services.memory.memory.flush();
				expect(read(server, "k")).to.equal(undefined);
				expect(write(server, "k", 1)).to.equal(false);
			});
		});

		it("can disconnect one server without affecting the others", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				one.partition("MemoryStore");
				expectText(
					mapProblem(one, (map) => map.SetAsync("k", 1, 60)),
					"InternalError",
				);
				expect(mapProblem(two, (map) => map.SetAsync("k", 2, 60))).to.equal(undefined);
				one.heal("MemoryStore");
				expect(read(one, "k")).to.equal(2);
			});
		});

		it("can fail the calls of all servers for a while", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				write(one, "k", 1);
				const outage = world.faults.add({ service: "MemoryStore", effect: "failBefore" });
				for (const server of [one, two]) {
					expectText(
						mapProblem(server, (map) => map.GetAsync("k")),
						"InternalError",
					);
				}
				outage.remove();
				expect(read(two, "k")).to.equal(1);
			});
		});

		it("can apply a write although its call throws, and can select the Nth write", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", durableOnly: true, nth: 2, count: 1, effect: "loseAnswer" });
				write(server, "k", 1);
				expect(read(server, "k")).to.equal(1);
				expectText(
					mapProblem(server, (map) => map.SetAsync("k", 2, 60)),
					"InternalError",
				);
				expect(read(server, "k")).to.equal(2);
				expect(write(server, "k", 3)).to.equal(true);
			});
		});

		it("can make a read return a stale value, as an emulator setting also can", () => {
			withServer({}, (server, world) => {
				write(server, "k", 1);
				world.wait(10);
				write(server, "k", 2);
				world.faults.add({ service: "MemoryStore", op: "GetAsync", effect: "stale", seconds: 5, count: 1 });
				expect(read(server, "k")).to.equal(1);
				expect(read(server, "k")).to.equal(2);
			});
			withServer({ switches: { memoryStaleSeconds: 1 } }, (server, world) => {
				write(server, "k", 1);
				expect(read(server, "k")).to.equal(undefined);
				world.wait(1);
				expect(read(server, "k")).to.equal(1);
			});
		});

		it("can make a call hang", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", effect: "hang" });
				let answered = false;
				server.spawn(() => {
					pcall(() => mapOf(server).GetAsync("k"));
					answered = true;
				});
				world.wait(3600);
				expect(answered).to.equal(false);
			});
		});

		it("do not let a crashed server's update in flight overwrite later writes", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				world.faults.add({
					service: "MemoryStore",
					op: "UpdateAsync",
					server: one,
					effect: "landLate",
					seconds: 5,
				});
				mapProblem(one, (map) => map.UpdateAsync("k", () => "old", 60));
				one.crash();
				write(two, "k", "new");
				world.wait(10);
				expect(read(two, "k")).to.equal("new");
			});
		});
	});

	describe("MemoryStore in Studio", () => {
		it("keeps its data separate from that of live servers", () => {
			simulate({}, (world) => {
				const live = world.startServer();
				const studio = world.startServer({ isStudio: true });
				write(live, "k", "live");
				expect(read(studio, "k")).to.equal(undefined);
				write(studio, "k", "studio");
				expect(read(live, "k")).to.equal("live");
			});
		});

		it("fails in an unpublished place", () => {
			simulate({}, (world) => {
				const studio = world.startServer({ isStudio: true, published: false });
				expectText(
					mapProblem(studio, (map) => map.GetAsync("k")),
					"UnpublishedPlace",
				);
			});
		});
	});
};
