import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, must, same } from "../assertions";
import { KEY, recordWith, SETTLE_SECONDS, STORE, USER } from "../game";
import { Post } from "../message/post";
import { Office, withOffice } from "./office";

const HOUR = 3600;
/** The store keeps the last write of an hour, so these worlds begin two minutes before the end of one. */
const LATE = { startTime: 1767225600 + HOUR - 120 };

function playLate(body: Parameters<typeof withOffice>[0]): void {
	withOffice(body, LATE);
}

function waitForHour(world: World): void {
	world.wait(HOUR - (world.cloudTime() % HOUR));
}

/** A player has 5 coins, and an hour later 900. Returns when it was 5. */
function getRich(post: Post): number {
	const { world } = post;
	world.wait(SETTLE_SECONDS);
	const first = post.join();
	post.set(first.profile, 5).unwrap();
	post.server.leave(first.player);
	post.waitUntilFree();
	const then_ = world.cloudTime();
	waitForHour(world);
	const later = post.join();
	post.set(later.profile, 900).unwrap();
	post.server.leave(later.player);
	post.waitUntilFree();
	return then_;
}

/**
 * A player changes servers and gets a letter in each session, while the record is put back to its beginning or erased again and
 * again, and answers get lost on all sides. Throws if a letter comes back that was taken away.
 */
function forget(seed: number, isErased: boolean): void {
	simulate({ ...LATE, seed, profile: "live" }, (world) => {
		let office = new Office(world);
		const posts = [new Post(world), new Post(world)];
		const random = world.random.fork("spec");
		world.wait(SETTLE_SECONDS);
		const first = posts[0].join();
		posts[0].server.leave(first.player);
		posts[0].waitUntilFree();
		const then_ = world.cloudTime();
		waitForHour(world);
		for (const effect of ["loseAnswer", "failBefore", "landLate"] as const) {
			world.faults.add({ service: "Http", effect, chance: 0.07, seconds: 3 });
			world.faults.add({ service: "DataStore", op: "UpdateAsync", effect, chance: 0.03, seconds: 3 });
		}
		/** When the session began in which a letter came, and when the last finished restoration began. */
		const begun = new Map<string, number>();
		let forgotten = 0;
		let restored = 0;
		const restore = ({ machine, open }: Office): void => {
			while (restored < 4) {
				const since = world.now();
				const done = isErased ? open.desk.erase(USER) : open.desk.restore(USER, then_);
				if (done.success) {
					forgotten = since;
					restored += 1;
				}
				machine.platform.task.wait(random.between(0, 20));
			}
		};
		office.machine.spawn(() => restore(office));
		// The desk crashes in the middle, and somebody begins again.
		for (let crash = 1; crash <= 2; crash++) {
			world.after(crash * random.between(5, 20), () => {
				office.machine.crash();
				office = new Office(world);
				office.machine.spawn(() => restore(office));
			});
		}
		for (let hop = 0; restored < 4 || hop < 3; hop++) {
			const post = posts[hop % 2];
			const before = forgotten;
			const { player, profile } = post.joinUntilIn();
			for (const letter of profile.data.letters ?? []) {
				must(begun.get(letter)! >= before, `seed ${seed}: letter ${letter} is back at ${world.now()} s`);
			}
			begun.set(`${hop}`, world.now());
			post.run(() => profile.update((data) => ({ ...data, letters: [...(data.letters ?? []), `${hop}`] })));
			world.wait(random.between(0, 15));
			post.server.leave(player);
		}
	});
}

export = () => {
	describe("the admin CLI's restore", () => {
		it("restores an offline player's record, and the next join loads the old data", () => {
			playLate((office, post) => {
				const then_ = getRich(post);
				same((office.ask((desk) => desk.dataAt(USER, then_)).unwrap() as { coins: number }).coins, 5, "then");
				office.ask((desk) => desk.restore(USER, then_)).unwrap();
				same(post.join().profile.data.coins, 5, "coins");
				const tooEarly = failureOf(office.ask((desk) => desk.restore(USER, 1000)));
				same(tooEarly.type, "not_found", "before all");
				expectText(tooEarly.message, "Choose a time that baton versions lists");
			});
		});

		it("kicks an online player, whose server does not overwrite the restored data", () => {
			playLate((office, post, world) => {
				const then_ = getRich(post);
				const { profile } = post.join();
				post.set(profile, 1000).unwrap();
				const since = world.now();
				office.ask((desk) => desk.restore(USER, then_)).unwrap();
				must(world.now() - since < 8, `it took ${world.now() - since} s`);
				same(profile.active, false, "whether the session goes on");
				must(post.server.kicks[0]?.message?.find("being updated")[0] !== undefined, "what the player reads");
				world.wait(900);
				same(post.coins(), 5, "what is stored");
			});
		});

		it("works if the player's server has crashed or does not respond", () => {
			playLate((office, post, world) => {
				const then_ = getRich(post);
				post.set(post.join().profile, 1000).unwrap();
				world.wait(5);
				post.server.crash();
				const since = world.now();
				office.ask((desk) => desk.restore(USER, then_)).unwrap();
				must(world.now() - since < 30, `it took ${world.now() - since} s`);
				const other = new Post(world);
				world.wait(SETTLE_SECONDS);
				same(other.join().profile.data.coins, 5, "coins");
			});
		});

		it("delivers the messages that the old data lacks and those that wait now, each once [long]", () => {
			playLate((office, post, world) => {
				getRich(post);
				office.ask((desk) => desk.send(USER, "letter", "old", "old")).unwrap();
				world.wait(1);
				const then_ = world.cloudTime();
				waitForHour(world);
				const { player, profile } = post.join();
				same(profile.data.letters?.join(), "old", "letters before");
				post.server.leave(player);
				post.waitUntilFree();
				office.ask((desk) => desk.send(USER, "letter", "new", "new")).unwrap();
				office.ask((desk) => desk.restore(USER, then_)).unwrap();
				for (const id of ["old", "new"]) office.ask((desk) => desk.send(USER, "letter", id, id)).unwrap();
				same(post.join().profile.data.letters?.join(","), "old,new", "letters after");
			});
		});

		it("restores the old version's list of migrations together with its data", () => {
			playLate((office, post, world) => {
				const store = world.store(STORE);
				store.set(KEY, recordWith({ gold: 5 }, ["a"]));
				world.wait(1);
				const then_ = world.cloudTime();
				waitForHour(world);
				store.set(KEY, recordWith({ coins: 9 }, ["a", "b"], 3));
				office.ask((desk) => desk.restore(USER, then_)).unwrap();
				const { Data, Meta } = post.record()!;
				same(
					`${(Data as { gold: number }).gold} ${Meta.Migrations.join()} ${Meta.Turn}`,
					"5 a 4",
					"the record",
				);
			});
		});

		it("is applied only once if its response is lost and the player has played since", () => {
			playLate((office, post, world) => {
				const then_ = getRich(post);
				// Five writes of the probe come before it, one for the time, and the copy for an undo.
				const lost = world.faults.add({ service: "Http", key: "POST", nth: 8, count: 1, effect: "loseAnswer" });
				let isDone = false;
				office.machine.spawn(() => {
					office.open.desk.restore(USER, then_).unwrap();
					isDone = true;
				});
				world.waitUntil(() => post.coins() === 5, 60);
				const { profile } = post.join();
				post.set(profile, 77).unwrap();
				world.waitUntil(() => isDone, 60);
				same(lost.hits, 1, "lost answers");
				world.wait(5);
				must(profile.active, "the player was kicked once more");
				same(profile.data.coins, 77, "coins");
			});
		});
	});

	it("data that a restore or erasure has removed never comes back, even if responses are lost [long]", () => {
		for (let seed = 1; seed <= 10; seed++) forget(seed, seed % 2 === 0);
	});

	describe("the admin CLI's erase", () => {
		it("removes the record of a user who is online", () => {
			playLate((office, post, world) => {
				getRich(post);
				const { profile } = post.join();
				office.ask((desk) => desk.erase(USER)).unwrap();
				world.waitUntil(() => !profile.active, 3);
				world.wait(900);
				same(post.record(), undefined, "the record");
			});
		});
	});
};
