import { PRESENCE_MAP } from "../../../src/handoff/presence";
import { TAILS_NAME } from "../../../src/wal/generation";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { Game, KEY, play, SETTLE_SECONDS } from "../game";
import { Post } from "../message/post";
import { awaitBeat, withServers } from "./servers";

const ORDERS: ReadonlyArray<ShutdownOrder> = ["removingFirst", "closeFirst", "closeOnly", "interleaved"];

function removals(world: World, host: Game) {
	return world.trace.select({ store: PRESENCE_MAP, op: "RemoveAsync", server: host.server.name });
}

function isThere(world: World, host: Game): boolean {
	return world.services.memory.memory.inspect(PRESENCE_MAP, host.server.jobId) !== undefined;
}

// Rule 3.4.
export = () => {
	describe("a shutdown that has saved everything", () => {
		it("always removes the heartbeat once, after all requests except the log's removal", () => {
			for (const order of ORDERS) {
				play((lobby, world) => {
					const second = lobby.another("Second").attach();
					for (let user = 1; user <= 3; user += 1) {
						const { profile } = lobby.join(user);
						lobby.set(profile, user);
					}
					second.load("manual");
					world.wait(5);
					lobby.server.shutdown({ order });
					const removed = removals(world, lobby);
					expect(removed.size()).to.equal(1);
					expect(removed[0].key).to.equal(lobby.server.jobId);
					for (const call of world.trace.select({ server: lobby.server.name })) {
						if (
							call === removed[0] ||
							([TAILS_NAME, ROSTER_NAME].includes(call.store!) && call.op === "RemoveAsync")
						)
							continue;
						expect(call.at <= removed[0].at).to.equal(true);
						expect(call.outcome === "pending" || call.answeredAt! <= removed[0].at).to.equal(true);
					}
					world.wait(1);
					expect(isThere(world, lobby)).to.equal(false);
				});
			}
		});

		it("waits for a heartbeat in flight, which could otherwise recreate the key", () => {
			play((lobby, world) => {
				awaitBeat(lobby.server);
				const slow = world.faults.add({
					service: "MemoryStore",
					op: "SetAsync",
					effect: "delay",
					seconds: 0.9,
					count: 1,
				});
				world.waitUntil(() => slow.hits === 1, 5);
				lobby.server.shutdown();
				world.wait(3);
				expect(removals(world, lobby).size()).to.equal(1);
				expect(isThere(world, lobby)).to.equal(false);
			});
		});

		it("removes the heartbeat and the DataStore log even if a release request arrives during a send", () => {
			withServers({}, (servers, world) => {
				const [s1, { s2 }] = [new Post(world), servers];
				world.wait(SETTLE_SECONDS);
				s1.fault({ key: "Player_8", effect: "delay", seconds: 3, count: 1 });
				s1.fault({ key: KEY, effect: "delay", seconds: 3 });
				s1.start(() => s1.grant.send(8, 1));
				s2.server.task.delay(2, () => servers.request(s2, s1, "an old token"));
				const spill = () => world.store(TAILS_NAME).get(s1.server.jobId);
				expect(spill()).to.be.ok();
				s1.server.shutdown();
				expect(s1.updates({ key: KEY }).size()).to.equal(1);
				expect(`${isThere(world, s1)} ${spill() !== undefined}`).to.equal("false false");
			});
		});

		it("lets the next server load at once", () => {
			play((lobby, world) => {
				const other = new Game(world).attach();
				lobby.join(7);
				world.wait(SETTLE_SECONDS);
				lobby.server.shutdown();
				const since = world.now();
				other.join(7);
				expect(world.now() - since < 0.2).to.equal(true);
			});
		});
	});

	describe("the heartbeat is left to expire", () => {
		it("if any driver's save got no response", () => {
			for (const effect of ["hang", "failBefore", "loseAnswer"] as const) {
				play((lobby, world) => {
					const second = lobby.another("Second").attach();
					lobby.join(7);
					second.load("manual");
					second.fault({ effect });
					lobby.server.shutdown();
					expect(removals(world, lobby).size()).to.equal(0);
					expect(isThere(world, lobby)).to.equal(true);
					world.wait(10.5);
					expect(isThere(world, lobby)).to.equal(false);
				});
			}
		});

		it("if a lock is not known to be released", () => {
			play((lobby, world) => {
				// The acquire lands, and neither its answer nor that of any give-back ever comes.
				lobby.fault({ key: KEY, effect: "loseAnswer", count: 1 });
				lobby.fault({ key: KEY, effect: "failBefore", nth: 2 });
				const player = lobby.server.join(7);
				world.wait(0.3);
				lobby.server.leave(player);
				world.wait(5);
				expect(lobby.lock(KEY)).to.be.ok();
				lobby.server.shutdown();
				expect(removals(world, lobby).size()).to.equal(0);
				expect(isThere(world, lobby)).to.equal(true);
			});
		});

		it("if its last write got no response, and so could recreate it", () => {
			play((lobby, world) => {
				awaitBeat(lobby.server);
				const fault = world.faults.add({ service: "MemoryStore", op: "SetAsync", effect: "loseAnswer" });
				world.waitUntil(() => fault.hits === 2, 5);
				lobby.server.shutdown();
				expect(removals(world, lobby).size()).to.equal(0);
			});
		});

		it("if a load has no response when the server shuts down", () => {
			play((lobby, world) => {
				lobby.fault({ key: KEY, effect: "hang" });
				lobby.server.join(7);
				world.wait(2);
				lobby.server.shutdown();
				expect(removals(world, lobby).size()).to.equal(0);
			});
		});

		it("if the server crashes", () => {
			play((lobby, world) => {
				awaitBeat(lobby.server);
				lobby.server.crash();
				world.wait(9.8);
				expect(isThere(world, lobby)).to.equal(true);
				world.wait(0.3);
				expect(isThere(world, lobby)).to.equal(false);
				expect(removals(world, lobby).size()).to.equal(0);
			});
		});

		it("if MemoryStore hangs, and the shutdown still releases its locks within 6 s", () => {
			play((lobby, world) => {
				lobby.join(7);
				world.faults.add({ service: "MemoryStore", effect: "hang" });
				world.wait(1);
				const since = world.now();
				lobby.server.shutdown();
				expect(world.now() - since < 6).to.equal(true);
				expect(lobby.lock(KEY)).to.equal(undefined);
			});
		});
	});

	it("closing one driver does not stop the server's heartbeat", () => {
		play((lobby, world) => {
			const second = lobby.another("Second").attach();
			lobby.join(7);
			second.run(() => second.driver.close()).unwrap();
			lobby.run(() => lobby.driver.close()).unwrap();
			const since = world.now();
			world.wait(30);
			expect(removals(world, lobby).size()).to.equal(0);
			expect(world.trace.count({ store: PRESENCE_MAP, op: "SetAsync", since })).to.equal(10);
			lobby.server.shutdown();
			expect(removals(world, lobby).size()).to.equal(1);
		});
	});
};
