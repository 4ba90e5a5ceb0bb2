import { memoryBackend } from "../../../src/backend/memory";
import { Profile } from "../../../src/session/profile";
import { DataDriver } from "../../../src/driver/dataDriver";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { TransactionContext } from "../../../src/transaction/context";
import { transaction } from "../../../src/transaction/transaction";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { roundsOf } from "../../../scenarios/cases/scenario";
import { failureOf as errorOf, must } from "../assertions";
import { play } from "../game";
import { coreOf } from "../session/inside";
import { FIVE, MIXED, Parties, Purse, TWO_LOCKED, TWO_LOCKLESS } from "./parties";

/** A cast on one server of a fresh world. */
function open(cast: Parties["cast"], body: (parties: Parties, world: World) => void): World {
	return simulate({ seed: 1 }, (world) => body(new Parties(world, cast), world));
}

function writes({ world, since }: Parties, more: { readonly store?: string } = {}): number {
	return world.trace.durableWrites({ service: "DataStore", since, ...more });
}

/** What `body` throws, run on the parties' server. */
function thrownBy({ host }: Parties, body: () => void): string {
	const thrown = host.server.run(() => {
		const [isOk, why] = pcall(body);
		return { isOk, why };
	});
	must(!thrown.isOk, "it did not throw");
	return tostring(thrown.why);
}

function hasText(text: string, part: string): void {
	must(text.find(part, 1, true)[0] !== undefined, `"${text}" does not say "${part}"`);
}

export = () => {
	describe("a transaction", () => {
		it("commits, and gives every participant its new data", () => {
			open(FIVE, (parties) => {
				expect(parties.run().unwrap()).to.equal("committed");
				parties.profiles.forEach((profile, index) => {
					expect(parties.outcomeOf(profile.data, parties.cast[index])).to.equal("committed");
				});
			});
		});

		it("cancels without writing data if its function returns false", () => {
			open(MIXED, (parties) => {
				const { host, profiles } = parties;
				const before = parties.cast.map((party) => parties.record(party).Data);
				const result = host.server.run(() =>
					transaction(profiles, (ctx) => {
						for (const profile of profiles) ctx.set(profile, { coins: 0, items: [] });
						return false;
					}),
				);
				expect(result.unwrap()).to.equal(false);
				parties.cast.forEach((party, index) => {
					const record = parties.record(party);
					expect((record.Data as Purse).coins).to.equal((before[index] as Purse).coins);
					expect(record.Lock?.Tx).never.to.equal(true);
				});
			});
		});

		it("returns frozen data from get, stages data with set, and treats the same table as unchanged", () => {
			open(TWO_LOCKED, (parties) => {
				const [a, b] = parties.profiles;
				const result = parties.host.server.run(() =>
					transaction([a, b], (ctx) => {
						const [isOk] = pcall(() => ((ctx.get(a) as { coins: number }).coins = 1));
						must(!isOk, "the data were not frozen");
						ctx.set(a, { coins: 1, items: [] });
						must(ctx.get(a).coins === 1, "set was not staged");
						ctx.set(b, ctx.get(b));
					}),
				);
				expect(result.unwrap()).to.equal("committed");
				expect(writes(parties)).to.equal(1);
			});
		});

		it("accepts any handle of a lockless key in get and set", () => {
			play((lobby) => {
				const [first, second] = [1, 2].map(() => lobby.driver.lockless("Bank").unwrap());
				const add = (ctx: TransactionContext) => {
					for (const handle of [second, first, second]) ctx.set(handle, { coins: ctx.get(handle).coins + 1 });
				};
				lobby.run(() => transaction([first], add)).unwrap();
				expect(lobby.run(() => lobby.driver.peek("Bank")).unwrap()?.coins).to.equal(3);
			});
		});

		it("uses a single write and no marker if it changes only one profile", () => {
			for (const cast of [TWO_LOCKED, MIXED, TWO_LOCKLESS]) {
				open(cast, (parties) => {
					const { profiles, host, world, since } = parties;
					const [first] = profiles;
					host.server
						.run(() => transaction(profiles, (ctx) => ctx.set(first, { coins: 7, items: [] })))
						.unwrap();
					expect(world.trace.count({ service: "DataStore", store: MARKER_STORE, since })).to.equal(0);
					expect((parties.record(cast[0]).Data as Purse).coins).to.equal(7);
					expect(parties.record(cast[0]).Meta.TransactionIds?.size()).to.equal(1);
				});
			}
		});

		it("rule 6.5: writes no data if it changes nothing, and then commits only if it returns true", () => {
			open(TWO_LOCKED, (parties) => {
				const { profiles, host } = parties;
				expect(host.server.run(() => transaction(profiles, () => true)).unwrap()).to.equal("committed");
				expect(host.server.run(() => transaction(profiles, () => {})).unwrap()).to.equal(false);
				expect(writes(parties)).to.equal(0);
			});
		});

		it("rule 6.5: also saves a profile's earlier unsaved changes, so that the data that it read is durable", () => {
			open(TWO_LOCKED, (parties, world) => {
				const { profiles, host, cast } = parties;
				const [a, b] = profiles as unknown as [Profile<Purse>, Profile<Purse>];
				host.server.run(() => a.update((data) => ({ ...data, coins: 500 }))).unwrap();
				host.server
					.run(() => transaction([a, b], (ctx) => ctx.set(b, { coins: ctx.get(a).coins, items: [] })))
					.unwrap();
				host.server.crash();
				const fresh = parties.another();
				world.wait(20);
				expect(fresh.load(cast[0]).unwrap().data.coins).to.equal(500);
				expect(fresh.load(cast[1]).unwrap().data.coins).to.equal(500);
			});
		});

		it("in the positional form, passes a list of data to a function that returns a new list or false", () => {
			open(TWO_LOCKED, (parties) => {
				const { host } = parties;
				const profiles = parties.profiles as unknown as [Profile<Purse>, Profile<Purse>];
				const driver = host.driver("Players");
				const give = (coins: number) =>
					host.server.run(() =>
						driver.transaction(profiles, ([mine, yours]) =>
							coins > mine.coins
								? false
								: [
										{ ...mine, coins: mine.coins - coins },
										{ ...yours, coins: yours.coins + coins },
									],
						),
					);
				expect(give(5).unwrap()).to.equal("committed");
				expect(give(500).unwrap()).to.equal(false);
				expect(profiles[0].data.coins).to.equal(95);
				expect(profiles[1].data.coins).to.equal(105);
			});
		});
	});

	describe("a transaction's request count", () => {
		const costs: ReadonlyArray<readonly [string, Parties["cast"], number, number, number]> = [
			["2 locked", TWO_LOCKED, 3, 2, 6],
			["1 locked, 1 lockless", MIXED, 4, 3, 7],
			["2 lockless", TWO_LOCKLESS, 5, 3, 8],
			["5 mixed", FIVE, 8, 3, 14],
		];
		for (const [name, cast, durable, rounds, inAll] of costs) {
			it(`${name}: ${durable} durable writes in ${rounds} rounds before it returns, and ${inAll} requests in total`, () => {
				open(cast, (parties, world) => {
					parties.run().unwrap();
					expect(writes(parties)).to.equal(durable);
					const { since } = parties;
					expect(roundsOf(world.trace.select({ service: "DataStore", wrote: true, since }))).to.equal(rounds);
					world.wait(100);
					const requests = world.trace.select({ service: "DataStore", since: parties.since });
					expect(requests.filter((call) => call.wrote).size()).to.equal(inAll);
					expect(parties.markers().size()).to.equal(0);
					parties.audit("committed");
				});
			});
		}
	});

	describe("a transaction fails", () => {
		it("rule 6.5: with busy if a profile is in another transaction, which still commits", () => {
			open(MIXED, (parties, world) => {
				parties.start();
				const again = errorOf(parties.run());
				expect(again.type).to.equal("busy");
				world.wait(5);
				expect(parties.answered().unwrap()).to.equal("committed");
			});
		});

		it("with released for a released profile, and with profile_closed for a closed lockless one", () => {
			open(MIXED, (parties) => {
				const { host, profiles } = parties;
				const [player, guild] = profiles as unknown as [Profile<Purse>, LocklessProfile<Purse>];
				host.server.run(() => player.release()).unwrap();
				expect(errorOf(parties.run()).type).to.equal("released");
				host.server.run(() => guild.close()).unwrap();
				const alone = host.server.run(() => transaction([guild], () => {}));
				expect(errorOf(alone).type).to.equal("profile_closed");
			});
		});

		it("with aborted and the cause invalid_data for unstorable data, and releases its locks", () => {
			open(MIXED, (parties) => {
				const { host, profiles, cast } = parties;
				const result = host.server.run(() =>
					transaction(profiles, (ctx) => {
						ctx.set(profiles[0], { coins: 1, items: [] });
						ctx.set(profiles[1], { coins: 0 / 0, items: [] });
					}),
				);
				const problem = errorOf(result);
				expect(problem.type).to.equal("aborted");
				expect(problem.cause?.type).to.equal("invalid_data");
				expect(parties.record(cast[1]).Lock).to.equal(undefined);
				parties.audit("aborted");
			});
		});

		it("without a write if its only changed profile gets unstorable data", () => {
			open(TWO_LOCKED, (parties) => {
				const { host, profiles } = parties;
				const result = host.server.run(() =>
					transaction(profiles, (ctx) => ctx.set(profiles[0], { coins: 0 / 0, items: [] })),
				);
				expect(errorOf(result).cause?.type).to.equal("invalid_data");
				expect(writes(parties)).to.equal(0);
			});
		});

		it("with the size in its message if the old and new data do not fit in one record together", () => {
			open(TWO_LOCKED, (parties) => {
				const { host, profiles } = parties;
				const big = string.rep("x", 2_200_000);
				host.server
					.run(() => (profiles[0] as Profile<Purse>).update((data) => ({ ...data, items: [big] })))
					.unwrap();
				const result = host.server.run(() =>
					transaction(profiles, (ctx) => {
						ctx.set(profiles[0], { coins: 1, items: [`y${big}`] });
						ctx.set(profiles[1], { coins: 1, items: [] });
					}),
				);
				const problem = errorOf(result);
				expect(problem.cause?.type).to.equal("invalid_data");
				hasText(problem.message, "2200");
				expect(writes(parties)).to.equal(0);
			});
		});
	});

	it("rule 6.5: a transaction that changes one profile aborts if an unchanged participant has lost its lock", () => {
		open(TWO_LOCKED, (parties, world) => {
			const { host, profiles, cast } = parties;
			const record = parties.record(cast[1]);
			const Lock = { ...record.Lock!, JobId: "elsewhere", Token: "x" };
			world.store(cast[1].store).set(cast[1].key, { ...record, Lock });
			const result = host.server.run(() =>
				transaction(profiles, (ctx) => ctx.set(profiles[0], { coins: 1, items: [] })),
			);
			expect(errorOf(result).type).to.equal("aborted");
			expect(errorOf(result).cause?.type).to.equal("lock_lost");
			expect((parties.record(cast[0]).Data as Purse).coins).to.equal(100);
		});
	});

	it("rule 6.2: an abort leaves its marker for later readers of the prepared records", () => {
		open(TWO_LOCKED, (parties, world) => {
			const { store, key } = TWO_LOCKED[1];
			parties.fault({ store, key, op: "UpdateAsync", effect: "failBefore" });
			expect(errorOf(parties.run({ retryAttempts: 2, retryBase: 0.5 })).type).to.equal("aborted");
			world.wait(2);
			must(parties.record(TWO_LOCKED[0]).Pending !== undefined, "nothing was prepared");
			expect(parties.markers().size()).to.equal(1);
			expect(world.store(MARKER_STORE).get(parties.markers()[0])).to.equal("aborted");
		});
	});

	it("rule 6.5: an abort releases the lock on a lockless key, even if its prepare failed", () => {
		open(MIXED, (parties, world) => {
			const { store, key } = MIXED[1];
			parties.fault({ store, key, op: "UpdateAsync", nth: 2, count: 2, effect: "failBefore" });
			expect(errorOf(parties.run({ retryAttempts: 2, retryBase: 0.5 })).type).to.equal("aborted");
			world.wait(3);
			expect(parties.record(MIXED[1]).Lock).to.equal(undefined);
		});
	});

	it("rule 1.4: a late write cannot restore a released transaction lock, and a flush clears an orphaned one", () => {
		open(MIXED, (parties, world) => {
			const [, guild] = MIXED;
			const { store, key } = guild;
			parties.fault({ store, key, op: "UpdateAsync", count: 1, effect: "landLate", seconds: 60 });
			expect(parties.run().unwrap()).to.equal("committed");
			const profile = parties.profiles[1] as LocklessProfile<Purse>;
			const add = () =>
				parties.host.server.run(() => {
					profile.increment("coins", 1).unwrap();
					return profile.save();
				});
			// Takes the stamp away by which a lock under that token would recognize itself as given back.
			add().unwrap();
			world.wait(100);
			const record = parties.record(guild);
			expect(record.Lock).to.equal(undefined);
			const { jobId: JobId, platform } = parties.host.server;
			const Lock = { JobId, Token: "orphan", Turn: record.Meta.Turn, Seq: 0, Time: platform.time(), Tx: true };
			world.store(store).set(key, { ...record, Lock });
			const since = world.now();
			add().unwrap();
			must(world.now() - since < 1, `it waited ${world.now() - since} s`);
			expect(parties.record(guild).Lock).to.equal(undefined);
			expect((parties.record(guild).Data as Purse).coins).to.equal(103);
		});
	});

	it("rule 1.1: a lock renewal waits for a single-profile transaction's retry, which succeeds", () => {
		open([TWO_LOCKED[0]], (parties, world) => {
			const [{ store, key }] = parties.cast;
			const [profile] = parties.profiles as unknown as [Profile<Purse>];
			const outage = parties.fault({ store, key, effect: "failBefore" });
			const set = () => transaction([profile], (ctx) => ctx.set(profile, { coins: 7, items: [] }));
			expect(errorOf(parties.host.server.run(set)).type).to.equal("undecided");
			outage.remove();
			const again = parties.fault({ store, key, op: "UpdateAsync", count: 1, effect: "delay", seconds: 3 });
			world.waitUntil(() => again.hits === 1, 60);
			parties.host.server.run(() => coreOf(profile).writes.queue.renewNow());
			world.wait(10);
			expect(profile.data.coins).to.equal(7);
			parties.host.server.run(() => profile.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
			parties.host.close();
			expect((parties.record(parties.cast[0]).Data as Purse).coins).to.equal(8);
		});
	});

	it("rule 6.2: the marker stays if a late prepare can still reach a closed lockless profile", () => {
		open(MIXED, (parties, world) => {
			const [player, guild] = MIXED;
			const { store, key } = guild;
			const { host } = parties;
			// Its prepare is on its way for long, and nothing else of it lands.
			const prepare = { store, key, op: "UpdateAsync", nth: 2, count: 1 } as const;
			const late = parties.fault({ ...prepare, effect: "landLate", seconds: 150 });
			parties.fault({ store, key, op: "UpdateAsync", nth: 3, effect: "failBefore" });
			parties.start({ retryAttempts: 6 });
			world.waitUntil(() => late.hits === 1, 5);
			// The close waits for the transaction for a while, and then no longer.
			host.server.spawn(() => host.driver(store).close());
			expect(errorOf(parties.answered()).type).to.equal("aborted");
			world.waitUntil(() => parties.record(guild).Pending !== undefined, 200);
			must(parties.record(player).Pending === undefined, "the player was not tidied");
			expect(world.store(MARKER_STORE).get(parties.record(guild).Pending!.Id)).to.equal("aborted");
		});
	});

	describe("misuse releases all locks, writes nothing and throws", () => {
		const misuse: ReadonlyArray<readonly [string, string, (parties: Parties) => void]> = [
			["no profiles", "one or more", () => transaction([], () => {})],
			["a participant that is not a profile", "opened", () => transaction([{} as never], () => {})],
			["no function", "function", ({ profiles }) => transaction(profiles, undefined as never)],
			["an unknown option", "txTTL", ({ profiles }) => transaction(profiles, () => {}, { txTTL: 1 } as never)],
			[
				"an option of the wrong kind",
				"lockTtlSeconds",
				({ profiles }) => transaction(profiles, () => {}, { lockTtlSeconds: 0 }),
			],
			[
				"ctx.set without data",
				"next data",
				({ profiles }) => transaction(profiles, (ctx) => ctx.set(profiles[1], undefined as never)),
			],
			[
				"rule 10.4: ctx.get of a profile that is not a participant",
				"of this transaction",
				({ profiles }) =>
					transaction([profiles[1]], (ctx) => {
						ctx.get(profiles[0]);
					}),
			],
			[
				"update inside the callback",
				"inside",
				({ profiles }) =>
					transaction(profiles, () => {
						(profiles[0] as Profile<Purse>).update((data) => data);
					}),
			],
			[
				"increment of a lockless profile inside the callback",
				"inside",
				({ profiles }) =>
					transaction(profiles, () => {
						(profiles[1] as LocklessProfile<Purse>).increment("coins", 1);
					}),
			],
			[
				"save inside the callback",
				"inside",
				({ profiles }) =>
					transaction(profiles, () => {
						profiles[0].save();
					}),
			],
			[
				"save of a lockless profile inside the callback",
				"inside",
				({ profiles }) =>
					transaction(profiles, () => {
						profiles[1].save();
					}),
			],
			["a callback that throws", "my own", ({ profiles }) => transaction(profiles, () => error("my own", 0))],
			[
				"a callback that yields",
				"yielded",
				({ profiles, host }) =>
					transaction(profiles, () => {
						host.server.platform.task.wait(1);
					}),
			],
		];
		for (const [title, part, body] of misuse) {
			it(title, () => {
				open(MIXED, (parties, world) => {
					hasText(
						thrownBy(parties, () => body(parties)),
						part,
					);
					for (const party of parties.cast) must(parties.record(party).Lock?.Tx !== true, "a lock is left");
					parties.audit("aborted");
					world.wait(1);
					expect(parties.run().unwrap()).to.equal("committed");
				});
			});
		}

		it("using ctx after the callback has returned", () => {
			open(TWO_LOCKED, (parties) => {
				const { profiles, host } = parties;
				let late: (() => void) | undefined;
				host.server
					.run(() =>
						transaction(profiles, (ctx) => {
							late = () => ctx.set(profiles[0], { coins: 1, items: [] });
						}),
					)
					.unwrap();
				hasText(thrownBy(parties, late!), "after the transaction's function");
			});
		});

		it("profiles of two platforms", () => {
			open(TWO_LOCKED, (parties, world) => {
				const other = parties.another();
				world.wait(20);
				const theirs = other.server.run(() => other.driver("Players").load("C")).unwrap();
				hasText(
					thrownBy(parties, () => transaction([parties.profiles[0], theirs], () => {})),
					"one server",
				);
			});
		});

		it("rule 6.1: drivers with different marker stores", () => {
			open(TWO_LOCKED, (parties) => {
				const { host } = parties;
				const elsewhere = host.server.run(() => {
					const { platform } = host.server;
					return new DataDriver<Purse>({
						name: "Elsewhere",
						defaults: { coins: 0, items: [] },
						backend: memoryBackend(),
						platform,
					}).lockless("K");
				});
				hasText(
					thrownBy(parties, () => transaction([parties.profiles[0], elsewhere.unwrap()], () => {})),
					"markers",
				);
			});
		});

		it("the positional form with another driver's profile, or returning data for too few profiles", () => {
			open(FIVE, (parties) => {
				const driver = parties.host.driver("Players");
				const profiles = parties.profiles as unknown as ReadonlyArray<Profile<Purse>>;
				hasText(
					thrownBy(parties, () => driver.transaction([profiles[0], profiles[4]], (data) => data)),
					"this driver",
				);
				hasText(
					thrownBy(parties, () => driver.transaction([profiles[0], profiles[1]], ([first]) => [first])),
					"all 2 profiles",
				);
			});
		});
	});
};
