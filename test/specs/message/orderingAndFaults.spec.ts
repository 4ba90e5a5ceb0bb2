import { StoredRecord } from "../../../src/record/types";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { transaction } from "../../../src/transaction/transaction";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { failureOf, must, same } from "../assertions";
import { Coins, Game, KEY, recordOf, SETTLE_SECONDS, STORE, USER } from "../game";
import { coreOf } from "../session/inside";
import { Post, withPosts } from "./post";

/** Plays with a server that can take the lock of the player's last one, which crashed long ago. */
function afterCrash(body: (here: Post, world: World) => void): void {
	withPosts({}, ([here, there], world) => {
		world.wait(SETTLE_SECONDS);
		there.earn(there.join().profile, 5).unwrap();
		there.server.crash();
		world.wait(900);
		body(here, world);
	});
}

// Regression specs for the order of messages and for faults.
export = () => {
	it("rule 9.5: a new server's first messages keep their order although it does not know the DataStore's time yet", () => {
		withPosts({}, ([here], world) => {
			for (const text of ["a", "b", "c"]) here.start(() => here.letter.send(USER, text));
			world.waitUntil(() => here.letters().size() === 5, 20);
			expect(here.letters()).to.equal("a b c");
			expect(world.store(STORE).info(KEY)?.userIds[0]).to.equal(USER);
		});
	});

	it("rule 9.3: 60 messages sent 20 s apart to a player who has just left are all applied", () => {
		withPosts({}, ([here], world) => {
			here.release(here.join().profile).unwrap();
			for (let sent = 0; sent < 60; sent++) {
				here.send(1).unwrap();
				world.wait(20);
			}
			expect(here.coins()).to.equal(60);
			expect(here.waiting()).to.equal(0);
		});
	});

	it("rule 9.7: a send to an offline player's full inbox applies the queued messages, and then its own", () => {
		withPosts({}, ([here], world) => {
			const Inbox = new Array<{ Id: string; Name: string; Value: number }>();
			for (let id = 0; id < 50; id++) Inbox.push({ Id: `1~${id}`, Name: "grant", Value: 1 });
			world.store(STORE).set(KEY, recordOf(0, { Meta: { Turn: 1, Migrations: [], Inbox } }));
			expect(here.send(1).unwrap()).to.equal("applied");
			expect(here.coins()).to.equal(51);
		});
	});

	it("lock_lost reports changes as unsure, not lost, if the only unsaved change is an applied message", () => {
		withPosts({}, ([here], world) => {
			const store = world.store(STORE);
			const Inbox = [{ Id: "1~1", Name: "grant", Value: 1 }];
			store.set(KEY, recordOf(0, { Meta: { Turn: 1, Migrations: [], Inbox } }));
			const { profile } = here.join();
			expect(profile.data.coins).to.equal(1);
			const record = store.get<StoredRecord>(KEY)!;
			const Turn = record.Meta.Turn + 1;
			const Lock = { ...record.Lock!, JobId: "other", Token: "theirs", Turn };
			store.set(KEY, { ...record, Lock, Meta: { ...record.Meta, Turn } });
			const cause = failureOf(here.save(profile));
			same(cause.type, "lock_lost", "the error");
			same(cause.changes, "unsure", "what became of the message");
		});
	});

	it("send with waitSeconds returns queued, not applied, for a message whose function throws", () => {
		withPosts({}, ([here, there], world) => {
			const { player } = here.join();
			expect(here.write("torn", { waitSeconds: 5 }).unwrap()).to.equal("queued");
			expect(here.write("a", { waitSeconds: 5 }).unwrap()).to.equal("applied");
			expect(here.letters()).to.equal("a");
			// Also if it is another server's message of the same id that waits.
			here.write("torn", { id: "torn" }).unwrap();
			world.wait(2);
			expect(there.write("torn", { id: "torn", waitSeconds: 3 }).unwrap()).to.equal("queued");
			here.server.leave(player);
		});
	});

	it("rules 9.16 and T2.4: a message whose change the game has reverted is not applied again after a crash", () => {
		withPosts({}, ([here, there], world) => {
			world.wait(SETTLE_SECONDS);
			const { profile } = there.join();
			const before = profile.data;
			here.write("a").unwrap();
			world.waitUntil(() => profile.data !== before, 5);
			there.run(() => profile.update(() => before)).unwrap();
			world.wait(4);
			there.server.crash();
			expect(here.joinUntilIn().profile.data.letters).to.equal(undefined);
		});
	});

	it("rule 10.3: a committed transaction's message reaches a player on the same server after an outage of their key", () => {
		withPosts({}, ([here], world) => {
			world.store(STORE).set(KEY, recordOf(10));
			const { profile } = here.join();
			const seller = here.join(8).profile;
			world.wait(1);
			here.fault({ key: seller.key, durableOnly: true, nth: 2, effect: "failBefore", until: world.now() + 100 });
			const paid = here.run(() => transaction([profile], (ctx) => ctx.send(here.grant, 8, 4)));
			expect(paid.unwrap()).to.equal("committed");
			expect(seller.data.coins).to.equal(0);
			world.wait(100);
			here.set(seller, 1).unwrap();
			here.save(seller).unwrap();
			world.waitUntil(() => seller.data.coins === 5, 20);
			expect(seller.data.coins).to.equal(5);
		});
	});

	it("a crashed server's player who never returns still receives more messages than an inbox holds", () => {
		withPosts({}, ([here, there], world) => {
			world.wait(SETTLE_SECONDS);
			there.earn(there.join().profile, 5).unwrap();
			world.wait(5);
			there.server.crash();
			world.wait(900);
			for (let sent = 0; sent < 60; sent++) here.send(1).unwrap();
			world.wait(70);
			here.send(1).unwrap();
			expect(here.coins()).to.equal(66);
			expect(here.lock()).to.equal(undefined);
		});
	});

	it("rule 9.5: a message that finds the inbox full is applied before one sent while the inbox is being emptied", () => {
		afterCrash((here, world) => {
			for (let sent = 0; sent < 50; sent++) here.write(".").unwrap();
			here.start(() => here.letter.send(USER, "first"));
			// The lock can last less than the 0.05 s between two checks of `waitUntil`.
			for (let checks = 0; checks < 3000 && !here.holds(); checks++) world.wait(0.01);
			must(here.holds(), "the inbox was not emptied under a lock");
			here.start(() => here.letter.send(USER, "second"));
			world.wait(5);
			const { letters = [] } = here.join().profile.data;
			expect(letters.join(" ").sub(-12)).to.equal("first second");
		});
	});

	it("rule 9.5: a small message does not overtake a large one that is retried because the inbox was full", () => {
		afterCrash((here, world) => {
			const large = string.rep("x", 3600);
			for (let sent = 0; sent < 4; sent++) here.write(large).unwrap();
			for (const text of ["0", large, "small"]) here.start(() => here.letter.send(USER, text));
			world.wait(5);
			const { letters = [] } = here.join().profile.data;
			expect(letters.map((text) => text.size()).join(" ")).to.equal("3600 3600 3600 3600 1 3600 5");
		});
	});

	it("a small message is queued although a larger one sent before it returns inbox_full", () => {
		withPosts({}, ([here, there], world) => {
			world.wait(SETTLE_SECONDS);
			there.join();
			for (let sent = 0; sent < 3; sent++) here.write(`torn${string.rep("x", 3900)}`).unwrap();
			const answers = new Array<string>();
			for (const text of ["0", string.rep("x", 4000), "small"]) {
				here.start(() => {
					const answer = here.letter.send(USER, text);
					answers.push(answer.success ? answer.value : answer.error.type);
				});
			}
			world.wait(5);
			expect(answers.join(" ")).to.equal("queued queued inbox_full");
		});
	});

	it("rule T3.2: an autosave stores the newest data after the game has reverted a message's change", () => {
		withPosts({}, ([here], world) => {
			const [profile, friend] = [here.join().profile, here.join(8).profile];
			world.wait(SETTLE_SECONDS);
			here.set(profile, 10).unwrap();
			here.save(profile).unwrap();
			const before = profile.data;
			here.send(3).unwrap();
			world.wait(4);
			here.run(() => profile.update(() => before)).unwrap();
			here.save(profile).unwrap();
			here.set(profile, 11).unwrap();
			here.set(friend, 1).unwrap();
			// As an autosave does.
			here.run(() => coreOf(profile).writes.queue.keepUp());
			world.wait(2);
			expect(here.coins()).to.equal(11);
		});
	});

	it("a send to a full inbox returns inbox_full and does not take a running server's lock", () => {
		withPosts({}, ([here, there], world) => {
			world.wait(SETTLE_SECONDS);
			const { profile } = there.join();
			for (let sent = 0; sent < 50; sent++) here.write("torn").unwrap();
			expect(failureOf(here.write("torn")).type).to.equal("inbox_full");
			expect(profile.active).to.equal(true);
			expect(there.holds()).to.equal(true);
		});
	});

	it("a send to a full inbox whose thread the game cancels leaves no profile open", () => {
		withPosts({}, ([here], world) => {
			world.wait(SETTLE_SECONDS);
			const Inbox = new Array<{ Id: string; Name: string; Value: number }>();
			for (let id = 0; id < 75; id++) Inbox.push({ Id: `1~${id}`, Name: "unknown", Value: 1 });
			world.store(STORE).set(KEY, recordOf(0, { Meta: { Turn: 1, Migrations: [], Inbox } }));
			const { task: lib } = here.server.platform;
			let sending: thread | undefined;
			here.fault({ op: "UpdateAsync", key: KEY, effect: "delay", seconds: 1, stage: "respond" });
			here.run(() => {
				sending = lib.spawn(() => here.grant.send(USER, 1));
			});
			world.waitUntil(() => here.holds(), 30);
			must(here.holds(), "no lock taken");
			here.run(() => lib.cancel(sending!));
			world.wait(60);
			must(here.driver.get(KEY) === undefined && here.lock() === undefined, "the lock stays");
		});
	});

	it("a restoreAt whose thread the game cancels leaves no profile open", () => {
		withPosts({}, ([here], world) => {
			world.store(STORE).set(KEY, recordOf(5));
			world.wait(SETTLE_SECONDS);
			const moment = here.server.platform.time() - 5;
			const { task: lib } = here.server.platform;
			let sending: thread | undefined;
			here.fault({ op: "UpdateAsync", key: KEY, effect: "delay", seconds: 1, stage: "respond" });
			here.run(() => {
				sending = lib.spawn(() => here.driver.restoreAt(KEY, moment));
			});
			world.waitUntil(() => here.record()!.Meta.Turn === 2, 30);
			here.run(() => lib.cancel(sending!));
			world.wait(60);
			must(here.driver.get(KEY) === undefined && here.lock() === undefined, "the lock stays");
			expect(here.load().data.coins).to.equal(5);
		});
	});

	it("a transaction's message does not recreate a recipient who is erased before the commit", () => {
		withPosts({}, ([here, there], world) => {
			world.wait(SETTLE_SECONDS);
			const { profile } = here.join();
			world.store(STORE).set("Player_8", recordOf(5));
			world.faults.add({ service: "DataStore", store: "CKMarkers", effect: "delay", seconds: 4, count: 1 });
			const paid = here.start(() =>
				transaction([profile], (ctx) => {
					ctx.set(profile, { coins: 1 });
					ctx.send(here.grant, 8, 4);
				}),
			);
			world.waitUntil(() => here.waiting("Player_8") === 1, 5);
			there.run(() => there.driver.erase(8)).unwrap();
			world.waitUntil(() => paid.answer !== undefined, 30);
			paid.answer!.unwrap();
			world.wait(100);
			must(here.record("Player_8") === undefined, "a record has come back");
		});
	});

	it("a message sent while an update's function runs is not overwritten by that update", () => {
		simulate({}, (world) => {
			const solo = new Game<Coins & { n?: number }>(world, { driver: { backend: "Memory" } });
			const grant = solo.run(() =>
				solo.driver.message("g", (data, n: number) => ({ ...data, coins: data.coins + n })),
			);
			solo.attach();
			const { profile } = solo.join();
			solo.run(() =>
				profile.update((data) => {
					solo.server.platform.task.spawn(() => grant.send(USER, 1));
					return { ...data, n: 1 };
				}),
			).unwrap();
			world.wait(5);
			same(`${profile.data.coins}`, "1", "coins");
		});
	});

	for (const [text, times] of [
		["a", 70],
		["a".rep(3500), 12],
	] as const) {
		it(`rule 9.7: an online player receives all of ${times} messages of ${text.size()} bytes, sent one a second`, () => {
			withPosts({}, ([here, there], world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = there.join();
				for (let sent = 0; sent < times; sent++) {
					here.write(text).unwrap();
					world.wait(1);
				}
				world.waitUntil(() => profile.data.letters?.size() === times, 5);
				expect(profile.data.letters?.size()).to.equal(times);
			});
		});
	}

	it("rule 9.14: restoreAt applies the messages that were queued in the restored version exactly once [long]", () => {
		withPosts({}, ([here, there], world) => {
			const { player } = there.join();
			// The store keeps the last version of every hour.
			const { time } = here.server.platform;
			world.wait(3600 - (time() % 3600) - 5);
			here.write("a").unwrap();
			world.wait(10);
			const moment = time();
			there.server.leave(player);
			there.waitUntilFree();
			here.write("b").unwrap();
			expect(
				here
					.run(() => here.driver.peek(USER, { at: moment }))
					.unwrap()
					?.letters?.join(),
			).to.equal("a");
			here.run(() => here.driver.restoreAt(USER, moment)).unwrap();
			expect(`${here.letters()} ${here.waiting()}`).to.equal("a b 0");
		});
	});

	it("rule 10.2: an undecided transaction's message reaches an offline player once the outage ends", () => {
		withPosts({}, ([here], world) => {
			const { profile } = here.join();
			world.store(STORE).set("Player_8", recordOf(5));
			const isBack = world.now() + 200;
			world.faults.add({ service: "DataStore", store: MARKER_STORE, effect: "loseAnswer", until: isBack });
			const paid = here.run(() => transaction([profile], (ctx) => ctx.send(here.grant, 8, 4)));
			expect(failureOf(paid).type).to.equal("undecided");
			world.wait(400);
			expect(`${here.coins("Player_8")} ${here.waiting("Player_8")}`).to.equal("9 0");
			expect(world.store(MARKER_STORE).keys().size()).to.equal(0);
		});
	});
};
