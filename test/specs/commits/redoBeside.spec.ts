import { DataDriver, editing, escrow, httpBackend, receipts, transaction } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { TAILS_NAME } from "../../../src/wal/generation";
import { simulate } from "../../../kit/cloud/simulate";
import { hasWarned } from "../../simulation/judge/warnings";
import { must, same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { Lobby } from "../dropIn/lobby";
import { AFTER, loaded, play } from "../dropIn/market";
import { canonical } from "../dropIn/programs";
import { Arena, SUNDAY } from "../leaderboard/arena";
import { ANN, BOB, CAT, DAN, GUILD, keyOf, Pets, PetShop, playPets } from "./petShop";
import { ENDS, finish, getStuck, state, WHOLE } from "./stuckShop";

export = () => {
	it("rule E18: a redo record survives a server whose check throws, and another server recovers it", () => {
		playPets((shop, other, world) => {
			getStuck(shop);
			shop.server.crash();
			let isReady = true;
			const check = (_: unknown): _ is Pets => isReady || error("the list of pets is not loaded yet");
			const early = new PetShop(world, { check });
			isReady = false;
			early.coming(BOB);
			world.wait(20);
			same(early.ready.size(), 0, "the players who are in");
			early.server.shutdown();
			expect(state(other)).to.equal(WHOLE);
		});
	});

	it("rule E18: background recovery does not discard a redo record while one of its keys fails for 25 minutes [long]", () => {
		playPets((shop, other, world) => {
			getStuck(shop);
			shop.server.crash();
			const outage = other.outage({ key: keyOf(ANN) });
			world.wait(1500);
			outage.remove();
			expect(state(other)).to.equal(WHOLE);
		});
	});

	it("rule E18: background recovery does not discard a redo record while one of its locks has not expired [long]", () => {
		playPets(
			(shop, other, world) => {
				world.wait(500);
				shop.pay(BOB, 10);
				shop.save(shop.of(BOB)).unwrap();
				getStuck(shop);
				shop.server.crash();
				world.waitUntil(() => other.record(keyOf(BOB))!.Lock === undefined, 6000);
				expect(state(other)).to.equal(`${CAT} 11`);
			},
			{ driver: { lockTtlSeconds: 900 }, maxSeconds: 8000 },
		);
	});

	it("rule E18: a redo record is recovered even if UpdateAsync starts from outdated versions of its records", () => {
		playPets(
			(shop, other) => {
				getStuck(shop);
				shop.server.crash();
				expect(state(other)).to.equal(WHOLE);
			},
			{ switches: { updateBase: "older" } },
		);
	});

	it("rule E18: a drop-in's load waits for the partner's lock to expire before recovering a redo record without heartbeats [long]", () => {
		play(({ lobby, world, trade }) => {
			const fault = { server: lobby.server, effect: "failBefore" } as const;
			const silence = world.faults.add({ ...fault, service: "MemoryStore" });
			world.wait(15);
			silence.remove();
			world.faults.add({ ...fault, service: "DataStore" });
			lobby.server.spawn(() => trade());
			world.wait(12);
			lobby.server.crash();
			const fresh = new Lobby(world);
			const since = world.now();
			fresh.start("a", { Cancel: () => false });
			const first = world.trace.select({ server: fresh.server, key: "b" }).find(({ wrote }) => wrote)!;
			must(first.at - since > 215, `b is written after ${first.at - since} s`);
			must(!hasWarned(fresh.server, 0, '"a"', "[edits_dropped]"), "the redo record is given up");
		});
	});

	it("rule T1.5: a redo record too large for MemoryStore stops the whole log in a DataStore outage, so no transfer is split", () => {
		for (const effect of ["failBefore", "hang"] as const) {
			for (const how of ENDS) {
				playPets((shop, other, world) => {
					shop.outage({ effect });
					shop.begin("trade");
					shop.start(() => shop.of(BOB).edit((data) => (data.plot = "x".rep(20_000))));
					shop.give(BOB, CAT);
					world.wait(20);
					finish(shop, how);
					same(state(other), `${ANN} 0`, `the data after ${effect} and a ${how}`);
					same(shop.warned("log cannot be written to the DataStore"), 1, "the warnings");
				});
			}
		}
	});

	it("rule T4a.6: a shutdown during an outage does not hand off half of a transfer that the log lacks", () => {
		for (const isAsked of [false, true]) {
			playPets((shop, other, world) => {
				shop.outage();
				shop.start(() => shop.of(ANN).edit((data) => (data.plot = "x".rep(20_000))));
				shop.give(ANN, CAT);
				world.wait(10);
				if (isAsked)
					other.start(() => {
						other.server.task.wait(3);
						other.joinUntilIn(CAT);
					});
				shop.desert();
				world.wait(30);
				expect(other.owners()).to.equal(`${ANN}`);
			});
		}
	});

	it("rule E15: a redo record too large for MemoryStore is recovered from the DataStore log", () => {
		playPets((shop, other, world) => {
			getStuck(shop, "trade", { key: keyOf(BOB) });
			shop.start(() => shop.of(BOB).edit((data) => (data.plot = "x".rep(20_000))));
			world.wait(10);
			shop.server.crash();
			expect(`${state(other)} ${other.of(BOB).data.plot!.size()}`).to.equal(`${WHOLE} 20000`);
		});
	});

	it("rule E15: a server's second redo record is recovered along with the result of its first stuck commit", () => {
		playPets((shop, other) => {
			const { outage, commit } = getStuck(shop);
			outage.remove();
			expect(shop.answer(commit)).to.equal("committed");
			getStuck(shop, "purchase");
			shop.server.crash();
			expect(`${other.owners()} ${state(other, "purchase")}`).to.equal(`${CAT} ${CAT} 2`);
		});
	});

	it("rule E15: a migration whose result is recovered from a redo record is not applied twice", () => {
		const migrations = [
			{ name: "bonus", migrate: (data: unknown) => ({ ...(data as Pets), coins: (data as Pets).coins + 10 }) },
		];
		playPets(
			(shop, other) => {
				getStuck(shop);
				shop.server.crash();
				expect(`${state(other)} ${other.of(ANN).data.coins}`).to.equal(`${CAT} 11 10`);
			},
			{ driver: { migrations } },
		);
	});

	it("rule E18: a load recovers a redo record within 20 s for records of up to 1.2 MB [long]", () => {
		for (const kilobytes of [700, 1200]) {
			playPets(
				(shop, other, world) => {
					world.wait(70);
					getStuck(shop);
					shop.server.crash();
					const since = world.now();
					other.joinUntilIn(BOB);
					must(world.now() - since < 20, `Bob waits ${world.now() - since} s with ${kilobytes} KB`);
					expect(state(other)).to.equal(WHOLE);
				},
				{ kilobytes },
			);
		}
	});

	it("rule E18: recovering a redo record does not recreate an erased player's record", () => {
		playPets((shop, other) => {
			getStuck(shop);
			shop.server.crash();
			other.run(() => other.driver.erase(ANN)).unwrap();
			other.joinUntilIn(BOB);
			same(other.record(keyOf(ANN)), undefined, "Ann's record");
		});
	});

	it("rule E21: after driver.close during a stuck trade, its players load elsewhere within 30 s of the outage's end", () => {
		playPets((shop, other, world) => {
			const { outage } = getStuck(shop);
			shop.run(() => shop.driver.close());
			world.wait(20);
			outage.remove();
			const since = world.now();
			expect(state(other)).to.equal(WHOLE);
			must(world.now() - since < 30, `they wait ${world.now() - since} s`);
		});
	});

	/** Bob gives his new pet to Cat while each is in a stuck commit. Then the log fails. */
	function stickTwoCommits(shop: PetShop) {
		const cat = shop.of(CAT);
		const outages = [CAT, BOB].map((user) => shop.outage({ key: keyOf(user) }));
		const commit = shop.start(() => transaction([cat], (ctx) => ctx.edit(cat, (data) => (data.coins += 5))));
		shop.begin("trade");
		shop.give(BOB, CAT);
		shop.pay(BOB);
		shop.world.wait(12);
		for (const service of ["DataStore", "MemoryStore"] as const) shop.outage({ service, store: TAILS_NAME });
		return { outages, commit };
	}

	/** Like {@link stickTwoCommits}, and Cat's commit ends `seconds` into a shutdown. */
	function closeWithTwoCommits(shop: PetShop, seconds: number, isTradeStuck: boolean): void {
		const { outages } = stickTwoCommits(shop);
		shop.pay(CAT);
		shop.start(() => {
			shop.server.task.wait(seconds);
			outages[0].remove();
			if (!isTradeStuck) outages[1].remove();
		});
		shop.desert();
	}

	for (const seconds of [5, 21]) {
		it(`rule E21: a commit that ends ${seconds} s into a shutdown keeps its locks while another needs their redo record`, () => {
			playPets(
				(shop, other) => {
					closeWithTwoCommits(shop, seconds, true);
					const stored = (shop.record(keyOf(CAT))!.Data as Pets).coins;
					expect(state(other)).to.equal(WHOLE);
					same(stored, 5, "the coins that Cat's commit has stored");
				},
				{ profile: "near" },
			);
		});

		it(`rule E21: the locks of a redo record are released if all its commits end ${seconds} s into a shutdown`, () => {
			playPets(
				(shop, other) => {
					closeWithTwoCommits(shop, seconds, false);
					for (const user of [ANN, BOB, CAT]) same(shop.record(keyOf(user))!.Lock, undefined, `lock ${user}`);
					expect(`${state(other)} ${other.of(CAT).data.coins}`).to.equal(`${WHOLE} 6`);
				},
				{ profile: "near" },
			);
		});
	}

	/** Like {@link stickTwoCommits}, and only Cat's commit ends. */
	function endOneOfTwoCommits(shop: PetShop): void {
		const { outages, commit } = stickTwoCommits(shop);
		outages[0].remove();
		shop.world.waitUntil(() => commit.answer !== undefined, 60);
		shop.pay(CAT);
	}

	it("rule E21: one player's save on a running server does not invalidate the redo record of another stuck trade", () => {
		playPets(
			(shop, other, world) => {
				endOneOfTwoCommits(shop);
				shop.start(() => shop.of(CAT).save());
				world.wait(10);
				shop.server.crash();
				expect(state(other)).to.equal(WHOLE);
			},
			{ profile: "near" },
		);
	});

	it("rule E21: that save waits for only about 14 s if the log keeps failing", () => {
		playPets(
			(shop, _, world) => {
				endOneOfTwoCommits(shop);
				const since = world.now();
				shop.save(shop.of(CAT)).unwrap();
				must(world.now() - since < 21, `the save takes ${world.now() - since} s`);
				same((shop.record(keyOf(CAT))!.Data as Pets).coins, 6, "Cat's stored coins");
			},
			{ profile: "near" },
		);
	});

	it("rule T1.4: a closing server's unanswered save of the edits after a stuck trade does not duplicate them", () => {
		playPets(
			(shop, other, world) => {
				// Only Bob's record gets the trade's outcome.
				const outage = shop.outage({ key: keyOf(ANN), op: "UpdateAsync", nth: 2 });
				const commit = shop.begin("trade");
				shop.start(() => shop.of(BOB).edit((data) => data.pets.push("kitten")));
				world.wait(12);
				const lost = shop.outage({ key: keyOf(BOB), op: "UpdateAsync", effect: "loseAnswer" });
				coroutine.wrap(() => shop.desert())();
				world.waitUntil(() => lost.hits > 0, 30);
				outage.remove();
				same(shop.answer(commit), "committed", "the trade");
				shop.server.crash();
				same((shop.record(keyOf(BOB))!.Data as Pets).pets.join(), "dragon, kitten", "Bob's stored pets");
				same(other.owners("kitten"), `${BOB}`, "the kitten's owners");
			},
			{ profile: "near" },
		);
	});

	it("rule E15: a purchase's redo record includes the other profiles that it edited, even a drop-in's", () => {
		playPets((shop, other, world) => {
			const open = ({ server }: PetShop) =>
				server.run(() =>
					create(server.platform).New<Pets>("Old", { coins: 0, pets: [] }).StartSessionAsync("a"),
				);
			const [old, cat] = [open(shop), shop.of(CAT)];
			const grant = editing((data: Pets) => {
				data.pets.push("phoenix");
				cat.edit((guest) => (guest.coins += 5));
				old.Data.coins += 7;
			});
			shop.outage();
			shop.start(() =>
				receipts(shop.driver, { 1: grant })({ PlayerId: BOB, ProductId: 1, PurchaseId: "p" } as ReceiptInfo),
			);
			world.wait(10);
			shop.server.crash();
			expect(open(other).Data.coins).to.equal(7);
			expect(`${other.owners("phoenix")} ${other.of(CAT).data.coins}`).to.equal(`${BOB} 5`);
			expect(`${other.answer(other.begin("purchase"))} ${other.owners("phoenix")}`).to.equal(`committed ${BOB}`);
		});
	});

	it("rule E15: an escrow's open request that is recovered from a redo record is refunded exactly once", () => {
		playPets((shop, other, world) => {
			const [here, there] = [shop, other].map(({ server, driver }) =>
				server.run(() => {
					const defaults: Pets = { coins: 0, pets: [] };
					const guilds = new DataDriver({ name: "Guilds", defaults, platform: server.platform });
					const deposit = escrow(driver, guilds, "deposit", {
						take: (data, _: true) => data.pets.pop(),
						decide: (guild, pet) => guild.pets.push(pet) > 0,
						refund: (data, pet) => data.pets.push(pet),
					});
					return { guilds, deposit };
				}),
			);
			shop.outage();
			shop.begin("trade");
			shop.start(() => here.deposit.run(shop.of(BOB), GUILD, true));
			world.wait(10);
			shop.server.crash();
			expect(other.owners()).to.equal("");
			world.wait(30);
			const deposited = other.run(() => there.guilds.peek(GUILD)).unwrap()?.pets ?? [];
			expect(`${other.owners()} ${deposited.size()}`).to.equal(`${BOB} 0`);
		});
	});

	it("rule 9.17: a send during a stuck trade waits until the redo record has the edit that paid for it", () => {
		playPets((shop, other) => {
			shop.outage({ key: keyOf(BOB) });
			shop.begin("trade");
			shop.run(() => [shop.of(BOB).edit((data) => data.pets.clear()), shop.tip.send(DAN, 100).unwrap()]);
			shop.server.crash();
			expect(`${other.owners()} ${other.tips()}`).to.equal(" 100");
		});
	});

	it("rule E18: on the Http backend, a redo record that fails the check does not block a load during a DataStore outage", () => {
		const url = "https://data.example.com/v1";
		simulate({ profile: "live" }, (world) => {
			world.services.web.serve(url, new RecordServer().handle);
			const shop = new PetShop(world, { backend: httpBackend({ url }) });
			for (const user of [ANN, BOB, CAT]) shop.join(user);
			shop.run(() => shop.of(ANN).edit((data) => data.pets.push("dragon")));
			getStuck(shop, "trade", { service: "Http" });
			shop.server.crash();
			world.faults.add({ service: "DataStore", effect: "failBefore" });
			const strict = new PetShop(world, {
				backend: httpBackend({ url }),
				check: (data): data is Pets => (data as Pets).coins === 0,
			});
			expect(strict.arrive(ANN).profile).to.be.ok();
		});
	});

	it("rule E18: a redo record is recovered on the Http backend", () => {
		const url = "https://data.example.com/v1";
		simulate({ profile: "live" }, (world) => {
			world.services.web.serve(url, new RecordServer().handle);
			const [shop, other] = [1, 2].map(() => new PetShop(world, { backend: httpBackend({ url }) }));
			world.wait(10);
			for (const user of [ANN, BOB, CAT]) shop.join(user);
			shop.run(() => shop.of(ANN).edit((data) => data.pets.push("dragon")));
			getStuck(shop, "trade", { service: "Http" });
			shop.server.crash();
			expect(state(other)).to.equal(WHOLE);
		});
	});

	it("rule E15: a score recovered from a redo record reaches the leaderboard of the week in which it was earned", () => {
		const midnight = SUNDAY + 3600;
		simulate({ startTime: midnight - 100, maxSeconds: math.huge }, (world) => {
			const arena = new Arena(world, { weekly: true });
			const { profile } = arena.join(7);
			world.wait(40);
			world.faults.add({ service: "DataStore", server: arena.server, effect: "failBefore" });
			arena.start(() => transaction([profile], (ctx) => ctx.edit(profile, (data) => (data.coins += 1))));
			arena.set(profile, 290).unwrap();
			world.wait(10);
			arena.server.crash();
			world.wait(60);
			const monday = new Arena(world, { weekly: true });
			same(monday.joinUntilIn(7).profile.data.coins, 290, "the coins");
			world.wait(130);
			expect(monday.places(100, 1)).to.equal("7: 290");
		});
	});

	it("rule E15: a stuck TradeAsync is recovered from its redo record after a crash", () => {
		for (const where of [{}, { store: MARKER_STORE }]) {
			for (const effect of ["failBefore", "loseAnswer"] as const) {
				play(({ lobby, world, trade }) => {
					world.faults.add({ service: "DataStore", server: lobby.server, effect, ...where });
					lobby.server.spawn(() => trade());
					world.wait(12);
					lobby.server.crash();
					same(loaded(world), AFTER, `the data after ${effect}`);
				});
			}
		}
	});

	for (const isStuck of [true, false]) {
		it(`${isStuck ? "a redo record" : "the log"} recovers array-shaped Data and its user ids after a TradeAsync has changed both`, () => {
			play(({ lobby, world, ann, bob, trade }) => {
				const list = ["axe", "bow", "cap", "dagger"].map((name) => name.rep(30));
				ann.Data = list as never;
				lobby.server.run(() => ann.AddUserId(7));
				lobby.save(ann);
				const fault = { service: "DataStore", server: lobby.server } as const;
				if (isStuck) world.faults.add({ ...fault, store: MARKER_STORE, effect: "loseAnswer" });
				else world.faults.add({ ...fault, key: "a", nth: 2, effect: "failBefore" });
				lobby.server.spawn(() =>
					trade(() => {
						list.push("egg");
						bob.Data.coins -= 1;
						ann.AddUserId(8);
						return true;
					}),
				);
				world.wait(3);
				list.push("fan");
				world.wait(12);
				lobby.server.crash();
				const { Data, UserIds } = new Lobby(world).start("a");
				same(canonical([Data, UserIds]), canonical([list, [7, 8]]), "the list and the user ids");
			});
		});
	}
};
