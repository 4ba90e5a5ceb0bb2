import { Server, ShutdownOrder } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, thrownBy } from "../assertions";

/** A server with three players that notes when players are removed and when its close callback runs. */
function watched(world: World): { server: Server; seen: Array<string> } {
	const server = world.startServer();
	const seen = new Array<string>();
	server.platform.players.PlayerRemoving.Connect((player) => seen.push(`removing ${player.UserId}`));
	server.platform.bindToClose(() => {
		seen.push("close");
		server.platform.task.wait(2);
		seen.push("closed");
	});
	for (let userId = 1; userId <= 3; userId++) server.join(userId);
	return { server, seen };
}

export = () => {
	describe("a server's JobId", () => {
		it("is a unique GUID, or empty in Studio", () => {
			simulate({}, (world) => {
				const first = world.startServer();
				const second = world.startServer();
				const studio = world.startServer({ isStudio: true });
				const named = world.startServer({ jobId: "job", name: "Named" });
				expect(first.platform.jobId.size()).to.equal(36);
				expect(first.platform.jobId === second.platform.jobId).to.equal(false);
				expect(studio.platform.jobId).to.equal("");
				expect(studio.platform.isStudio).to.equal(true);
				expect(named.platform.jobId).to.equal("job");
				expect(named.name).to.equal("Named");
			});
		});
	});

	describe("a shutdown", () => {
		const expected: ReadonlyArray<[order: ShutdownOrder, text: string]> = [
			["removingFirst", "removing 1, removing 2, removing 3, close, closed"],
			["closeFirst", "close, removing 1, removing 2, removing 3, closed"],
			["closeOnly", "close, closed"],
			["interleaved", "removing 1, removing 2, close, removing 3, closed"],
		];
		for (const [order, text] of expected) {
			it(`in the order ${order} fires: ${text}`, () => {
				simulate({}, (world) => {
					const { server, seen } = watched(world);
					server.shutdown({ order });
					expect(seen.join(", ")).to.equal(text);
					expect(server.alive).to.equal(false);
				});
			});
		}

		it("runs the BindToClose callbacks in parallel, and waits for the slowest", () => {
			withServer({}, (server, world) => {
				for (const seconds of [3, 8, 5]) server.platform.bindToClose(() => server.platform.task.wait(seconds));
				server.shutdown();
				expect(world.now() >= 8 && world.now() < 8.1).to.equal(true);
			});
		});

		it("waits at most 30 seconds, then stops the server even if a callback is still running", () => {
			withServer({}, (server, world) => {
				let went = false;
				server.platform.bindToClose(() => {
					server.platform.task.wait(31);
					went = true;
				});
				server.shutdown();
				expect(world.now()).to.be.near(30, 0.01);
				world.wait(10);
				expect(went).to.equal(false);
			});
		});

		it("gives an empty server the reason ServerEmpty, except in Studio", () => {
			simulate({}, (world) => {
				const reasons = [false, true].map((isStudio) => {
					const server = world.startServer({ isStudio });
					let given = "";
					server.run(() => server.platform.bindToClose((reason?: unknown) => (given = tostring(reason))));
					server.shutdown();
					return given;
				});
				expect(reasons.join()).to.equal("ServerEmpty, DeveloperShutdown");
			});
		});

		it("continues if a BindToClose callback throws, and records the error", () => {
			simulate({}, (world) => {
				world.expectThreadErrors.push("closing broke");
				const server = world.startServer();
				let saved = false;
				server.platform.bindToClose(() => error("closing broke"));
				server.platform.bindToClose(() => {
					server.platform.task.wait(1);
					saved = true;
				});
				server.shutdown();
				expect(saved).to.equal(true);
				expect(world.threadErrors.size()).to.equal(1);
			});
		});

		it("accepts no new BindToClose callback once it has begun", () => {
			simulate({}, (world) => {
				const server = world.startServer();
				let why: string | undefined;
				server.platform.bindToClose(() => {
					why = thrownBy(() => server.platform.bindToClose(() => {}));
				});
				server.shutdown();
				expectText(why, "closing already");
			});
		});

		it("without callbacks ends the server at once, cutting off PlayerRemoving handlers that wait", () => {
			withServer({}, (server, world) => {
				let saved = false;
				server.platform.players.PlayerRemoving.Connect(() => {
					server.platform.task.wait(1);
					saved = true;
				});
				server.join(1);
				server.shutdown();
				world.wait(5);
				expect(saved).to.equal(false);
			});
		});

		it("allows DataStore calls until the callbacks have returned, and then fails them with a shutdown error", () => {
			for (const form of ["old", "new"] as const) {
				withServer({ switches: { teardownSeconds: 1, errorTexts: form } }, (server, world) => {
					const store = server.platform.dataStores.GetDataStore("Coins");
					let inside: unknown;
					let late: string | undefined;
					server.platform.bindToClose(() => {
						store.UpdateAsync("k", () => $tuple(1));
						inside = store.GetAsync("k")[0];
					});
					server.spawn(() => {
						server.platform.task.wait(1);
						late = thrownBy(() => store.UpdateAsync("k", () => $tuple(2)));
					});
					world.after(0.8, () => server.spawn(() => {}));
					world.wait(0.5);
					server.shutdown();
					expect(inside).to.equal(1);
					expectText(late, form === "old" ? "401: " : "DataModelNoAccess");
					expect(world.store("Coins").get("k")).to.equal(1);
				});
			}
		});

		it("can be configured to fail late DataStore calls with error 402", () => {
			for (const form of ["old", "new"] as const) {
				simulate(
					{ switches: { teardownSeconds: 1, errorTexts: form, shutdownError: "webService" } },
					(world) => {
						const server = world.startServer();
						const store = server.platform.dataStores.GetDataStore("Coins");
						let late: string | undefined;
						server.spawn(() => {
							server.platform.task.wait(0.5);
							late = thrownBy(() => store.GetAsync("k"));
						});
						server.shutdown();
						expectText(late, form === "old" ? "402: " : "LuaWebSrvsNoAccess");
					},
				);
			}
		});

		it("that is called twice, or on a dead server, does no harm", () => {
			simulate({}, (world) => {
				const { server, seen } = watched(world);
				server.shutdown();
				server.shutdown();
				expect(seen.size()).to.equal(5);
			});
		});

		it("ends at once, without a teardown, if the server crashes in its first step", () => {
			simulate({}, (world) => {
				const { server } = watched(world);
				server.crashAtStep(1);
				server.shutdown({ order: "closeOnly" });
				expect(`${world.now()} ${server.tornDown}`).to.equal("0 false");
			});
		});

		it("still returns if the server crashes during it", () => {
			simulate({}, (world) => {
				const { server } = watched(world);
				world.after(1, () => server.crash());
				server.shutdown();
				expect(world.now()).to.equal(1);
			});
		});
	});

	describe("a crash", () => {
		it("runs no handler and no close callback", () => {
			simulate({}, (world) => {
				const { server, seen } = watched(world);
				server.crash();
				world.wait(60);
				expect(seen.size()).to.equal(0);
			});
		});

		it("lets an update in flight be applied if its transform has run", () => {
			withServer({ switches: { frames: false } }, (server, world) => {
				const store = server.platform.dataStores.GetDataStore("Coins");
				let ran = false;
				server.spawn(() =>
					store.UpdateAsync("k", () => {
						ran = true;
						return $tuple(1);
					}),
				);
				while (!ran) world.wait(0.001);
				server.crash();
				expect(world.store("Coins").get("k")).to.equal(undefined);
				world.wait(1);
				expect(world.store("Coins").get("k")).to.equal(1);
			});
		});

		it("always lets a removal in flight be applied", () => {
			withServer({}, (server, world) => {
				world.store("Coins").set("k", 1);
				server.spawn(() => server.platform.dataStores.GetDataStore("Coins").RemoveAsync("k"));
				server.crash();
				world.wait(1);
				expect(world.store("Coins").get("k")).to.equal(undefined);
			});
		});

		it("drops an update whose transform has not run", () => {
			withServer({}, (server, world) => {
				const store = server.platform.dataStores.GetDataStore("Coins");
				server.spawn(() => store.UpdateAsync("k", () => $tuple(1)));
				server.crash();
				world.wait(1);
				expect(world.store("Coins").get("k")).to.equal(undefined);
			});
		});
	});

	describe("crashAtStep", () => {
		it("crashes at any chosen start or resumption of a thread, after all earlier steps and before all later ones", () => {
			const play = (crashAt: number | undefined): { reached: number; steps: number; stored: number } => {
				let reached = 0;
				let steps = 0;
				const world = simulate({}, (running) => {
					const server = running.startServer();
					if (crashAt !== undefined) server.crashAtStep(crashAt);
					const store = server.platform.dataStores.GetDataStore("Coins");
					server.spawn(() => {
						reached = 1;
						store.UpdateAsync("a", () => $tuple(1));
						reached = 2;
						server.platform.task.wait(1);
						reached = 3;
						store.UpdateAsync("b", () => $tuple(1));
						reached = 4;
						server.platform.task.spawn(() => (reached = 5));
						reached = 6;
					});
					running.wait(10);
					steps = server.steps();
				});
				return { reached, steps, stored: world.store("Coins").keys().size() };
			};
			const whole = play(undefined);
			expect(whole.steps).to.equal(5);
			expect(whole.reached).to.equal(6);
			const seen = new Array<string>();
			for (let step = 1; step <= whole.steps; step++) {
				const { reached, stored } = play(step);
				seen.push(`${reached}/${stored}`);
			}
			expect(seen.join(" ")).to.equal("0/0 1/1 2/1 3/2 4/2");
		});
	});

	describe("a network partition of one server", () => {
		it("fails only that server's calls, until it ends", () => {
			simulate({}, (world) => {
				const first = world.startServer();
				const second = world.startServer();
				first.partition("DataStore");
				thrownBy(
					() => first.run(() => first.platform.dataStores.GetDataStore("Coins").GetAsync("k")),
					"ConnectFail",
				);
				thrownBy(() =>
					first.run(() => first.platform.dataStores.GetDataStore("Coins").UpdateAsync("k", () => $tuple(9))),
				);
				expect(world.store("Coins").get("k")).to.equal(undefined);
				second.run(() => second.platform.dataStores.GetDataStore("Coins").UpdateAsync("k", () => $tuple(1)));
				first.heal();
				expect(first.run(() => first.platform.dataStores.GetDataStore("Coins").GetAsync("k")[0])).to.equal(1);
			});
		});

		it("loses the response of a call in flight, but not its write", () => {
			withServer({}, (server, world) => {
				const store = server.platform.dataStores.GetDataStore("Coins");
				thrownBy(
					() =>
						server.run(() =>
							store.UpdateAsync("k", () => {
								server.partition();
								return $tuple(1);
							}),
						),
					"ConnectFail",
				);
				expect(world.store("Coins").get("k")).to.equal(1);
			});
		});
	});
};
