import { txTokens } from "../../../src/recovery/txLock";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf as errorOf, must as check, near, same } from "../assertions";
import {
	breakFlushes,
	foreignPending,
	foreignTxLock,
	GuildData,
	Hall,
	KEY,
	logOf,
	put,
	stored,
	USUAL,
	writesOf,
} from "./guilds";

export = () => {
	describe("lockless: rule 6.5, locking a key for a transaction", () => {
		it("flushes the queued edits, takes the lock and returns the data in a single write", () => {
			simulate({}, (world) => {
				put(world, { Data: { bank: 5, log: [] } });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const since = world.now();
				same(hall.server.run(() => guild.lock("t", USUAL)).unwrap(), "taken", "the answer");
				same(writesOf(world, since), 1, "writes");
				same(guild.snapshot.bank, 6, "the snapshot");
				same((stored(world)!.Data as GuildData).bank, 6, "stored");
				const { Lock, Meta } = stored(world)!;
				same(Lock?.Token, "t", "the lock's token");
				same(Lock?.Tx, true, "Tx");
				same(Lock?.Turn, guild.lockedMeta.Turn, "the lock's turn");
				same(Meta.Turn, 2, "the turn");
				check(txTokens(hall.server.platform).has("t"), "the token is not known to be running");
			});
		});

		it("leaves an edit made during that write queued, and out of the transaction's data", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				breakFlushes(world, { effect: "delay", seconds: 2 });
				hall.give(guild, "a");
				const locking = hall.start(() => guild.lock("t", USUAL));
				world.wait(1);
				hall.give(guild, "b");
				world.waitUntil(() => locking.answer !== undefined);
				same(guild.snapshot.log.join(" "), "a", "the snapshot");
				same(guild.data?.log.join(" "), "a b", "the data");
				same(guild.countQueued(), 1, "queued");
			});
		});

		it("succeeds with a single stored write if the first response is lost", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				breakFlushes(world, { effect: "loseAnswer", count: 1 });
				same(hall.server.run(() => guild.lock("t", USUAL)).unwrap(), "taken", "the answer");
				same(writesOf(world, 0, KEY), 1, "writes");
				same(guild.snapshot.bank, 1, "the snapshot");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("returns busy if another transaction has the lock, immediately or after waiting until its deadline", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock({ Expires: 1000 }) });
				const hall = new Hall(world);
				const guild = hall.open();
				same(
					errorOf(hall.server.run(() => guild.lock("t", { ...USUAL, waits: false }))).type,
					"busy",
					"the answer",
				);
				const since = world.now();
				const bounded = { ...USUAL, deadline: hall.server.platform.clock() + 40 };
				same(errorOf(hall.server.run(() => guild.lock("t", bounded))).type, "busy", "after the wait");
				near(world.now() - since, 40, 2, "the wait");
			});
		});

		it("returns lockless_locked under a session lock, and roblox if every attempt fails", () => {
			simulate({}, (world) => {
				const owner = new Hall(world);
				const profile = owner.server.run(() => owner.driver.load(KEY)).unwrap();
				const hall = new Hall(world);
				const guild = hall.open();
				same(errorOf(hall.server.run(() => guild.lock("t", USUAL))).type, "lockless_locked", "under a session");
				owner.server.run(() => profile.release()).unwrap();
				breakFlushes(world, { effect: "failBefore" });
				const since = world.now();
				const short = { ...USUAL, retry: { attempts: 3, base: 1 } };
				same(errorOf(hall.server.run(() => guild.lock("t2", short))).type, "roblox", "while the store fails");
				near(world.now() - since, 3, 0.5, "the tries");
			});
		});

		it("rule 6.3: first aborts another server's expired transaction", () => {
			simulate({}, (world) => {
				put(world, { Pending: foreignPending({ Expires: 5 }) });
				const hall = new Hall(world);
				const guild = hall.open();
				same(hall.server.run(() => guild.lock("t", USUAL)).unwrap(), "taken", "the answer");
				same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
				same(stored(world)?.Pending, undefined, "Pending");
			});
		});
	});

	describe("lockless: while a transaction is using the profile", () => {
		it("no flush runs, and a waiting save succeeds afterwards", () => {
			simulate({}, (world) => {
				put(world, { Lock: foreignTxLock({ Expires: 1000 }) });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				const saved = hall.start(() => guild.save());
				world.wait(3);
				const since = world.now();
				check(
					hall.server.run(() => guild.reserve()),
					"it is not reserved",
				);
				same(
					hall.server.run(() => guild.reserve()),
					false,
					"reserved twice",
				);
				hall.server.run(() => guild.queue.take(() => {}));
				put(world, {});
				world.wait(30);
				same(world.trace.count({ op: "UpdateAsync", key: KEY, since }), 0, "tries while it is held");
				check(saved.answer === undefined, "the save was answered");
				hall.server.run(() => guild.unreserve());
				world.waitUntil(() => saved.answer !== undefined, 2);
				saved.answer!.unwrap();
				same(logOf(world), "a", "stored");
			});
		});

		it("update queues without waiting, but throws while the transaction's function runs", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				check(
					hall.server.run(() => guild.reserve()),
					"it is not reserved",
				);
				hall.give(guild, "a");
				guild.setPhase("deciding");
				const [isOk, why] = pcall(() => hall.give(guild, "b"));
				check(!isOk && tostring(why).find("transaction", 1, true)[0] !== undefined, tostring(why));
				same(guild.countQueued(), 1, "queued");
			});
		});

		it("queued edits are reapplied on top of the transaction's result", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				hall.give(guild, "a");
				hall.server.run(() => guild.rebase({ bank: 50, log: ["tx"] }));
				same(guild.data?.log.join(" "), "tx a", "the data");
				same(guild.data?.bank, 51, "the bank");
			});
		});
	});

	describe("lockless: removing a finished transaction from the record (rules 6.2, 6.3)", () => {
		it("the profile needs a flush until one is confirmed, and then tells the transaction once that it is removed", () => {
			simulate({}, (world) => {
				put(world, { Pending: foreignPending({ Id: "mine" }) });
				const hall = new Hall(world, { flushSeconds: 10 });
				const guild = hall.open();
				const heard = new Array<string>();
				hall.server.run(() =>
					guild.noteDecided(
						{ id: "mine", outcome: "committed" },
						() => heard.push("clean"),
						() => heard.push("given up"),
					),
				);
				check(guild.isDirty(), "it does not count as dirty");
				breakFlushes(world, { effect: "loseAnswer", count: 1 });
				world.waitUntil(() => logOf(world) === "tx", 15);
				same(heard.join(), "", "heard before an answer");
				world.wait(5);
				same(heard.join(), "clean", "heard");
				check(!guild.isDirty(), "it still counts as dirty");
				hall.close(guild).unwrap();
				same(heard.join(), "clean", "heard in the end");
			});
		});

		it("a profile that closes without its last flush tells the transaction that it cannot remove it", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				const heard = new Array<string>();
				breakFlushes(world, { effect: "failBefore", message: "104: Cannot store Dictionary in data store." });
				hall.server.run(() =>
					guild.noteDecided(
						{ id: "mine", outcome: "aborted" },
						() => heard.push("clean"),
						() => heard.push("given up"),
					),
				);
				same(heard.join(), "", "heard before the close");
				hall.close(guild);
				world.waitUntil(() => guild.hasEnded(), 120);
				same(heard.join(), "given up", "heard");
			});
		});

		it("a closed profile tells the transaction at once that it cannot remove it", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				const heard = new Array<string>();
				hall.close(guild).unwrap();
				hall.server.run(() =>
					guild.noteDecided(
						{ id: "mine", outcome: "aborted" },
						() => heard.push("clean"),
						() => heard.push("given up"),
					),
				);
				same(heard.join(), "given up", "heard");
			});
		});
	});

	describe("lockless: rule 6.7, while a transaction's outcome is unknown", () => {
		it("save returns undecided, and edits stay queued until the outcome is known", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { flushSeconds: 5 });
				const guild = hall.open();
				hall.server.run(() => {
					guild.setUndecided(true);
				});
				hall.give(guild, "a");
				same(errorOf(hall.save(guild)).type, "undecided", "save");
				same(
					hall.server.run(() => guild.reserveError()?.type),
					"undecided",
					"a transaction",
				);
				world.wait(60);
				same(stored(world), undefined, "the record");
				hall.server.run(() => {
					guild.setUndecided(false);
				});
				world.wait(40);
				same(logOf(world), "a", "stored");
			});
		});

		it("close returns undecided without writing, and queued edits are stored once the outcome is known", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				hall.server.run(() => {
					guild.setUndecided(true);
				});
				hall.give(guild, "a");
				same(errorOf(hall.close(guild)).type, "undecided", "close");
				same(stored(world), undefined, "the record");
				hall.server.run(() => {
					guild.setUndecided(false);
				});
				world.wait(40);
				same(logOf(world), "a", "stored");
			});
		});
	});
};
