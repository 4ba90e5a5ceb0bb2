import { clockKeyOf } from "../../../src/backend/limits";
import { BatonError } from "../../../src/errors";
import { memoryBackend } from "../../../src/backend/memory";
import { MemoryRecords } from "../../../src/backend/memoryRecords";
import { StoredRecord } from "../../../src/record/types";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds, must, near, same } from "../assertions";
import { Game, GameOptions, KEY, play, playWith, STORE, USER } from "../game";
import { expectOrder, watchOrder } from "./watchOrder";

/** `lockTtlSeconds` + `lockSkewSeconds` as they are by default. */
const STALE_SECONDS = 240;

/** A game without handoff, whose locks end only by a release or by their age. */
function byAge(world: World, options: GameOptions = {}): Game {
	return new Game(world, { ...options, driver: { ...options.driver, handoff: false } });
}

/** Seconds from `since` until the key loads on `taker`, asked for every half second. */
function secondsUntilTaken(world: World, taker: Game, since: number, key = KEY): number {
	const deadline = world.now() + 900;
	while (world.now() < deadline) {
		const loaded = taker.tryLoad(key);
		if (loaded.success) return world.now() - since;
		same(loaded.error.type, "profile_locked", "the error");
		world.wait(0.5);
	}
	error("the lock was never taken", 2);
}

export = () => {
	describe("the session lock is written in the same UpdateAsync as the data", () => {
		it("a first load creates the record and its lock in one write", () => {
			playWith({ attach: false, driver: { handoff: false } }, (lobby, world) => {
				lobby.load();
				same(lobby.writes({ key: KEY }), 1, "writes");
				same(world.trace.count({ service: "DataStore" }), 1, "calls");
				const record = lobby.record()!;
				same((record.Data as { coins: number }).coins, 0, "coins");
				same(record.Lock!.JobId, lobby.server.jobId, "JobId");
				same(record.Lock!.Turn, 1, "Lock.Turn");
				same(record.Meta.Turn, 1, "Meta.Turn");
				same(record.Lock!.Seq, 0, "Seq");
				near(record.Lock!.Time, world.cloudTime(), 1, "Time");
			});
		});

		it("a save stores the data and increments Seq in one write, and a release saves and unlocks in one", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				for (let i = 1; i <= 3; i++) {
					world.wait(10);
					const since = world.now();
					lobby.earn(profile, 1).unwrap();
					lobby.save(profile).unwrap();
					same(lobby.writes({ key: KEY, since }), 1, "writes of a save");
					const lock = lobby.lock()!;
					same(lock.Seq, i, "Seq");
					near(lock.Time, world.cloudTime(), 1, "Time");
					same(lobby.coins(), i, "coins");
				}
				const since = world.now();
				lobby.earn(profile, 1).unwrap();
				lobby.release(profile).unwrap();
				same(lobby.writes({ key: KEY, since }), 1, "writes of the release");
				same(lobby.coins(), 4, "coins");
				must(lobby.lock() === undefined, "a lock was left");
				same(lobby.record()!.Meta.Turn, 1, "Turn survives the release");
			});
		});

		it("each acquisition gets a new token and the next Turn, even on the same server", () => {
			simulate({}, (world) => {
				const lobbies = [new Game(world), new Game(world)];
				const tokens = new Set<string>();
				for (let turn = 1; turn <= 6; turn++) {
					const lobby = lobbies[turn % 3 === 0 ? 1 : 0];
					const profile = lobby.load();
					const lock = lobby.lock()!;
					same(lock.Turn, turn, "Turn");
					must(!tokens.has(lock.Token), "a token came twice");
					tokens.add(lock.Token);
					lobby.release(profile).unwrap();
				}
			});
		});

		it("in Studio, where JobId is empty, locks carry one GUID per server instead", () => {
			playWith({ attach: false, driver: { studio: "live" }, server: { isStudio: true } }, (lobby, world) => {
				lobby.load("a");
				lobby.load("b");
				const jobId = lobby.lock("a")!.JobId;
				must(jobId.size() >= 32, `JobId is ${jobId}`);
				same(lobby.lock("b")!.JobId, jobId, "the other record's JobId");
				const other = new Game(world, { driver: { studio: "live" }, server: { isStudio: true } });
				same(failureOf(other.tryLoad("a")).type, "profile_locked", "another session of Studio");
			});
		});

		it("the jobId option sets the lock's JobId", () => {
			playWith({ attach: false, driver: { jobId: "mine" } }, (lobby) => {
				lobby.load();
				same(lobby.lock()!.JobId, "mine", "JobId");
			});
		});
	});

	describe("every write of a session checks the lock's token", () => {
		for (const write of ["save", "release", "autosave", "touch", "saveAll", "close"] as const) {
			it(`if ${write} finds the lock taken, it writes nothing, and lock_lost names the new holder`, () => {
				playWith({ attach: false, driver: { handoff: false } }, (lobby, world) => {
					const thief = new Game(world);
					const profile = lobby.load();
					if (write !== "touch") lobby.earn(profile, 1).unwrap();
					let heard: string | undefined;
					let holder: string | undefined;
					lobby.run(() =>
						profile.onLockLost.connect((cause) => {
							heard = cause.type;
							holder = cause.holder?.jobId;
						}),
					);
					// A release that starts from the server's copy cannot tell that it has not landed.
					world.wait(5);
					world.store(STORE).remove(KEY);
					const theirs = thief.load();
					thief.earn(theirs, 50).unwrap();
					thief.save(theirs).unwrap();
					const since = world.now();
					const theirToken = lobby.lock()!.Token;
					if (write === "save") {
						const saved = failureOf(lobby.save(profile));
						same(saved.type, "lock_lost", "the error");
						same(saved.holder?.token, theirToken, "the thief's token");
					}
					if (write === "release") same(failureOf(lobby.release(profile)).type, "lock_lost", "the error");
					if (write === "saveAll") {
						same(failureOf(lobby.run(() => lobby.driver.saveAll())).type, "lock_lost", "the error");
					}
					if (write === "close") lobby.run(() => lobby.driver.close());
					if (write === "autosave" || write === "touch") world.wait(125);
					same(heard, "lock_lost", "what the profile told");
					same(holder, thief.server.jobId, "the thief");
					must(!profile.active, "the profile is active");
					const closed = failureOf(lobby.earn(profile, 1));
					must(closed.type === "lock_lost", `update answers ${closed.type}`);
					same(
						lobby.writes({ key: KEY, since }) - (write === "touch" || write === "autosave" ? 1 : 0) <= 0,
						true,
						"written",
					);
					same(lobby.coins(), 50, "what the thief has");
					must(theirs.active, "the thief's profile is not active");
					same(
						lobby.run(() => lobby.driver.get(KEY)),
						undefined,
						"driver.get",
					);
				});
			});
		}

		it("I5: a lock lost after a save without a response reports the changes as unsure", () => {
			playWith({ attach: false }, (lobby, world) => {
				const thief = new Game(world);
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				lobby.fault({ key: KEY, count: 1, effect: "loseAnswer" });
				const causes = new Array<BatonError>();
				lobby.server.spawn(() => {
					causes.push(failureOf(profile.save()));
				});
				world.wait(0.5);
				world.store(STORE).set(KEY, { ...lobby.record()!, Lock: undefined });
				same(thief.load().data.coins, 1, "what the thief finds");
				world.wait(5);
				const [cause] = causes;
				same(cause.type, "lock_lost", "the error");
				same(cause.changes, "unsure", "what became of the changes");
			});
		});

		it("a lost lock kicks the player once, saying that the data was opened on another server", () => {
			play((lobby, world) => {
				const thief = new Game(world);
				const { profile } = lobby.join();
				world.store(STORE).remove(KEY);
				thief.load();
				lobby.earn(profile, 1).unwrap();
				lobby.save(profile);
				world.wait(5);
				same(lobby.server.kicks.size(), 1, "kicks");
				same(lobby.server.kicks[0].userId, USER, "who");
				expectText(lobby.server.kicks[0].message, "opened on another server");
			});
		});

		it("an old session's late save does not overwrite a new session on the same server (I1)", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				// The save lands 20 s later; the session is over by then, and a new one of the same server is on.
				lobby.fault({ effect: "landLate", seconds: 20, nth: 1, count: 1, durableOnly: true });
				lobby.start(() => profile.save());
				world.wait(0.5);
				lobby.release(profile).unwrap();
				const again = lobby.load();
				lobby.earn(again, 10).unwrap();
				lobby.save(again).unwrap();
				world.wait(30);
				same(lobby.coins(), 11, "stored");
				must(again.active, "the new session was lost");
			});
		});

		it("a save returns lock_lost and does not recreate a record that was deleted externally", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				world.store(STORE).remove(KEY);
				same(failureOf(lobby.save(profile)).type, "lock_lost", "the error");
				same(lobby.record(), undefined, "stored");
			});
		});
	});

	describe("rule 2.2: a lock expires after lockTtlSeconds + lockSkewSeconds on the store's clock", () => {
		for (const [holderSkew, takerSkew] of [
			[0, 0],
			[3600, -3600],
			[-3600, 3600],
		]) {
			for (const stepped of [false, true]) {
				const steps = stepped ? ", both stepping in mid-session" : "";
				it(`with clock offsets of ${holderSkew} s and ${takerSkew} s${steps}, a crashed server's lock expires in 240 s`, () => {
					simulate({}, (world) => {
						const holder = byAge(world, { server: { skew: holderSkew } });
						const taker = byAge(world, { server: { skew: takerSkew } });
						const profile = holder.load();
						holder.earn(profile, 3).unwrap();
						if (stepped) {
							holder.server.stepClock(-2 * holderSkew - 1000);
							taker.server.stepClock(5000);
						}
						holder.save(profile).unwrap();
						const since = world.now();
						holder.server.crash();
						world.wait(100);
						if (stepped) taker.server.stepClock(-10000);
						near(secondsUntilTaken(world, taker, since), STALE_SECONDS, 1.5, "the wait");
						same(holder.coins(), 3, "the last acknowledged save (I4)");
						must(
							taker.server.warnings.some((text) => holds(text, holder.server.jobId)),
							"the taking was not told",
						);
					});
				});
			}
		}

		it("a server learns the store's time by writing a clock key before it takes an expired lock", () => {
			simulate({}, (world) => {
				const holder = byAge(world);
				const taker = byAge(world);
				holder.load();
				holder.server.crash();
				world.wait(STALE_SECONDS + 5);
				taker.load();
				const writes = world.trace.select({ service: "DataStore", server: taker.server, wrote: true });
				same(writes.size(), 2, "the taker's writes");
				same(writes[0].key, clockKeyOf(taker.server.jobId), "the first one's key");
				same(writes[1].key, KEY, "the second one's key");
			});
		});

		it("a server whose clock is ahead takes no unexpired lock, and writes its clock key only once", () => {
			simulate({}, (world) => {
				const holder = byAge(world);
				const taker = byAge(world, { server: { skew: 7200 } });
				holder.load();
				for (let i = 0; i < 5; i++) same(failureOf(taker.tryLoad()).type, "profile_locked", "the error");
				same(holder.writes({ key: clockKeyOf(taker.server.jobId) }), 1, "clock writes");
				same(holder.writes({ key: KEY }), 1, "writes of the record");
			});
		});

		it("no lock is taken while the clock key's write fails, and a waiting load retries that write", () => {
			simulate({}, (world) => {
				const holder = byAge(world);
				const taker = byAge(world);
				holder.load();
				holder.server.crash();
				world.wait(STALE_SECONDS + 5);
				world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: clockKeyOf(taker.server.jobId),
					effect: "failBefore",
					count: 2,
				});
				same(failureOf(taker.tryLoad()).type, "profile_locked", "the error of a load that does not wait");
				const since = world.now();
				taker.load(KEY, { waitForLock: true });
				must(world.now() - since < 3, "a load that waits did not ask again");
			});
		});

		it("a lock expires after 25 s if lockTtlSeconds is 20 and lockSkewSeconds is 5", () => {
			simulate({}, (world) => {
				const options = { lockTtlSeconds: 20, lockSkewSeconds: 5 };
				const holder = byAge(world, { driver: options });
				const taker = byAge(world, { driver: options });
				holder.load();
				const since = world.now();
				holder.server.crash();
				near(secondsUntilTaken(world, taker, since), 25, 1.5, "the wait");
			});
		});

		it("I2: an idle server keeps its lock for an hour while another server keeps trying to load", () => {
			simulate({}, (world) => {
				const holder = byAge(world, { server: { skew: -3600 } });
				const taker = byAge(world, { server: { skew: 3600 } });
				const profile = holder.load();
				for (let i = 0; i < 180; i++) {
					world.wait(20);
					if (i % 20 === 0) holder.server.stepClock(i % 40 === 0 ? 900 : -900);
					same(failureOf(taker.tryLoad()).type, "profile_locked", "the error");
				}
				must(profile.active, "the profile was lost");
				holder.earn(profile, 1).unwrap();
				holder.release(profile).unwrap();
				same(taker.load().data.coins, 1, "what is loaded then");
			});
		});

		it("on a backend without timestamps, expiry uses the lock's Time and the loading server's clock", () => {
			simulate({}, (world) => {
				const shared = new MemoryRecords();
				const holder = byAge(world, { driver: { backend: memoryBackend(shared) } });
				const taker = byAge(world, { driver: { backend: memoryBackend(shared) }, server: { skew: -30 } });
				holder.load();
				const since = world.now();
				holder.server.crash();
				near(secondsUntilTaken(world, taker, since), STALE_SECONDS + 30, 1.5, "the wait");
			});
		});
	});

	describe("rule 1.4: no orphan locks", () => {
		/** An acquire that lands when its load has been given up, the key was in use elsewhere, and is free again. */
		function leaveOrphan(lobby: Game): void {
			lobby.fault({ key: KEY, effect: "landLate", seconds: 40, durableOnly: true, nth: 1, count: 1 });
			lobby.fault({ key: KEY, effect: "failBefore", nth: 2, count: 100 });
		}

		it("a failed load's late acquire leaves no lock, whether or not the record existed", () => {
			for (const exists of [false, true]) {
				for (const seconds of [1, 10, 20, 40]) {
					playWith({ attach: false, driver: { lockWaitSeconds: 3 } }, (lobby, world) => {
						const other = new Game(world);
						if (exists) other.release(other.load()).unwrap();
						lobby.fault({ key: KEY, effect: "landLate", seconds, durableOnly: true, count: 1 });
						const outage = lobby.fault({ key: KEY, effect: "failBefore", nth: 2 });
						same(failureOf(lobby.tryLoad()).type, "roblox", "the error");
						outage.remove();
						world.wait(60);
						must(lobby.lock() === undefined, `a lock was left (${exists}, ${seconds} s)`);
						same(other.load().data.coins, 0, "what the next server loads");
					});
				}
			}
		});

		it("a load takes over its own server's orphan lock at once", () => {
			playWith({ attach: false, driver: { lockWaitSeconds: 3 } }, (lobby, world) => {
				const other = new Game(world);
				const profile = other.load();
				other.earn(profile, 4).unwrap();
				other.release(profile).unwrap();
				lobby.leaveOrphan();
				same(failureOf(other.tryLoad()).type, "profile_locked", "another server");
				const since = world.now();
				const mine = lobby.load();
				must(world.now() - since < 0.5, "taking it took long");
				same(mine.data.coins, 4, "coins");
				lobby.release(mine).unwrap();
				must(lobby.lock() === undefined, "a lock was left");
			});
		});

		it("a load that fails with outdated or recovery_failed still removes its server's orphan lock", () => {
			for (const why of ["outdated", "recovery_failed"] as const) {
				playWith({ attach: false }, (lobby, world) => {
					const record: StoredRecord = {
						Data: { coins: 9 },
						Lock: { JobId: lobby.server.jobId, Token: "orphan", Turn: 4, Seq: 0, Time: world.cloudTime() },
						Meta: {
							Turn: 4,
							Migrations: why === "outdated" ? ["later"] : [],
							PendingTransaction: why === "outdated" ? undefined : { Key: "CKTxn_1", Token: "t" },
						},
					};
					world.store(STORE).set(KEY, record);
					same(failureOf(lobby.tryLoad()).type, why, "the error");
					world.wait(5);
					must(lobby.lock() === undefined, `${why}: the orphan was left`);
					same(lobby.coins(), 9, "coins");
					same(
						lobby.record()!.Meta.PendingTransaction?.Token,
						why === "outdated" ? undefined : "t",
						"the pointer",
					);
				});
			}
		});

		it("a failed load's late acquire does not affect a newer session on the same server", () => {
			playWith({ attach: false, driver: { lockWaitSeconds: 3 } }, (lobby, world) => {
				leaveOrphan(lobby);
				same(failureOf(lobby.tryLoad()).type, "roblox", "the error");
				world.faults.clear();
				world.wait(5);
				const watch = watchOrder(lobby);
				const profile = lobby.load();
				const token = lobby.lock()!.Token;
				world.wait(50);
				same(lobby.lock()!.Token, token, "the token");
				lobby.earn(profile, 1).unwrap();
				lobby.save(profile).unwrap();
				expectOrder(watch);
			});
		});
	});

	describe("session locks under freezes, late saves and failed loads", () => {
		/** Wall clocks that agree, and ones an hour apart either way, stepping in mid-session (I16). */
		const CLOCKS = [
			["", 0, 0],
			[", S1 an hour ahead and S2 an hour behind, both stepping", 3600, -3600],
			[", S1 an hour behind and S2 an hour ahead, both stepping", -3600, 3600],
		] as const;

		function stepClocks(first: Game, second: Game, skew: number): void {
			if (skew === 0) return;
			first.server.stepClock(-2 * skew);
			second.server.stepClock(2 * skew);
		}

		for (const [clocks, firstSkew, secondSkew] of CLOCKS) {
			for (const by of ["age", "silence"] as const) {
				it(`if S2 takes frozen S1's lock by ${by}, S1 saves nothing and ends its session (I1, I3)${clocks}`, () => {
					simulate({}, (world) => {
						const options = { handoff: by === "silence" };
						const first = new Game(world, { driver: options, server: { skew: firstSkew } }).attach();
						const second = new Game(world, { driver: options, server: { skew: secondSkew } }).attach();
						const { profile } = first.join();
						first.earn(profile, 1).unwrap();
						world.wait(30);
						first.save(profile).unwrap();
						first.earn(profile, 100).unwrap();
						stepClocks(first, second, firstSkew);
						first.server.pause();
						world.wait(by === "age" ? STALE_SECONDS + 5 : 45);
						const theirs = second.load(KEY, { waitForLock: true });
						same(theirs.data.coins, 1, "what S2 loads: the last acknowledged save");
						second.earn(theirs, 5).unwrap();
						second.save(theirs).unwrap();
						first.server.resume();
						world.wait(70);
						must(!profile.active, "S1 still acts on it");
						same(first.server.kicks.size(), 1, "kicks");
						same(first.coins(), 6, "stored");
						must(theirs.active, "S2 lost it");
					});
				});
			}
		}

		for (const how of ["paused", "crashed", "partitioned"] as const) {
			for (const [clocks, firstSkew, secondSkew] of CLOCKS) {
				it(`a save in flight when S1 is ${how} has no effect after S2's takeover (I1)${clocks}`, () => {
					simulate({}, (world) => {
						const first = byAge(world, { server: { skew: firstSkew } });
						const second = byAge(world, { server: { skew: secondSkew } });
						const profile = first.load();
						first.earn(profile, 1).unwrap();
						first.save(profile).unwrap();
						first.earn(profile, 100).unwrap();
						const watch = watchOrder(first);
						first.fault({ key: KEY, effect: "landLate", seconds: 300, durableOnly: true, count: 1 });
						first.start(() => profile.save());
						world.wait(0.2);
						stepClocks(first, second, firstSkew);
						if (how === "paused") first.server.pause();
						if (how === "crashed") first.server.crash();
						if (how === "partitioned") first.server.partition();
						world.wait(STALE_SECONDS + 5);
						const theirs = second.load();
						same(theirs.data.coins, 1, "what S2 loads");
						second.earn(theirs, 5).unwrap();
						second.save(theirs).unwrap();
						world.wait(60);
						if (how === "paused") first.server.resume();
						if (how === "partitioned") first.server.heal();
						world.wait(100);
						same(first.coins(), 6, "stored");
						must(theirs.active, "S2 lost it");
						if (how !== "crashed") must(!profile.active, "S1 still acts on it");
						expectOrder(watch);
					});
				});
			}
		}

		it("without handoff: a living server whose writes fail for 3 minutes keeps its lock and loses nothing", () => {
			simulate({}, (world) => {
				const first = byAge(world);
				const second = byAge(world);
				const profile = first.load();
				first.earn(profile, 1).unwrap();
				first.fault({ key: KEY, effect: "failBefore" });
				first.start(() => profile.save());
				for (let i = 0; i < 18; i++) {
					same(failureOf(second.tryLoad()).type, "profile_locked", "the error");
					world.wait(10);
				}
				world.faults.clear();
				world.wait(31);
				same(first.coins(), 1, "stored");
				must(profile.active, "the lock was lost");
			});
		});

		for (const why of ["check", "migration", "player gone"] as const) {
			for (const [trouble] of [[undefined], ["failBefore"], ["loseAnswer"]] as const) {
				it(`a load that fails after locking (${why}, ${trouble ?? "no fault"}) removes its lock`, () => {
					simulate({}, (world) => {
						const second = new Game(world);
						second.release(second.load()).unwrap();
						world.wait(1);
						const before = second.run(() => second.driver.peek(KEY)).unwrap();
						const first = new Game(world, {
							driver: {
								check: why === "check" ? (value) => (value as { coins: number }).coins > 3 : undefined,
								defaults: { coins: 4 },
								migrations:
									why === "migration" ? [{ name: "bad", migrate: () => error("no") }] : undefined,
							},
						}).attach();
						if (trouble !== undefined) {
							first.fault({ key: KEY, effect: trouble, nth: 2, count: 6 });
						}
						const since = world.now();
						const player = first.server.join(USER);
						if (why === "player gone") {
							world.wait(0.01);
							first.server.leave(player);
						}
						world.wait(trouble === undefined ? 1 : 80);
						must(second.lock() === undefined, "a lock was left");
						same(second.coins(), before!.coins, "the data");
						same(second.record()!.Meta.Migrations.size(), 0, "migrations");
						must(second.updates({ key: KEY, since }).size() >= 2, "the lock was not taken at all");
						second.load();
					});
				});
			}
		}

		it("if a player leaves during a slow load, its lock is removed and the next server loads", () => {
			simulate({}, (world) => {
				const first = new Game(world).attach();
				const second = new Game(world);
				first.fault({ effect: "delay", stage: "respond", seconds: 8, count: 1 });
				const player = first.server.join(USER);
				world.wait(1);
				first.server.leave(player);
				must(first.lock() !== undefined, "the acquire has not landed");
				const profile = second.load(KEY, { waitForLock: true });
				near(world.now(), 7, 2, "when S2 got in");
				second.earn(profile, 1).unwrap();
				second.save(profile).unwrap();
				same(first.server.kicks.size(), 0, "kicks");
				must(profile.active, "S2 lost it");
			});
		});
	});

	describe("invariants I1 to I5: crashes at every write", () => {
		for (const effect of ["crashBefore", "crashAfter"] as const) {
			for (let nth = 1; nth <= 5; nth++) {
				it(`every confirmed save survives a crash at write ${nth} (${effect}), and the lock expires on time`, () => {
					simulate({}, (world) => {
						const first = byAge(world);
						const second = byAge(world);
						let acknowledged = 0;
						let asked = 0;
						first.fault({ key: KEY, effect, nth, durableOnly: true });
						const watch = watchOrder(first);
						first.server.spawn(() => {
							const profile = first.driver.load(KEY).unwrap();
							for (let i = 1; i <= 3; i++) {
								profile.update((data) => ({ ...data, coins: data.coins + 1 })).unwrap();
								asked = i;
								if (profile.save().success) acknowledged = i;
							}
							profile.release();
						});
						world.wait(10);
						must(!first.server.alive, "S1 lives");
						const since = world.now();
						const wait = secondsUntilTaken(world, second, since);
						must(wait < STALE_SECONDS + 1.5, `the wait was ${wait} s`);
						const coins = first.coins()!;
						must(coins >= acknowledged && coins <= asked, `${coins} coins, of ${acknowledged} to ${asked}`);
						expectOrder(watch);
					});
				});
			}
		}
	});
};
