import { MemoryDriver, MemoryDriverOptions } from "../../../src/handoff/memoryDriver";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText, failureOf, holds, must } from "../assertions";

function driverOf(server: Server, options?: MemoryDriverOptions): MemoryDriver<number | string> {
	return new MemoryDriver(server.platform, "map", options);
}

// MemoryDriver: one hash map, with answers that cannot be mixed up.
export = () => {
	describe("a read", () => {
		it("returns found, empty or failed", () => {
			withServer({}, (server, world) => {
				server.run(() => {
					const driver = driverOf(server, { retries: 0 });
					expect(driver.get("k").status).to.equal("empty");
					driver.set("k", 1).unwrap();
					const found = driver.get("k");
					expect(found.status === "found" && found.value === 1).to.equal(true);
					const fault = world.faults.add({ service: "MemoryStore", effect: "failBefore" });
					const failed = driver.get("k");
					must(failed.status === "failed", `the read is ${failed.status}`);
					expect(failed.error.type).to.equal("roblox");
					expect(failed.error.retryable).to.equal(true);
					expectText(failed.error.message, "InternalError");
					fault.remove();
				});
			});
		});

		it("that hangs returns failed, never empty", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", effect: "hang" });
				const answer = server.run(() => driverOf(server, { retries: 0, timeoutSeconds: 3 }).get("k"));
				expect(answer.status).to.equal("failed");
				expect(world.now()).to.be.near(3, 0.2);
			});
		});

		it("is tried again after a failure", () => {
			withServer({}, (server, world) => {
				server.run(() => {
					driverOf(server).set("k", "here");
					world.faults.add({ service: "MemoryStore", effect: "failBefore", count: 2 });
					const before = world.now();
					expect(driverOf(server, { retrySeconds: 0.5 }).get("k").status).to.equal("found");
					expect(world.now() - before).to.be.near(1.6, 0.2);
				});
			});
		});

		it("of an invalid key fails without a request", () => {
			withServer({}, (server, world) => {
				server.run(() => {
					for (const key of ["", string.rep("k", 129)]) {
						const answer = driverOf(server).get(key);
						expect(answer.status === "failed" && answer.error.type === "invalid_data").to.equal(true);
					}
					driverOf(server).get(string.rep("k", 128));
				});
				expect(world.trace.count({ service: "MemoryStore" })).to.equal(1);
			});
		});
	});

	describe("a set", () => {
		it("reports whether it created the key", () => {
			withServer({}, (server) => {
				server.run(() => {
					const driver = driverOf(server);
					expect(driver.set("k", 1, 10).unwrap()).to.equal("created");
					expect(driver.set("k", 1, 10).unwrap()).to.equal("replaced");
					server.platform.task.wait(11);
					expect(driver.set("k", 1, 10).unwrap()).to.equal("created");
				});
			});
		});

		it("returns unsure if a retry replaced a value that may be its own", () => {
			withServer({}, (server, world) => {
				server.run(() => {
					world.faults.add({ service: "MemoryStore", durableOnly: true, effect: "loseAnswer", count: 1 });
					expect(driverOf(server).set("k", 1).unwrap()).to.equal("unsure");
					const fault = world.faults.add({ service: "MemoryStore", effect: "failBefore", count: 1 });
					expect(driverOf(server).set("other", 1).unwrap()).to.equal("created");
					expect(fault.hits).to.equal(1);
				});
			});
		});

		it("uses the driver's expiration unless the call gives one", () => {
			withServer({}, (server) => {
				server.run(() => {
					const driver = driverOf(server, { ttlSeconds: 10 });
					driver.set("short", 1).unwrap();
					driver.set("long", 1, 20).unwrap();
					server.platform.task.wait(15);
					expect(driver.get("short").status).to.equal("empty");
					expect(driver.get("long").status).to.equal("found");
				});
			});
		});

		it("rejects a value over 32 KB, a non-JSON value or an invalid expiration without a request", () => {
			withServer({}, (server, world) => {
				server.run(() => {
					const driver = driverOf(server);
					expect(failureOf(driver.set("k", string.rep("v", 32767))).type).to.equal("invalid_data");
					expect(failureOf(driver.set("k", string.char(255))).type).to.equal("invalid_data");
					expect(failureOf(driver.set("k", 1, -1)).type).to.equal("invalid_data");
					expect(failureOf(driver.set("k", 1, 3888001)).type).to.equal("invalid_data");
					expect(failureOf(driver.set("k", 1, 0 / 0)).type).to.equal("invalid_data");
				});
				expect(world.trace.count({ service: "MemoryStore" })).to.equal(0);
			});
		});

		it("that fails returns an error with the map, the key and whether it is retryable", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", effect: "failBefore" });
				const outage = failureOf(server.run(() => driverOf(server, { retries: 1 }).set("k", 1)));
				expect(outage.type).to.equal("roblox");
				expect(outage.retryable).to.equal(true);
				expect(holds(outage.message, '"k"') && holds(outage.message, "map")).to.equal(true);
				expect(world.trace.count({ op: "SetAsync" })).to.equal(2);
			});
		});

		it("is not retried after a permanent error", () => {
			withServer({}, (server, world) => {
				const message = "MemoryStoreService: AccessDenied. API: HashMap.Set";
				world.faults.add({ service: "MemoryStore", effect: "failBefore", message });
				const denied = failureOf(server.run(() => driverOf(server).set("k", 1)));
				expect(denied.retryable).to.equal(false);
				expect(world.trace.count({ op: "SetAsync" })).to.equal(1);
			});
		});
	});

	describe("an update", () => {
		it("writes and returns the function's result", () => {
			withServer({}, (server) => {
				server.run(() => {
					const driver = driverOf(server);
					const add = (value: number | string | undefined): number =>
						((value as number | undefined) ?? 0) + 1;
					expect(driver.update("k", add).unwrap()).to.equal(1);
					expect(driver.update("k", add).unwrap()).to.equal(2);
					expect(driver.update("k", () => undefined).unwrap()).to.equal(undefined);
					const found = driver.get("k");
					expect(found.status === "found" && found.value).to.equal(2);
				});
			});
		});

		it("returns the last run's result after a conflict", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", op: "UpdateAsync", effect: "conflict", times: 1 });
				let runs = 0;
				const result = server.run(() => driverOf(server).update("k", () => (runs += 1)));
				expect(result.unwrap()).to.equal(2);
			});
		});

		it("throws the function's own error, writes nothing and does not try again", () => {
			withServer({}, (server, world) => {
				const [success, problem] = server.run(() => {
					const [worked, cause] = pcall(() =>
						driverOf(server).update("k", () => error("broken function", 0)),
					);
					return [worked, tostring(cause)] as const;
				});
				expect(success).to.equal(false);
				expect(problem).to.equal("broken function");
				expect(world.trace.count({ op: "UpdateAsync" })).to.equal(1);
				expect(server.run(() => driverOf(server).get("k")).status).to.equal("empty");
				expect(server.warnings.size()).to.equal(0);
			});
		});

		it("throws the function's own error also if the call fails after it", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "MemoryStore", op: "UpdateAsync", effect: "loseAnswer" });
				const problem = server.run(
					() => pcall(() => driverOf(server).update("k", () => error("broken function", 0)))[1],
				);
				expect(problem).to.equal("broken function");
			});
		});

		it("refuses a result that cannot be stored, and leaves the value", () => {
			withServer({}, (server) => {
				server.run(() => {
					const driver = driverOf(server);
					driver.set("k", 1).unwrap();
					expect(failureOf(driver.update("k", () => string.rep("v", 40000))).type).to.equal("invalid_data");
					const found = driver.get("k");
					expect(found.status === "found" && found.value).to.equal(1);
				});
			});
		});
	});

	describe("a remove", () => {
		it("deletes the key, and succeeds if it is missing", () => {
			withServer({}, (server) => {
				server.run(() => {
					const driver = driverOf(server);
					driver.set("k", 1).unwrap();
					expect(driver.remove("k").success).to.equal(true);
					expect(driver.get("k").status).to.equal("empty");
					expect(driver.remove("k").success).to.equal(true);
				});
			});
		});
	});

	describe("a map that cannot be opened", () => {
		// GetHashMap throws in an unpublished place, which must not break the game at require time.
		it("makes a read fail at once with a permanent error, without throwing", () => {
			simulate({}, (world) => {
				const server = world.startServer({ isStudio: true, published: false });
				const answer = server.run(() => driverOf(server).get("k"));
				expect(answer.status === "failed" && answer.error.retryable).to.equal(false);
				expect(world.now()).to.equal(0);
			});
		});
	});
};
