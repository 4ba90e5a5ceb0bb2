import { Profile } from "../../../src/session/profile";
import { LoadOptions } from "../../../src/driver/options";
import { Result } from "../../../src/result";
import { TraceCall } from "../../../kit/cloud/trace";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, thrownBy } from "../assertions";
import { Coins, Game, KEY, lockedRecord, play, playWith, recordOf, STORE } from "../game";

function load(lobby: Game, key: string, options?: LoadOptions): Result<Profile<Coins>> {
	return lobby.tryLoad(key, options);
}

/** The calls about the key, in order. */
function updates(world: World, key = KEY): Array<TraceCall> {
	return world.trace.select({ op: "UpdateAsync", key });
}

/** Seconds from each call's answer to the next call. */
function pauses(calls: ReadonlyArray<TraceCall>): Array<number> {
	const found = new Array<number>();
	for (let index = 1; index < calls.size(); index++) found.push(calls[index].at - calls[index - 1].answeredAt!);
	return found;
}

function near(value: number, expected: number, by = 0.05): void {
	if (math.abs(value - expected) > by) error(`${value} is not near ${expected}`, 2);
}

export = () => {
	describe("a joining player's load of a record that another server has locked", () => {
		it("retries after 0.5 s, 1 s and then every 2 s, and returns profile_locked after lockWaitSeconds without writing", () => {
			play((lobby, world) => {
				// From now on this server knows the store's time; without it, the first try is followed by a look at it.
				lobby.join(8);
				world.store(STORE).set(KEY, lockedRecord(3));
				const version = world.store(STORE).info(KEY)!.version;
				const since = world.now();
				const cause = failureOf(lobby.wait(lobby.server.join(7)));
				near(world.now() - since, 15, 0.3);
				expect(cause.type).to.equal("profile_locked");
				expect(cause.holder?.jobId).to.equal("elsewhere");
				expect(cause.holder?.token).to.equal("foreign-token");
				const waits = pauses(world.trace.select({ key: KEY }).filter(({ outcome }) => outcome !== "cached"));
				near(waits[0], 0.5);
				near(waits[1], 1);
				for (let index = 2; index < waits.size() - 1; index++) near(waits[index], 2);
				expect(waits[waits.size() - 1] < 2.05).to.equal(true);
				expect(world.store(STORE).info(KEY)!.version).to.equal(version);
			});
		});

		for (const freedAfter of [0.2, 3, 9, 14.5]) {
			it(`gets the holder's saved data within about 2 s if the lock is released after ${freedAfter} s`, () => {
				play((lobby, world) => {
					world.store(STORE).set(KEY, lockedRecord(3));
					world.after(freedAfter, () => world.store(STORE).set(KEY, recordOf(8)));
					const since = world.now();
					const { profile } = lobby.join(7);
					expect(profile.data.coins).to.equal(8);
					expect(world.now() - since <= freedAfter + 2.2).to.equal(true);
					expect(lobby.record(KEY)?.Meta.Turn).to.equal(2);
				});
			});
		}

		it("makes a single attempt if lockWaitSeconds is 0", () => {
			playWith({ driver: { lockWaitSeconds: 0 } }, (lobby, world) => {
				lobby.join(8);
				world.store(STORE).set(KEY, lockedRecord(3));
				expect(failureOf(lobby.wait(lobby.server.join(7))).type).to.equal("profile_locked");
				expect(updates(world).size()).to.equal(1);
			});
		});

		it("rule 2.4: counts a wait for this server's own earlier release toward lockWaitSeconds", () => {
			play((lobby, world) => {
				const { player } = lobby.join(7);
				const slow = lobby.fault({ op: "UpdateAsync", effect: "delay", seconds: 4 });
				lobby.server.leave(player);
				const since = world.now();
				const back = lobby.server.join(7);
				world.wait(1);
				slow.remove();
				world.waitUntil(() => lobby.lock(KEY) === undefined);
				world.store(STORE).set(KEY, lockedRecord(3));
				expect(failureOf(lobby.wait(back)).type).to.equal("profile_locked");
				near(world.now() - since, 15, 0.4);
			});
		});

		it("takes under 0.15 s once that server has released the lock", () => {
			play((lobby, world) => {
				const other = new Game(world).attach();
				const { player } = lobby.join(7);
				lobby.server.leave(player);
				lobby.waitUntilFree(KEY);
				const since = world.now();
				other.join(7);
				expect(world.now() - since < 0.15).to.equal(true);
			});
		});
	});

	describe("rule 2.4: driver.load", () => {
		it("returns profile_locked for a locked record without waiting or writing, as does restoreAt", () => {
			play((lobby, world) => {
				lobby.join(8);
				world.store(STORE).set(KEY, lockedRecord(3));
				const version = world.store(STORE).info(KEY)!.version;
				const since = world.now();
				const cause = failureOf(load(lobby, KEY));
				expect(cause.type).to.equal("profile_locked");
				expect(cause.holder?.jobId).to.equal("elsewhere");
				expect(updates(world).size()).to.equal(1);
				world.wait(5);
				const earlier = world.cloudTime() - 1;
				expect(failureOf(lobby.run(() => lobby.driver.restoreAt(KEY, earlier))).type).to.equal(
					"profile_locked",
				);
				expect(world.now() - since < 6).to.equal(true);
				expect(world.store(STORE).info(KEY)!.version).to.equal(version);
			});
		});

		it("with waitForLock waits up to lockWaitSeconds for the lock", () => {
			play((lobby, world) => {
				world.store(STORE).set(KEY, lockedRecord(3));
				const since = world.now();
				expect(failureOf(load(lobby, KEY, { waitForLock: true })).type).to.equal("profile_locked");
				near(world.now() - since, 15, 0.3);
				world.after(3, () => world.store(STORE).set(KEY, recordOf(8)));
				expect(load(lobby, KEY, { waitForLock: true }).unwrap().data.coins).to.equal(8);
			});
		});

		it("throws for an unknown or invalid option before any request", () => {
			play((lobby, world) => {
				const wrong: Array<[object, string]> = [
					[{ waitForlock: true }, "waitForlock"],
					[{ waitForLock: 1 }, "waitForLock"],
					[{ handoffSeconds: "1" }, "handoffSeconds"],
					[{ handoffSeconds: -1 }, "handoffSeconds"],
					[{ userIds: 7 }, "userIds"],
					[{ userIds: [1.5] }, "userIds"],
					[{ userIds: [1, 2, 3, 4, 5] }, "userIds"],
					[{ userIds: { owner: 7 } }, "userIds"],
				];
				for (const [options, named] of wrong) {
					thrownBy(() => load(lobby, "k", options), named);
				}
				expect(world.trace.count({ service: "DataStore" })).to.equal(0);
			});
		});
	});

	describe("rule 2.5: loading a key that is already in use on this server", () => {
		it("returns already_loaded without a request while the profile is open, loading or being released", () => {
			play((lobby, world) => {
				const profile = load(lobby, "k").unwrap();
				expect(lobby.driver.get("k")).to.equal(profile);
				const cause = failureOf(load(lobby, "k"));
				expect(cause.type).to.equal("already_loaded");
				expectText(cause.message, "k", STORE, "driver.get");
				const slow = lobby.fault({ effect: "delay", seconds: 2 });
				lobby.server.spawn(() => lobby.driver.load("l"));
				expect(failureOf(load(lobby, "l")).type).to.equal("already_loaded");
				expect(lobby.driver.get("l")).to.equal(undefined);
				lobby.server.spawn(() => profile.release());
				expect(failureOf(load(lobby, "k")).type).to.equal("already_loaded");
				expect(lobby.driver.get("k")).to.equal(undefined);
				slow.remove();
				expect(updates(world, "k").size()).to.equal(2);
			});
		});

		it("waits for a release for handoffSeconds, which defaults to localHandoffSeconds, but never for an open profile", () => {
			for (const byOption of [true, false]) {
				playWith({ driver: byOption ? {} : { localHandoffSeconds: 5 } }, (lobby, world) => {
					const options = byOption ? { handoffSeconds: 5 } : undefined;
					const profile = load(lobby, "k").unwrap();
					lobby.set(profile, 4);
					const slow = lobby.fault({ effect: "delay", seconds: 2 });
					lobby.server.spawn(() => profile.release());
					slow.remove();
					const again = load(lobby, "k", options).unwrap();
					expect(again.data.coins).to.equal(4);
					// An open one is never waited for.
					const since = world.now();
					expect(failureOf(load(lobby, "k", options)).type).to.equal("already_loaded");
					expect(world.now()).to.equal(since);
				});
			}
		});

		it("returns already_loaded after handoffSeconds if the release is still running", () => {
			play((lobby, world) => {
				const profile = load(lobby, "k").unwrap();
				lobby.fault({ effect: "delay", seconds: 9 });
				lobby.server.spawn(() => profile.release());
				const since = world.now();
				expect(failureOf(load(lobby, "k", { handoffSeconds: 3 })).type).to.equal("already_loaded");
				near(world.now() - since, 3);
			});
		});

		it("of ten concurrent loads, one succeeds and nine return already_loaded", () => {
			play((lobby, world) => {
				const answers = new Array<string>();
				for (let index = 0; index < 10; index++) {
					lobby.server.spawn(() => {
						const loaded = lobby.driver.load("k", { handoffSeconds: index % 2 === 0 ? 3 : 0 });
						answers.push(loaded.success ? "in" : loaded.error.type);
					});
				}
				world.wait(5);
				expect(answers.size()).to.equal(10);
				expect(answers.filter((answer) => answer === "in").size()).to.equal(1);
				expect(answers.filter((answer) => answer === "already_loaded").size()).to.equal(9);
				expect(world.trace.durableWrites({ key: "k" })).to.equal(1);
			});
		});
	});

	describe("a load while the DataStore fails", () => {
		it("retries, and succeeds after an outage of 5 s", () => {
			for (const effect of ["failBefore", "throttle", "loseAnswer"] as const) {
				play((lobby, world) => {
					world.store(STORE).set(KEY, recordOf(3));
					const outage = lobby.fault({ effect });
					world.after(5, () => outage.remove());
					const { profile, player } = lobby.join(7);
					expect(profile.data.coins).to.equal(3);
					lobby.set(profile, 4);
					lobby.server.leave(player);
					lobby.waitUntilFree(KEY);
					expect(lobby.coins(KEY)).to.equal(4);
				});
			}
		});

		it("returns a retryable roblox error after 120 s, kicks the player and leaves no lock (rule 2.1)", () => {
			for (const effect of ["failBefore", "loseAnswer", "landLate"] as const) {
				play((lobby, world) => {
					world.store(STORE).set(KEY, recordOf(3));
					const outage = lobby.fault({ effect });
					const since = world.now();
					const cause = failureOf(lobby.wait(lobby.server.join(7)));
					expect(cause.type).to.equal("roblox");
					expect(cause.retryable).to.equal(true);
					expectText(cause.message, KEY, STORE);
					near(world.now() - since, 120, 0.4);
					world.wait(3);
					expect(lobby.server.kicks.size()).to.equal(1);
					outage.remove();
					// The unlock is being retried with backoff.
					world.wait(60);
					expect(lobby.lock(KEY)).to.equal(undefined);
					expect(lobby.coins(KEY)).to.equal(3);
				});
			}
		});

		it("returns a roblox error within 6 s of lockWaitSeconds if every request hangs", () => {
			playWith({ driver: { lockWaitSeconds: 15 } }, (lobby, world) => {
				lobby.fault({ key: KEY, effect: "hang" });
				const since = world.now();
				expect(failureOf(lobby.wait(lobby.server.join(7))).type).to.equal("roblox");
				expect(world.now() - since < 21).to.equal(true);
			});
		});

		it("returns a non-retryable error after a single attempt", () => {
			for (const message of [
				"104: Cannot store Array in data store. Data stores can only accept valid UTF-8 characters.",
				"DataStoreService: DatastoreDeleted: The data store was deleted. API: UpdateAsync, Data Store: PlayerData",
			]) {
				play((lobby, world) => {
					lobby.fault({ effect: "failBefore", message });
					const cause = failureOf(load(lobby, "k"));
					expect(cause.type).to.equal("roblox");
					expect(cause.retryable).to.equal(false);
					expect(updates(world, "k").size()).to.equal(1);
				});
			}
		});

		it("keeps retrying to release the lock that it took before its data failed the check", () => {
			playWith({ driver: { check: (value) => (value as Coins).coins >= 0 } }, (lobby, world) => {
				world.store(STORE).set(KEY, recordOf(-3));
				const outage = lobby.fault({ nth: 2, effect: "failBefore" });
				expect(failureOf(load(lobby, KEY)).type).to.equal("invalid_data");
				world.wait(40);
				expect(lobby.lock(KEY)).to.be.ok();
				expect(lobby.server.warnings.size()).to.equal(2);
				expectText(lobby.server.warnings[1], KEY, STORE, "[unlock_failing]");
				outage.remove();
				lobby.waitUntilFree(KEY, 31);
				expect(lobby.coins(KEY)).to.equal(-3);
			});
		});

		it("rule 1.4: a rejoin takes over a failed load's lock, and keeps it when that load's release arrives late", () => {
			play((lobby, world) => {
				const late = lobby.fault({ effect: "loseAnswer" });
				const first = lobby.server.join(7);
				world.wait(0.3);
				lobby.server.leave(first);
				late.remove();
				const outage = lobby.fault({ count: 1, effect: "landLate", seconds: 6 });
				world.wait(0.1);
				const { profile } = lobby.join(7);
				outage.remove();
				world.wait(20);
				lobby.set(profile, 5);
				expect(lobby.save(profile).success).to.equal(true);
				expect(lobby.coins(KEY)).to.equal(5);
			});
		});
	});

	describe("the validation of keys", () => {
		for (const [what, key] of [
			["an empty one", ""],
			["51 bytes", string.rep("k", 51)],
			["over 50 bytes in fewer characters", string.rep("é", 26)],
			["invalid UTF-8", "a\xff"],
			["a trade's journal", "CKTxn_abc"],
			["the clock's", "CKClock"],
			["no string", true as unknown as string],
		] as ReadonlyArray<[string, string]>) {
			it(`load, peek, listVersions and restoreAt return invalid_key without a request (key: ${what})`, () => {
				play((lobby, world) => {
					const answers = lobby.run(() => [
						lobby.driver.load(key),
						lobby.driver.peek(key),
						lobby.driver.listVersions(key),
						lobby.driver.restoreAt(key, 1767225630),
					]);
					for (const answer of answers) {
						const cause = failureOf(answer);
						expect(cause.type).to.equal("invalid_key");
						expectText(cause.message, STORE);
					}
					expect(world.trace.count({ service: "DataStore" })).to.equal(0);
				});
			});
		}

		it("a key of 50 bytes is accepted", () => {
			play((lobby) => {
				expect(load(lobby, string.rep("k", 50)).success).to.equal(true);
			});
		});
	});

	describe("driver.close during a load", () => {
		it("releases the lock before it returns, and that load and later ones return profile_closed", () => {
			play((lobby, world) => {
				const slow = lobby.fault({ effect: "delay", seconds: 2 });
				let answer: Result<Profile<Coins>> | undefined;
				lobby.server.spawn(() => {
					answer = lobby.driver.load("k");
				});
				slow.remove();
				expect(lobby.run(() => lobby.driver.close()).success).to.equal(true);
				expect(failureOf(answer!).type).to.equal("profile_closed");
				expect(lobby.lock("k")).to.equal(undefined);
				const calls = world.trace.count({ service: "DataStore" });
				expect(failureOf(load(lobby, "l")).type).to.equal("profile_closed");
				expect(world.trace.count({ service: "DataStore" })).to.equal(calls);
			});
		});
	});
};
