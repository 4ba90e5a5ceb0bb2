import { escrow, transaction } from "../../../src";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { must, same } from "../assertions";
import { STORE } from "../game";
import { ANN, BOB, CAT, DAN, GUILD, keyOf, Kind, KINDS, petOf, PetShop, playPets } from "./petShop";

/** Bob gives his new pet away, and everybody leaves. It must not double. Returns the commit's answer. */
function giveAndRun(shop: PetShop, other: PetShop, kind: Kind, stop?: () => void): string | undefined {
	const commit = shop.begin(kind);
	const pet = petOf(kind);
	const isShown = shop.of(BOB).data.pets.includes(pet);
	shop.give(BOB, CAT, pet);
	shop.desert();
	stop?.();
	same(shop.warned("[edits_dropped]"), 0, `the drops in a ${kind}`);
	same(other.owners(pet), isShown ? `${CAT}` : pet === "dragon" ? `${ANN}` : "", `who has the pet of a ${kind}`);
	return commit.answer;
}

const FLOODS: ReadonlyArray<[string, (by: PetShop) => unknown]> = [
	["messages", (by) => by.tip.send(BOB, 0)],
	["reads", (by) => by.driver.peek(BOB)],
];

export = () => {
	for (const [name, flood] of FLOODS) {
		for (const isHere of [true, false]) {
			it(`rule E13: a commit on a 200 KB record succeeds while ${isHere ? "its own" : "another"} server floods the key with ${name} [long]`, () => {
				for (const kind of KINDS) {
					playPets(
						(shop, other, world) => {
							const by = isHere ? shop : other;
							const stop = by.click(() => flood(by));
							world.wait(20);
							expect(giveAndRun(shop, other, kind, stop)).to.equal("committed");
						},
						{ kilobytes: 200 },
					);
				}
			});
		}
	}

	it("rule E13: a trade on a 200 KB record commits after 200 peeks of that key in one frame [long]", () => {
		playPets(
			(shop, other, world) => {
				for (let count = 0; count < 200; count++) other.start(() => other.driver.peek(BOB));
				world.wait(2);
				expect(giveAndRun(shop, other, "trade")).to.equal("committed");
			},
			{ kilobytes: 200 },
		);
	});

	it("rule E13: a commit succeeds after saves on this or the previous server have used up the key's write quota [long]", () => {
		for (const kind of KINDS) {
			for (const hops of [false, true]) {
				playPets(
					(shop, other) => {
						const by = hops ? other : shop;
						if (hops) other.join(BOB);
						for (let saves = 0; saves < (hops ? 15 : 19); saves++) {
							by.pay(BOB);
							by.save(by.of(BOB)).unwrap();
						}
						if (hops) shop.join(BOB);
						expect(giveAndRun(shop, other, kind)).to.equal("committed");
					},
					{ kilobytes: 200 },
				);
			}
		}
	});

	it("rule E13: nonstop saves of a 200 KB record do not cause edits made during a trade to be dropped [long]", () => {
		for (const seconds of [5, 9, 45, 62, 70]) {
			playPets(
				(shop, other, world) => {
					shop.click(() => shop.of(BOB).active && [shop.pay(BOB), shop.of(BOB).save()]);
					world.wait(seconds);
					giveAndRun(shop, other, "trade");
				},
				{ kilobytes: 200 },
			);
		}
	});

	it("rule E13: a transaction commits on a lockless key whose write quota another server has just used up [long]", () => {
		playPets(
			(shop, other, world) => {
				const guild = other.guild();
				const save = () => other.run(() => [guild.increment("coins", 1), guild.save().unwrap()]);
				world.wait(70);
				const since = world.now();
				for (let saves = 0; saves < 15; saves++) save();
				// Only a transaction and the flush after it take the room that flushes leave.
				other.run(() => transaction([guild], (ctx) => ctx.edit(guild, (data) => (data.coins += 1))).unwrap());
				save();
				must(world.now() - since < 30, "the key is filled without a wait");
				expect(giveAndRun(shop, other, "guild")).to.equal("committed");
			},
			{ kilobytes: 200 },
		);
	});

	it("rule E13: a transaction's message arrives, and no edit is dropped, while messages flood sender and recipient [long]", () => {
		playPets(
			(shop, other, world) => {
				const stop = other.click(() => other.tip.send(DAN, 0));
				shop.click(() => shop.tip.send(ANN, 0));
				world.wait(20);
				expect(giveAndRun(shop, other, "send", stop)).to.equal("committed");
				world.wait(900);
				expect(other.join(DAN).profile.data.coins).to.equal(1);
			},
			{ kilobytes: 200 },
		);
	});

	for (const what of ["messages", "reads", "saves"]) {
		it(`rule E13: a commit succeeds while a flood of ${what} competes for the server's request budget [long]`, () => {
			for (const kind of KINDS) {
				playPets((shop, other, world) => {
					for (let user = 10; what === "saves" && user < 40; user++) shop.join(user);
					shop.click((count) => {
						if (!shop.of(CAT).active) return;
						if (what === "messages") shop.tip.send(100 + count, 1);
						if (what === "reads") shop.driver.peek(100 + count);
						for (let user = 10; what === "saves" && user < 40 && count % 5 === 0; user++) {
							shop.start(() => [shop.pay(user), shop.of(user).save()]);
						}
					});
					// Reads and messages leave some requests, so Roblox never warns of its queue.
					if (what !== "saves") world.wait(60);
					else world.waitUntil(() => shop.server.warnings.size() > 100, 200);
					expect(giveAndRun(shop, other, kind)).to.equal("committed");
				});
			}
		});
	}

	it("rule E13: a rejoin takes under 2 s although its release was waiting to leave request budget for a commit", () => {
		playPets((shop, _, world) => {
			shop.outage({ store: MARKER_STORE, until: world.now() + 60 });
			shop.begin("guild");
			const { dataStores } = shop.server;
			dataStores.GetRequestBudgetForRequestType = () => 3;
			shop.pay(CAT);
			const { coins } = shop.of(CAT).data;
			shop.server.leave(shop.of(CAT).player!);
			world.wait(6);
			const since = world.now();
			expect(shop.join(CAT).profile.data.coins).to.equal(coins);
			must(world.now() - since < 2, `the join takes ${world.now() - since} s`);
		});
	});

	it("rule E5: a transaction on a contended lockless key commits although it queues for longer than lockTtlSeconds", () => {
		playPets((shop, other, world) => {
			const [cat, guild, theirs] = [shop.of(CAT), shop.guild(), other.guild()];
			shop.outage({ key: keyOf(BOB), until: world.now() + 10 });
			shop.begin("trade");
			shop.pay(BOB);
			const commit = shop.start(
				() =>
					transaction(
						[cat, guild],
						(ctx) => [cat, guild].forEach((each) => ctx.edit(each, (data) => (data.coins += 1))),
						{ lockTtlSeconds: 2 },
					).unwrap() || "cancelled",
			);
			world.wait(0.8);
			other.start(() => [theirs.increment("coins", 1), theirs.save()]);
			shop.pay(CAT);
			expect(`${shop.answer(commit)} ${cat.data.coins}`).to.equal("committed 2");
		});
	});

	it("rule E14: another server's shutdown flush or rejected message does not abort a transaction on a lockless key", () => {
		for (const closes of [true, false]) {
			playPets((shop, other, world) => {
				const record = shop.record(GUILD)!;
				const Inbox = table.create(75, 0).map((_, index) => ({ Id: `1~${index}`, Name: "spam" }));
				world.store(STORE).set(GUILD, { ...record, Meta: { ...record.Meta, Inbox } });
				const guild = closes ? other.guild() : undefined;
				shop.outage({ store: MARKER_STORE, effect: "delay", seconds: 5, count: 1 });
				const commit = shop.begin("guild");
				shop.give(BOB, CAT);
				world.waitUntil(() => shop.record(GUILD)!.Pending !== undefined, 5);
				other.run(() => guild?.increment("coins", 10) ?? other.tip.send(GUILD, 1));
				other.desert();
				expect(`${shop.answer(commit)} ${shop.owners()}`).to.equal(`committed ${CAT}`);
				expect(shop.run(() => shop.driver.peek(GUILD)).unwrap()?.coins).to.equal(closes ? 11 : 1);
			});
		}
	});

	it("rule E14: an escrow on a lockless key does not abort its own server's transaction on that key at shutdown", () => {
		playPets((shop, other, world) => {
			const guild = shop.guild();
			const donate = shop.run(() =>
				escrow(shop.driver, shop.driver, "donate", {
					take: (_, coins: number) => coins,
					decide: (data, coins) => (data.coins += coins) > 0,
					refund: () => {},
				}),
			);
			shop.outage({ key: keyOf(BOB), effect: "delay", seconds: 5, count: 1 });
			const commit = shop.begin("guild");
			shop.start(() => donate.run(shop.of(CAT), guild.key, 10));
			world.wait(1);
			shop.give(BOB, CAT);
			shop.server.shutdown();
			expect(`${commit.answer} ${other.owners()}`).to.equal(`committed ${CAT}`);
		});
	});

	it("rule E14: fetch does not abort its own server's transaction on that key, even one that is stuck for 100 s", () => {
		playPets((shop, other, world) => {
			const guild = shop.guild();
			shop.outage({ key: keyOf(BOB), until: world.now() + 100 });
			const commit = shop.begin("guild");
			shop.give(BOB, CAT);
			const stop = shop.click(() => guild.fetch());
			world.wait(99);
			shop.desert();
			stop();
			expect(`${commit.answer} ${other.owners()}`).to.equal(`committed ${CAT}`);
		});
	});

	it("a small record does not track its write quota, and corrupt tracking data blocks neither a load nor a commit", () => {
		playPets((shop, _, world) => {
			const record = shop.record(keyOf(DAN))!;
			world
				.store(STORE)
				.set(keyOf(DAN), { ...record, Meta: { ...record.Meta, Traffic: { Bytes: 9e9, Earlier: ["x"] } } });
			shop.join(DAN);
			expect(shop.answer(shop.begin("send"))).to.equal("committed");
			for (const user of [BOB, DAN]) expect(shop.record(keyOf(user))!.Meta.Traffic).never.to.be.ok();
		});
	});
};
