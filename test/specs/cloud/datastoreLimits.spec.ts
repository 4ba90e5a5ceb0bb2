import { Store } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText, thrownBy } from "../assertions";
import { onServer } from "./helpers";

/**
 * Starts `count` writes to as many keys at once; what failed, and how many were answered, is counted as time goes by.
 */
function flood(server: Server, count: number, prefix = "k"): { answered: number; failures: Array<string> } {
	const store: Store = server.platform.dataStores.GetDataStore("Coins");
	const seen = { answered: 0, failures: new Array<string>() };
	for (let index = 0; index < count; index++) {
		server.spawn(() => {
			const [success, cause] = pcall(() => store.UpdateAsync(`${prefix}${index}`, () => $tuple(index)));
			if (success) seen.answered += 1;
			else seen.failures.push(tostring(cause));
		});
	}
	return seen;
}

export = () => {
	describe("a server's DataStore request budget", () => {
		it("can be configured to hold only one minute's requests, with a given initial burst", () => {
			withServer({ switches: { startupBurst: 100, budgetPilesUp: false } }, (server, world) => {
				const left = (): number => server.dataStores.GetRequestBudgetForRequestType({ Name: "StandardWrite" });
				expect(left()).to.equal(160);
				const seen = flood(server, 160);
				world.wait(0.5);
				expect(seen.answered).to.equal(160);
				expect(server.warnings.size()).to.equal(0);
				world.wait(29.5);
				// A join raises the rate from then on, not for the time before.
				server.join(1);
				expect(left()).to.equal(30);
				world.wait(6);
				expect(left()).to.equal(40);
				world.wait(600);
				expect(left()).to.equal(100);
			});
		});

		it("once empty, queues 30 requests with Roblox's warning, and fails the rest as throttled", () => {
			for (const form of ["old", "new"] as const) {
				withServer({ switches: { startupBurst: 0, errorTexts: form } }, (server, world) => {
					const seen = flood(server, 100);
					world.wait(0.5);
					expect(seen.answered).to.equal(60);
					expect(seen.failures.size()).to.equal(10);
					expectText(
						seen.failures[0],
						form === "old"
							? "304: UpdateAsync request dropped. Request was throttled but queue was full."
							: "StandardWriteGameServerThrottled",
					);
					expect(server.warnings.size()).to.equal(30);
					expect(server.warnings[0]).to.equal(
						"DataStore request was added to queue. If request queue fills, further requests will be dropped. Try sending fewer requests.Key = k60",
					);
					world.wait(10);
					expect(seen.answered).to.equal(70);
					world.wait(25);
					expect(seen.answered).to.equal(90);
				});
			}
		});

		it("refills continuously or once a second, depending on an emulator setting", () => {
			for (const ticks of [false, true]) {
				const switches = { startupBurst: 0, budgetPilesUp: false, budgetTicks: ticks, otherPlayers: 10 };
				withServer({ switches }, (server, world) => {
					for (let userId = 1; userId <= 3; userId++) server.join(userId);
					const left = (): number => server.dataStores.GetRequestBudgetForRequestType("StandardRead");
					world.wait(60);
					flood(server, 180);
					world.wait(0.5);
					expect(left()).to.equal(ticks ? 0 : 1);
					world.wait(0.6);
					expect(left()).to.equal(3);
				});
			}
		});

		it("is also reported for the older request types, and UpdateAsync needs both a read and a write", () => {
			withServer({ switches: { startupBurst: 0 } }, (server) => {
				const left = (name: string): number => server.dataStores.GetRequestBudgetForRequestType({ Name: name });
				server.run(() => server.dataStores.GetDataStore("Limits").GetAsync("a"));
				expect(left("GetAsync")).to.equal(59);
				expect(left("SetIncrementAsync")).to.equal(60);
				expect(left("UpdateAsync")).to.equal(59);
			});
		});

		it("is 60 plus 10 for each player under Roblox's former rules, without a limit for the experience", () => {
			simulate({ switches: { startupBurst: 0, budgetPilesUp: false, budgetRules: "former" } }, (world) => {
				const servers = new Array<Server>();
				for (let index = 0; index < 6; index++) servers.push(world.startServer());
				servers[0].join(1);
				world.wait(60);
				expect(servers[0].dataStores.GetRequestBudgetForRequestType("StandardWrite")).to.equal(70);
				const seen = servers.map((server) => flood(server, 60, server.name));
				world.wait(0.5);
				expect(seen.reduce((sum, { answered }) => sum + answered, 0)).to.equal(360);
			});
		});

		it("counts an update as a read and a write, a cancelled one as a read only, a remove as a remove", () => {
			onServer({}, (store, server) => {
				const { dataStores } = server;
				const left = (): string =>
					["StandardRead", "StandardWrite", "StandardRemove"]
						.map((kind) => dataStores.GetRequestBudgetForRequestType(kind))
						.join(" ");
				store.UpdateAsync("k", () => $tuple(1));
				expect(left()).to.equal("119 119 120");
				store.UpdateAsync("other", () => $tuple(undefined));
				expect(left()).to.equal("118 119 120");
				store.RemoveAsync("k");
				expect(left()).to.equal("118 119 119");
			});
		});

		it("lists have a small budget of their own and no queue", () => {
			onServer({ switches: { startupBurst: 0 } }, (store) => {
				for (let call = 0; call < 5; call++) store.ListVersionsAsync("k");
				thrownBy(() => store.ListVersionsAsync("k"), "StandardListGameServerThrottled");
			});
		});

		it("drops a queued request when its server ends", () => {
			withServer({ switches: { startupBurst: 0 } }, (server, world) => {
				flood(server, 70);
				world.wait(0.5);
				server.crash();
				world.wait(60);
				expect(world.store("Coins").keys().size()).to.equal(60);
			});
		});

		it("can be turned off in the emulator, together with all other limits", () => {
			withServer({ switches: { limits: false } }, (server, world) => {
				const seen = flood(server, 1000);
				world.wait(1);
				expect(seen.answered).to.equal(1000);
			});
		});
	});

	describe("the experience's budget", () => {
		it("is shared by all servers: 300 writes a minute and 20 for each player; over it calls fail without a warning", () => {
			for (const form of ["old", "new"] as const) {
				simulate({ switches: { startupBurst: 1000, errorTexts: form } }, (world) => {
					const first = world.startServer();
					const second = world.startServer();
					const one = flood(first, 200, "a");
					const two = flood(second, 200, "b");
					world.wait(0.5);
					expect(one.answered + two.answered).to.equal(300);
					const failures = [...one.failures, ...two.failures];
					expect(failures.size()).to.equal(100);
					expectText(failures[0], form === "old" ? "HTTP 429" : "ExperienceThrottled");
					expect(first.warnings.size() + second.warnings.size()).to.equal(0);
				});
			}
		});
	});

	describe("the experience's write budget", () => {
		it("keeps what it gained from online players after their server crashes", () => {
			simulate({ switches: { startupBurst: 1000 } }, (world) => {
				const full = world.startServer();
				for (let userId = 1; userId <= 5; userId++) full.join(userId);
				world.wait(60);
				flood(world.startServer(), 400);
				world.wait(30);
				full.crash();
				const left = world.dataStores.budget.left("StandardWrite");
				expect(left > 190 && left <= 200).to.equal(true);
			});
		});

		it("runs out before the read budget if players are online, at 300 plus 20 for each", () => {
			simulate({ switches: { otherPlayers: 5, startupBurst: 1000 } }, (world) => {
				const seen = flood(world.startServer(), 450);
				world.wait(0.5);
				expect(seen.answered).to.equal(400);
				expect(seen.failures.size()).to.equal(50);
				expectText(seen.failures[0], "StandardWriteExperienceThrottled");
				expect(world.store("Coins").keys().size()).to.equal(400);
			});
		});
	});

	describe("the throughput of a key", () => {
		const megabyte = string.rep("x", 1024 * 1024 - 2);

		it("is 4 MB of writes in 60 seconds for all servers together, and more fails with KeyThrottled [long]", () => {
			for (const form of ["old", "new"] as const) {
				onServer({ switches: { errorTexts: form } }, (store, server, world) => {
					for (let write = 0; write < 4; write++) store.UpdateAsync("k", () => $tuple(megabyte));
					thrownBy(
						() => store.UpdateAsync("k", () => $tuple(1)),
						form === "old" ? "exceeds the allowed maximum for the key" : "KeyThrottled",
					);
					store.UpdateAsync("other", () => $tuple(megabyte));
					server.platform.task.wait(61);
					store.UpdateAsync("k", () => $tuple(1));
					expect(world.store("Coins").get("k")).to.equal(1);
				});
			}
		});

		it("can be configured to delay a write over the limit instead of failing it", () => {
			onServer({ switches: { keyThroughput: "wait" } }, (store, _server, world) => {
				for (let write = 0; write < 4; write++) store.UpdateAsync("k", () => $tuple(megabyte));
				store.UpdateAsync("k", () => $tuple(1));
				expect(world.now() > 59 && world.now() < 62).to.equal(true);
				expect(world.store("Coins").get("k")).to.equal(1);
			});
		});

		it("is 25 MB of reads in 60 seconds, over all servers", () => {
			simulate({}, (world) => {
				world.store("Coins").set("k", string.rep("x", 4 * 1024 * 1024 - 2));
				const servers: Array<Server> = [world.startServer(), world.startServer()];
				const read = (server: Server): void =>
					server.run(() => {
						server.platform.dataStores.GetDataStore("Coins").GetAsync("k", server.platform.uncachedRead);
					});
				for (let round = 0; round < 6; round++) read(servers[round % 2]);
				thrownBy(() => read(servers[0]), "KeyThrottled");
			});
		});
	});
};
