import { trade } from "../../../src/transaction/trade";
import { txTokens } from "../../../src/recovery/txLock";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf as errorOf, must as check, near, same } from "../assertions";
import { donation, foreignPending, foreignTxLock, Hall, KEY, logOf, mark, put, stored, STORE, USUAL } from "./guilds";

export = () => {
	describe("lockless: rule 2.3, a key with a session lock", () => {
		it("save immediately returns lockless_locked with the holder, and the edit is stored after the release", () => {
			simulate({}, (world) => {
				const owner = new Hall(world);
				const profile = owner.server.run(() => owner.driver.load(KEY)).unwrap();
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const since = world.now();
				const locked = errorOf(hall.save(guild));
				same(locked.type, "lockless_locked", "the error");
				same(locked.holder?.jobId, owner.server.jobId, "the holder");
				check(world.now() - since < 1, "it was not answered at once");
				owner.server.run(() => profile.release()).unwrap();
				world.wait(40);
				same(logOf(world), "a", "stored");
			});
		});

		it("a flush clears the lock once it has expired, and warns", () => {
			simulate({}, (world) => {
				put(world, { Lock: { JobId: "elsewhere", Token: "t1", Turn: 1, Seq: 0, Time: 0 } });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				same(errorOf(hall.save(guild)).type, "lockless_locked", "while it is young");
				world.wait(280);
				same(logOf(world), "a", "stored");
				same(stored(world)?.Lock, undefined, "the lock");
				check(
					hall.server.warnings.some((warning) => warning.find("elsewhere", 1, true)[0] !== undefined),
					"nobody was told",
				);
			});
		});

		for (const [title, isAlive] of [
			["save returns lockless_locked for an expired lock whose holder still has a heartbeat", true],
			["save succeeds once a crashed holder's lock has expired", false],
		] as const) {
			it(title, () => {
				simulate({}, (world) => {
					const [owner, hall] = [new Hall(world), new Hall(world)];
					for (const { server, driver } of [owner, hall]) server.run(() => driver.attach());
					world.wait(20);
					owner.server.run(() => owner.driver.load(KEY)).unwrap();
					same(stored(world)?.Lock?.Presence, true, "the flag");
					if (isAlive) world.faults.add({ service: "DataStore", server: owner.server, effect: "failBefore" });
					else owner.server.crash();
					world.wait(620);
					const guild = hall.open();
					hall.give(guild, "a");
					const saved = hall.save(guild);
					if (isAlive) same(errorOf(saved).type, "lockless_locked", "the error");
					else saved.unwrap();
				});
			});
		}

		it("rule I1: a session whose expired lock a flush has cleared ends without overwriting that flush", () => {
			simulate({}, (world) => {
				const owner = new Hall(world, { handoff: false });
				const profile = owner.server.run(() => owner.driver.load(KEY)).unwrap();
				owner.server.run(() => profile.update(donation("lost", 100)));
				const cut = world.faults.add({ service: "DataStore", server: owner.server, effect: "failBefore" });
				world.wait(300);
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				cut.remove();
				world.wait(100);
				same(logOf(world), "a", "stored");
				check(!profile.active, "the session goes on");
			});
		});
	});

	describe("lockless: a key that a transaction has locked", () => {
		it("save waits until the lock is released, and then succeeds", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock({ Expires: 100 }) });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.wait(30);
				check(saved.answer === undefined, "it did not wait");
				put(world, { Data: { bank: 1, log: ["tx"] } });
				world.waitUntil(() => saved.answer !== undefined, 1.5);
				saved.answer!.unwrap();
				same(logOf(world), "tx a", "stored");
			});
		});

		for (const [expires, seconds] of [
			[undefined, 10],
			[20, 20],
		] as const) {
			it(`save clears an abandoned lock after ${seconds} s (lockTtlSeconds: ${expires})`, () => {
				simulate({}, (world) => {
					put(world, { Lock: foreignTxLock({ Expires: expires }) });
					const hall = new Hall(world);
					const guild = hall.open();
					hall.give(guild, "a");
					const saved = hall.start(() => guild.save());
					world.waitUntil(() => saved.answer !== undefined, 60);
					near(saved.answeredAt, seconds, 1.6, "the answer");
					same(logOf(world), "a", "stored");
					same(stored(world)?.Lock, undefined, "the lock");
				});
			});
		}

		it("on a backend without a clock, save treats the lock as expired after waiting 10 s", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { backend: "Memory" });
				const guild = hall.open();
				// A transaction on this server takes the lock and never releases it.
				hall.server.run(() => guild.lock("gone", USUAL)).unwrap();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.waitUntil(() => saved.answer !== undefined, 60);
				near(saved.answeredAt, 10, 1.6, "the answer");
			});
		});

		it("rule 1.4: save immediately clears this server's own lock if no running transaction owns it", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				put(world, { Lock: foreignTxLock({ JobId: hall.server.jobId }) });
				const guild = hall.open();
				hall.give(guild, "a");
				const since = world.now();
				hall.save(guild).unwrap();
				check(world.now() - since < 1, "it waited");
				same(stored(world)?.Lock, undefined, "the lock");
			});
		});

		it("save waits for the lock of a transaction that is running on the same server", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				put(world, { Lock: foreignTxLock({ JobId: hall.server.jobId }) });
				hall.server.run(() => txTokens(hall.server.platform).add("tx1"));
				const guild = hall.open();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.wait(5);
				check(saved.answer === undefined, "it did not wait");
				put(world, {});
				world.waitUntil(() => saved.answer !== undefined, 1.5);
				same(logOf(world), "a", "stored");
			});
		});
	});

	describe("lockless: rule 6.3, a key with another server's unfinished commit", () => {
		it("save waits until the transaction commits, and then applies the edit to its result", () => {
			simulate({}, (world) => {
				put(world, { Pending: foreignPending() });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.wait(20);
				check(saved.answer === undefined, "it did not wait");
				const version = world.store(STORE).info(KEY)!.version;
				mark(world, "x1", "committed");
				world.waitUntil(() => saved.answer !== undefined, 3);
				saved.answer!.unwrap();
				same(logOf(world), "tx a", "stored");
				same(stored(world)?.Pending, undefined, "Pending");
				check(world.store(STORE).info(KEY)!.version !== version, "nothing was written");
			});
		});

		it("save aborts a transaction that is still undecided after 60 s, and stores the edit", () => {
			simulate({}, (world) => {
				put(world, { Pending: foreignPending() });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.waitUntil(() => saved.answer !== undefined, 100);
				near(saved.answeredAt, 60, 2.5, "the answer");
				saved.answer!.unwrap();
				same(logOf(world), "a", "stored");
				same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
			});
		});

		it("fetch and save recover a crashed session's trade from its journal before applying the edit", () => {
			simulate({}, (world) => {
				const seller = new Hall(world, { handoff: false });
				const { driver } = seller;
				const [a, b] = [KEY, "Guild_2"].map((key) => seller.server.run(() => driver.load(key)).unwrap());

				// The settle of the first never lands, and the server dies.
				const dies = world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: KEY,
					durableOnly: true,
					nth: 2,
					effect: "crashBefore",
				});
				seller.server.spawn(() => trade(a, b, (x, y) => [donation("sold")(x), donation("bought")(y)]));
				world.waitUntil(() => dies.hits === 1, 30);
				world.wait(300);
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const fetched = hall.fetch(guild).unwrap();
				same(fetched.log.join(" "), "sold a", "as fetched");
				hall.save(guild).unwrap();
				same(logOf(world), "sold a", "stored");
				same(stored(world)?.Meta.PendingTransaction, undefined, "the pointer");
			});
		});
	});

	describe("lockless: driver.load of a key that a transaction has locked (rule 2.3)", () => {
		it("with waitForLock loads once the lock is released, without sending a release request", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock({ Expires: 100 }) });
				const hall = new Hall(world);
				hall.server.run(() => hall.driver.attach());
				const loading = hall.start(() => hall.driver.load(KEY, { waitForLock: true }));
				world.wait(8);
				check(loading.answer === undefined, "it did not wait");
				same(world.trace.count({ op: "PublishAsync" }), 0, "requests");
				put(world, { Data: { bank: 3, log: [] } });
				world.waitUntil(() => loading.answer !== undefined, 3);
				same(loading.answer!.unwrap().data.bank, 3, "the bank");
			});
		});

		it("with waitForLock takes over the lock when it expires after 10 s", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock() });
				const hall = new Hall(world);
				const loading = hall.start(() => hall.driver.load(KEY, { waitForLock: true }));
				world.waitUntil(() => loading.answer !== undefined, 30);
				loading.answer!.unwrap();
				near(loading.answeredAt, 10, 2.5, "the answer");
			});
		});

		it("with waitForLock takes over the lock after waiting 10 s on a backend without a clock", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { backend: "Memory" });
				const guild = hall.open();
				hall.server.run(() => guild.lock("gone", USUAL)).unwrap();
				hall.close(guild).unwrap();
				const since = world.now();
				hall.server.run(() => hall.driver.load(KEY, { waitForLock: true })).unwrap();
				near(world.now() - since, 10, 2.5, "the wait");
			});
		});

		it("without waitForLock returns profile_locked and mentions the transaction, until the lock expires", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock() });
				const hall = new Hall(world);
				const refused = errorOf(hall.server.run(() => hall.driver.load(KEY)));
				same(refused.type, "profile_locked", "the error");
				check(refused.message.find("transaction", 1, true)[0] !== undefined, refused.message);
				world.wait(11);
				hall.server.run(() => hall.driver.load(KEY)).unwrap();
			});
		});
	});
};
