import { failureOf, must, same } from "../assertions";
import { KEY, recordWith, SETTLE_SECONDS, STORE, USER } from "../game";
import { Mail, Post } from "../message/post";
import { Office, withOffice } from "./office";
import { simulate } from "../../../kit/cloud/simulate";

const LETTERS = 10;

/**
 * Letters are sent from outside, again and again until an answer comes, while their reader changes servers, servers crash,
 * and answers get lost on all sides. Returns the letters as the reader has them in the end.
 */
function correspondence(seed: number): string {
	let read = "";
	simulate({ seed, profile: "live" }, (world) => {
		const office = new Office(world);
		let posts = [new Post(world), new Post(world)];
		const random = world.random.fork("spec");
		world.wait(SETTLE_SECONDS);
		const { player } = posts[0].join();
		posts[0].server.leave(player);
		for (const effect of ["loseAnswer", "failBefore", "landLate"] as const) {
			world.faults.add({ service: "Http", effect, chance: 0.07, seconds: 3 });
			world.faults.add({ service: "DataStore", op: "UpdateAsync", effect, chance: 0.03, seconds: 3 });
		}
		let isDone = false;
		office.machine.spawn(() => {
			for (let letter = 1; letter <= LETTERS; letter++) {
				while (!office.open.desk.send(USER, "letter", `${letter}`, `letter ${letter}`).success) {
					office.machine.platform.task.wait(1);
				}
				office.machine.platform.task.wait(random.between(0, 15));
			}
			isDone = true;
		});
		for (let hop = 0; !isDone || hop < 4; hop++) {
			const post = posts[hop % 2];
			const visit = post.joinUntilIn();
			world.wait(random.between(0, 20));
			if (random.fraction() < 0.2) {
				post.server.crash();
				posts = posts.map((each) => (each === post ? new Post(world) : each));
				world.wait(SETTLE_SECONDS);
			} else post.server.leave(visit.player);
		}
		world.faults.clear();
		read = (posts[0].joinUntilIn().profile.data.letters ?? []).join(" ");
	});
	return read;
}

/**
 * Two desks send the same letters at the same time to a user who has never played. Each one crashes now and then, and begins
 * again with the first letter, since it does not know how far it came. Returns the letters as their reader has them in the end.
 */
function copies(seed: number): string {
	let read = "";
	simulate({ seed, profile: "live" }, (world) => {
		const posts = [new Post(world), new Post(world)];
		const random = world.random.fork("spec");
		for (const effect of ["loseAnswer", "failBefore", "landLate"] as const) {
			world.faults.add({ service: "Http", effect, chance: 0.07, seconds: 3 });
			world.faults.add({ service: "DataStore", op: "UpdateAsync", effect, chance: 0.03, seconds: 3 });
		}
		let finished = 0;
		const write = (crashes: number): void => {
			const office = new Office(world);
			let isDone = false;
			office.machine.spawn(() => {
				for (let letter = 1; letter <= LETTERS; letter++) {
					while (!office.open.desk.send(USER, "letter", `${letter}`, `letter ${letter}`).success) {
						office.machine.platform.task.wait(1);
					}
				}
				isDone = true;
				finished += 1;
			});
			if (crashes === 0) return;
			world.after(random.between(0.5, 8), () => {
				if (isDone) return;
				office.machine.crash();
				write(crashes - 1);
			});
		};
		for (const crashes of [2, 3]) write(crashes);
		for (let hop = 0; finished < 2 || hop < 3; hop++) {
			world.wait(random.between(0, 10));
			const visit = posts[hop % 2].joinUntilIn();
			world.wait(random.between(0, 10));
			posts[hop % 2].server.leave(visit.player);
		}
		world.faults.clear();
		read = (posts[0].joinUntilIn().profile.data.letters ?? []).join(" ");
	});
	return read;
}

export = () => {
	describe("a message from the admin CLI", () => {
		it("takes effect within three seconds while the player plays", () => {
			withOffice((office, post, world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = post.join();
				office.ask((desk) => desk.send(USER, "grant", 500)).unwrap();
				world.waitUntil(() => profile.data.coins === 500, 3);
				must(profile.active, "the session has ended");
			});
		});

		it("waits for an offline player, and is applied once for each id", () => {
			withOffice((office, post) => {
				const { player } = post.join();
				post.server.leave(player);
				post.waitUntilFree();
				for (let time = 0; time < 2; time++) {
					office.ask((desk) => desk.send(USER, "grant", 500, "order 1")).unwrap();
				}
				same(post.waiting(), 1, "messages that wait");
				same(post.join().profile.data.coins, 500, "coins");
			});
		});

		it("reaches a new player at the first join, together with the game's own messages", () => {
			for (const migrations of [[], [{ name: "a", migrate: () => error("new data need no migration", 0) }]]) {
				withOffice((office, _, world) => {
					const post = new Post(world, { driver: { migrations } });
					for (const letter of ["1", "2"])
						office.ask((desk) => desk.send(USER, "letter", letter, letter, true)).unwrap();
					same(office.waitingFor(USER), 2, "what waits");
					same(world.store(STORE).info(KEY)?.userIds.join(), `${USER}`, "user ids");
					same(post.run(() => post.driver.peek(USER)).unwrap(), undefined, "what the game finds");
					if (migrations.isEmpty()) post.write("3").unwrap();
					const { data } = post.join().profile;
					same(data.letters?.join(""), migrations.isEmpty() ? "123" : "12", "letters");
					same(data.coins, 0, "coins, from the defaults");
				});
			}
		});

		it("does not prevent the import of a player's old data at the first join", () => {
			withOffice((office, _, world) => {
				const importLegacy = {
					library: "Old",
					read: (value: unknown) => ({ data: value as Mail }),
					find: () => ({ coins: 9 }),
				};
				const post = new Post(world, { driver: { importLegacy } });
				office.ask((desk) => desk.send(USER, "grant", 1, undefined, true)).unwrap();
				same(post.join().profile.data.coins, 10, "coins");
			});
		});

		it("runs no migration on the record", () => {
			withOffice((office, post, world) => {
				world.store(STORE).set("Player_8", recordWith({ gold: 3 }, ["newer"]), { userIds: [8] });
				office.ask((desk) => desk.send(8, "grant", 1)).unwrap();
				const { Data, Meta } = post.record("Player_8")!;
				same((Data as { gold: number }).gold, 3, "the data");
				same(`${Meta.Migrations.join()} ${Meta.Inbox?.size()}`, "newer 1", "the rest");
				same(world.store(STORE).info("Player_8")?.userIds.join(), "8", "the user ids");
			});
		});

		it("is rejected if the key holds a value that is not a Baton record, or the id is too long", () => {
			withOffice((office, _, world) => {
				world.store(STORE).set("Player_7", { coins: 5 });
				same(failureOf(office.ask((desk) => desk.send(USER, "grant", 1))).type, "invalid_record", "the error");
				world.store(STORE).set("Player_7", recordWith({}));
				const long = office.ask((desk) => desk.send(USER, "grant", 1, string.rep("x", 51)));
				same(failureOf(long).type, "invalid_data", "the error of a long id");
			});
		});

		it("is never lost or applied twice, whichever request fails [long]", () => {
			const wanted = new Array<string>();
			for (let letter = 1; letter <= LETTERS; letter++) wanted.push(`${letter}`);
			for (let seed = 1; seed <= 12; seed++) same(correspondence(seed), wanted.join(" "), `seed ${seed}`);
			for (let seed = 1; seed <= 8; seed++) same(copies(seed), wanted.join(" "), `seed ${seed}, two desks`);
		});
	});
};
