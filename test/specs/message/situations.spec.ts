import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf } from "../assertions";
import { Game, KEY, recordOf, SETTLE_SECONDS, STORE, USER } from "../game";
import { Mail, Post, withPosts } from "./post";

const OTHER = 8;

// What a message may meet on its way.
export = () => {
	describe("a message meets", () => {
		it("rule 9.8: a trade: it counts after the trade, and the trade counts", () => {
			withPosts({}, ([here, there], world) => {
				const [a, b] = [here.join().profile, here.join(OTHER).profile];
				here.fault({
					keyPrefix: "CKTxn_",
					durableOnly: true,
					count: 1,
					effect: "delay",
					stage: "apply",
					seconds: 2,
				});
				const traded = here.start(() => trade(a, b, (mine, its) => [{ ...mine, coins: 5 }, its]));
				there.write("a").unwrap();
				world.wait(1);
				expect(a.data.letters).to.equal(undefined);
				world.waitUntil(() => traded.answer !== undefined, 20);
				traded.answer!.unwrap();
				expect(a.data.letters?.join()).to.equal("a");
				here.save(a).unwrap();
				expect(`${here.coins()} ${here.letters()}`).to.equal("5 a");
			});
		});

		it("rule 9.15: a player who changes servers: it is there on the next one, once", () => {
			simulate({}, (world) => {
				const posts = [new Post(world), new Post(world), new Post(world)];
				const [sender, from, to] = posts;
				world.wait(SETTLE_SECONDS);
				from.join();
				const coming = to.coming();
				for (const text of ["a", "b", "c", "d"]) {
					sender.start(() => sender.letter.send(USER, text));
					world.wait(0.03);
				}
				const { profile } = coming.wait();
				world.waitUntil(() => profile!.data.letters?.size() === 4, 5);
				to.release(profile!).unwrap();
				expect(to.letters()).to.equal("a b c d");
				expect(to.waiting()).to.equal(0);
			});
		});

		it("rule 9.13: a server of the last version, which does not know it: it waits for the next load on a new one", () => {
			withPosts({}, ([here], world) => {
				const old = new Game<Mail>(world).attach();
				const { profile } = old.join();
				expect(here.write("a", { waitSeconds: 3 }).unwrap()).to.equal("queued");
				expect(old.set(profile, 3).success).to.equal(true);
				old.release(profile).unwrap();
				expect(here.waiting()).to.equal(1);
				expect(here.join().profile.data.letters?.join()).to.equal("a");
			});
		});

		it("rule 9.3: a record with newer migrations: it waits for a server that knows them", () => {
			withPosts({}, ([here], world) => {
				const Meta = { Turn: 1, Migrations: ["newer"] };
				world.store(STORE).set(KEY, recordOf(5, { Meta }));
				expect(here.write("a").unwrap()).to.equal("queued");
				const migrations = [{ name: "newer", migrate: (data: unknown) => data }];
				const newer = new Post(world, { driver: { migrations } });
				// An older record stays as old servers need it.
				newer.write("b", {}, OTHER).unwrap();
				world.store(STORE).set("Player_9", recordOf(5));
				expect(newer.write("b", {}, 9).unwrap()).to.equal("queued");
				expect(here.record("Player_9")?.Meta.Migrations.size()).to.equal(0);
				expect(newer.write("b").unwrap()).to.equal("applied");
				expect(newer.letters()).to.equal("a b");
			});
		});

		it("a lockless record: it counts beside the updates of all servers", () => {
			withPosts({}, ([here, there], world) => {
				const [mine, its] = [here, there].map((post) => post.run(() => post.driver.lockless("Guild")).unwrap());
				here.run(() => mine.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
				there.write("a", {}, "Guild").unwrap();
				there.run(() => its.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
				here.save(mine).unwrap();
				there.save(its).unwrap();
				expect(`${here.coins("Guild")} ${here.letters("Guild")}`).to.equal("2 a");
				// Under a transaction's lock it waits, and the next flush applies it.
				here.fault({ key: "Guild", durableOnly: true, nth: 2, count: 1, effect: "delay", seconds: 2 });
				const done = here.start(() =>
					transaction([mine], (ctx) => ctx.set(mine, { ...ctx.get(mine), coins: 9 })),
				);
				world.wait(0.5);
				expect(there.write("b", {}, "Guild").unwrap()).to.equal("queued");
				world.waitUntil(() => done.answer !== undefined, 20);
				expect(
					here
						.run(() => mine.fetch())
						.unwrap()
						.letters?.join(" "),
				).to.equal("a b");
				there.run(() => its.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
				there.save(its).unwrap();
				expect(`${here.coins("Guild")} ${here.letters("Guild")}`).to.equal("10 a b");
			});
		});

		for (const service of ["Messaging", "MemoryStore"] as const) {
			it(`rule 9.15: an outage of ${service}: it comes at once, or with the next write of the lock`, () => {
				withPosts({}, ([here, there], world) => {
					world.wait(SETTLE_SECONDS);
					const { profile } = there.join();
					world.faults.add({ service, effect: "failBefore" });
					here.write("a").unwrap();
					world.waitUntil(() => profile.data.letters !== undefined, 480);
					there.release(profile).unwrap();
					expect(here.letters()).to.equal("a");
				});
			});
		}

		it("a server that closes: what was sent lands, and nothing more is sent", () => {
			withPosts({}, ([here, there]) => {
				const { profile } = here.join();
				const answers = ["a", "b"].map((text) => here.start(() => here.letter.send(OTHER, text)));
				const own = here.start(() => here.letter.send(USER, "c"));
				here.server.platform.bindToClose(() => here.server.task.wait(5));
				here.server.spawn(() => here.server.shutdown({ order: "closeOnly" }));
				// Drivers stay open while the server waits for its players to leave.
				answers.push(here.start(() => here.letter.send(OTHER, "e")));
				there.world.waitUntil(() => !profile.active, 2);
				const late = here.start(() => here.letter.send(OTHER, "d"));
				there.world.waitUntil(() => !here.server.alive, 40);
				expect(answers.every(({ answer }) => answer?.success === true)).to.equal(true);
				expect(own.answer?.success).to.equal(true);
				expect(late.answer?.success).to.equal(false);
				expect(there.letters("Player_8")).to.equal("a b e");
				expect(profile.active).to.equal(false);
				expect(there.join().profile.data.letters?.join()).to.equal("c");
			});
		});

		it("rule 9.13: a function that throws: it waits with one warning, later ones go past it, also in play", () => {
			withPosts({}, ([here, there], world) => {
				expect(here.write("torn").unwrap()).to.equal("queued");
				expect(here.write("a").unwrap()).to.equal("applied");
				const { profile } = there.join();
				here.write("torn").unwrap();
				here.write("b").unwrap();
				world.waitUntil(() => profile.data.letters?.size() === 2, 5);
				there.release(profile).unwrap();
				expect(`${here.letters()}, ${here.waiting()}`).to.equal("a b, 2");
				expect(there.warned("[message_failed]")).to.equal(1);
			});
		});

		it("each store warns of its own message that waits", () => {
			withPosts({}, ([here], world) => {
				const other = new Post(world, { on: here.server, driver: { name: "Other" } });
				for (const post of [here, other]) post.write("torn").unwrap();
				expect(here.warned("[message_failed]")).to.equal(2);
			});
		});

		it("a teleport that fails: the profile is taken back, and has it", () => {
			withPosts({}, ([here, there]) => {
				const { profile, player } = here.join();
				here.run(() => here.driver.releaseForTeleport(player)).unwrap();
				expect(there.write("a").unwrap()).to.equal("queued");
				here.run(() => profile.reacquire()).unwrap();
				expect(profile.data.letters?.join()).to.equal("a");
				here.release(profile).unwrap();
				expect(`${here.letters()}, ${here.waiting()}`).to.equal("a, 0");
			});
		});
	});

	it("rule 9.3: a released profile is not taken back over a gift that was applied since", () => {
		withPosts({}, ([here, there], world) => {
			const { profile, player } = here.join();
			here.set(profile, 5).unwrap();
			here.run(() => here.driver.releaseForTeleport(player)).unwrap();
			world.wait(62);
			expect(there.write("a").unwrap()).to.equal("applied");
			expect(here.run(() => profile.reacquire()).success).to.equal(false);
			expect(`${here.coins()} ${here.letters()}`).to.equal("5 a");
		});
	});

	it("rule 9.4: messages do not keep the lock of a dead server alive", () => {
		withPosts({}, ([here], world) => {
			const old = new Post(world, { driver: { handoff: false } });
			old.join();
			old.server.crash();
			for (let sent = 0; sent < 3; sent++) {
				world.wait(80);
				here.write("a").unwrap();
			}
			expect(here.arrive().profile?.data.letters?.size()).to.equal(3);
		});
	});

	it("rule 9.5: a send that was given up does not land behind the next one", () => {
		withPosts({}, ([here, there], world) => {
			const { profile } = there.join();
			const late = here.fault({ key: KEY, durableOnly: true, count: 1, effect: "landLate", seconds: 110 });
			here.fault({ key: KEY, nth: 2, effect: "failBefore", until: world.now() + 80 });
			expect(failureOf(here.write("a")).type).to.equal("unknown_outcome");
			expect(late.hits).to.equal(1);
			world.wait(math.max(0, 81 - world.now()));
			here.write("b").unwrap();
			world.wait(50);
			there.release(profile).unwrap();
			expect(`${here.letters()}, ${here.waiting()}`).to.equal("b, 0");
		});
	});

	it("rule 9.10: a message that comes while a save is under way is taken out by the next one", () => {
		withPosts({}, ([here, there], world) => {
			const { profile } = there.join();
			there.set(profile, 5).unwrap();
			there.fault({ key: KEY, durableOnly: true, count: 1, effect: "delay", stage: "respond", seconds: 2 });
			const saved = there.start(() => profile.save());
			world.wait(0.5);
			here.write("a").unwrap();
			world.waitUntil(() => profile.data.letters !== undefined, 1);
			world.waitUntil(() => saved.answer !== undefined, 5);
			there.release(profile).unwrap();
			expect(`${here.letters()}, ${here.waiting()}`).to.equal("a, 0");
		});
	});

	it("rule 9.7: an inbox takes 16 KB", () => {
		withPosts({}, ([here, there]) => {
			there.join();
			const text = string.rep("a", 3900);
			there.server.pause();
			for (let sent = 0; sent < 3; sent++) here.write(text).unwrap();
			expect(failureOf(here.write(text)).type).to.equal("inbox_full");
			here.write("b").unwrap();
			there.server.resume();
		});
	});

	it("rule 9.11: a message that was not saved yet counts, however a transaction ends", () => {
		for (const outage of [0, 100]) {
			withPosts({}, ([here], world) => {
				const [a, b] = [here.join().profile, here.join(OTHER).profile];
				here.write("a").unwrap();
				here.fault({ key: b.key, effect: "failBefore", until: world.now() + outage });
				const done = here.run(() =>
					transaction([a, b], (ctx) => {
						for (const each of [a, b]) ctx.set(each, { ...ctx.get(each), coins: 5 });
					}),
				);
				expect(done.success).to.equal(outage === 0);
				here.server.crash();
				const fresh = new Post(world);
				expect(fresh.joinUntilIn().profile.data.letters?.join(" ")).to.equal("a");
				expect(fresh.joinUntilIn().profile.data.coins).to.equal(outage === 0 ? 5 : 0);
			});
		}
	});

	describe("a transaction sends", () => {
		it("to its own participant, and twice to the same player", () => {
			withPosts({}, ([here]) => {
				const { profile } = here.join();
				const paid = here.run(() =>
					transaction([profile], (ctx) => {
						ctx.set(profile, { ...ctx.get(profile), coins: 5 });
						for (const text of ["a", "b"]) for (const to of [USER, OTHER]) ctx.send(here.letter, to, text);
					}),
				);
				expect(paid.unwrap()).to.equal("committed");
				here.release(profile).unwrap();
				expect(`${here.coins()} ${here.letters()}`).to.equal("5 a b");
				expect(here.letters("Player_8")).to.equal("a b");
			});
		});

		it("rule 10.1: to a full inbox: it is aborted, and nobody gets anything", () => {
			withPosts({}, ([here, there]) => {
				const { profile } = here.join();
				there.join(OTHER);
				const torn = there.driver.get(OTHER)!;
				for (let sent = 0; sent < 50; sent++) here.write("torn", {}, OTHER).unwrap();
				const paid = here.run(() =>
					transaction([profile], (ctx) => {
						ctx.set(profile, { coins: 5 });
						ctx.send(here.grant, USER, 1);
						ctx.send(here.letter, OTHER, "thanks");
					}),
				);
				expect(failureOf(paid).cause?.type).to.equal("inbox_full");
				expect(`${profile.data.coins} ${torn.data.letters}`).to.equal("0 nil");
				here.release(profile).unwrap();
				expect(`${here.coins()} ${here.waiting()}`).to.equal("0 0");
			});
		});

		it("rule 10.2: and its decision is not answered: the message goes the way of the data", () => {
			for (const effect of ["failBefore", "loseAnswer"] as const) {
				withPosts({}, ([here, there], world) => {
					const { profile } = here.join();
					world.faults.add({ service: "DataStore", store: MARKER_STORE, effect, until: world.now() + 90 });
					const paid = here.run(() =>
						transaction([profile], (ctx) => {
							ctx.set(profile, { coins: 5 });
							ctx.send(here.grant, OTHER, 1);
						}),
					);
					expect(failureOf(paid).type).to.equal("undecided");
					const { profile: other } = there.join(OTHER);
					world.wait(200);
					there.release(other).unwrap();
					here.release(profile).unwrap();
					expect(here.waiting("Player_8")).to.equal(0);
					expect(here.coins("Player_8")).to.equal(here.coins() === 5 ? 1 : 0);
				});
			}
		});
	});
};
