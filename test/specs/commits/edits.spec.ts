import { editing, trade, transaction } from "../../../src";
import { must } from "../assertions";
import { ANN, answerOf, BOB, CAT, DAN, keyOf, KINDS, petOf, playPets } from "./petShop";

export = () => {
	for (const kind of KINDS) {
		const pet = petOf(kind);

		describe(`edits during a commit (${kind})`, () => {
			it("rule E2: take effect immediately, so rapid clicks cannot spend the same coins twice", () => {
				playPets((shop) => {
					const bob = shop.of(BOB);
					shop.pay(BOB, 1000);
					const commit = shop.begin(kind);
					shop.click(() => bob.data.coins >= 600 && bob.edit((data) => (data.coins -= 600)));
					expect(`${bob.data.coins} ${commit.answer}`).to.equal("400 nil");
					expect(shop.answer(commit)).to.equal("committed");
					shop.save(bob).unwrap();
					expect(shop.coins(keyOf(BOB))).to.equal(400);
				});
			});

			it("rule E6: transfer an item exactly once, whichever edit comes first and whichever player leaves", () => {
				for (const addsFirst of [true, false]) {
					for (const leaver of [ANN, BOB, CAT]) {
						playPets((shop, other) => {
							const commit = shop.begin(kind);
							for (const giver of [ANN, BOB, BOB]) shop.give(giver, CAT, pet, addsFirst);
							shop.leave(leaver);
							expect(other.owners(pet)).to.equal(`${CAT}`);
							expect(shop.answer(commit)).to.equal("committed");
						});
					}
				}
			});

			it("rule E3, E4, E5: a crash at any moment splits no transfer, if the next server runs the last release [long]", () => {
				for (const action of ["saves", "leaves", "trades"]) {
					for (let seconds = 0.2; seconds < 4.5; seconds += 0.35) {
						playPets(
							(shop, other, world) => {
								const dan = shop.join(DAN).profile;
								const commit = shop.begin(kind);
								shop.give(BOB, CAT, pet);
								const cat = shop.of(CAT);
								const stored = shop.start(() => {
									if (action === "trades")
										return trade(
											cat,
											dan,
											editing((a) => (a.coins += 1)),
										).success;
									return (action === "saves" ? cat.save() : cat.release()).success;
								});
								world.wait(seconds);
								shop.server.crash();
								const allowed = [`${CAT}`];
								if (stored.answer !== true) allowed.push(`${BOB}`);
								if (stored.answer !== true && commit.answer === undefined)
									allowed.push(pet === "dragon" ? `${ANN}` : "");
								const owners = other.owners(pet);
								must(
									allowed.includes(owners),
									`Cat ${action}, a crash after ${seconds} s: "${owners}" have it`,
								);
							},
							{ build: "released" },
						);
					}
				}
			});

			it("rule E8: are all saved after a five-minute outage, and nobody is kicked [long]", () => {
				for (const seconds of [0, 0.7, 1.2, 1.7]) {
					playPets((shop, other, world) => {
						shop.begin(kind);
						const outage = shop.outage({ from: world.now() + seconds, until: world.now() + 300 });
						for (let count = 0; count < 600; count++) {
							for (const user of [ANN, BOB, CAT]) shop.pay(user);
							world.wait(0.55);
						}
						must(outage.hits > 0 || seconds > 0, "the outage has hit nothing");
						expect(shop.ended.join()).to.equal("");
						shop.desert();
						expect(other.owners(pet)).to.equal(`${BOB}`);
						for (const user of [ANN, BOB, CAT]) expect(other.of(user).data.coins).to.equal(600);
					});
				}
			});
		});
	}

	it("rule E1: a repeated trade id returns busy while it runs and committed later, and invalid data fires no onChanged", () => {
		playPets((shop) => {
			const [ann, bob] = [shop.of(ANN), shop.of(BOB)];
			const seen = new Array<number>();
			ann.onChanged.connect(({ coins }) => seen.push(coins));
			const pay = (coins: number) =>
				answerOf(
					trade(
						ann,
						bob,
						(a, b) => [
							{ ...a, coins: a.coins + 1 },
							{ ...b, coins },
						],
						{ id: "once" },
					),
				);
			expect(shop.run(() => pay(0 / 0))).to.equal("aborted");
			const first = shop.start(() => pay(1));
			expect(shop.run(() => pay(1))).to.equal("busy");
			expect(shop.answer(first)).to.equal("committed");
			expect(shop.run(() => pay(1))).to.equal("committed");
			expect(seen.join()).to.equal("1");
		});
	});

	it("rule E2: all participants have a transaction's result before any onChanged handler runs, and handlers may edit", () => {
		playPets((shop) => {
			const [ann, bob, guild] = [shop.of(ANN), shop.of(BOB), shop.guild()];
			const seen = new Array<string>();
			ann.onChanged.connect(() => {
				seen.push(`${bob.data.pets.join()} ${guild.data?.coins}`);
				bob.edit((data) => (data.coins += 1));
			});
			expect(shop.answer(shop.begin("guild"))).to.equal("committed");
			expect(`${seen.join()} ${bob.data.coins} ${guild.data?.coins}`).to.equal("dragon 1 1 1");
		});
	});

	it("rule E2: a commit takes effect in memory immediately, even while a save is in flight", () => {
		for (const kind of ["trade", "transaction", "purchase"] as const) {
			playPets((shop, _, world) => {
				shop.pay(BOB);
				shop.start(() => shop.of(BOB).save());
				const commit = shop.begin(kind);
				expect(world.now()).to.equal(commit.begunAt);
				expect(shop.answer(commit)).to.equal("committed");
			});
		}
	});

	it("rule E6: a message received during other players' slow trade is applied exactly once after a crash", () => {
		playPets((shop, other, world) => {
			shop.outage({ keyPrefix: "CKTxn" });
			shop.begin("trade");
			shop.pay(BOB);
			shop.run(() => shop.tip.send(CAT, 5)).unwrap();
			expect(shop.of(CAT).data.coins).to.equal(5);
			shop.start(() => shop.of(CAT).release());
			world.wait(3.5);
			shop.server.crash();
			expect(other.joinUntilIn(CAT).profile.data.coins).to.equal(5);
		});
	});

	it("save returns within 6 s although the player makes 20 trades in a row", () => {
		playPets((shop) => {
			const [ann, bob] = [shop.of(ANN), shop.of(BOB)];
			shop.start(() => {
				for (let count = 0; count < 20; count++)
					trade(
						ann,
						bob,
						editing((a) => (a.coins += 1)),
					);
			});
			shop.pay(BOB, 7);
			expect(
				shop.answer(
					shop.start(() => answerOf(bob.save())),
					6,
				),
			).to.equal("ok");
			expect(shop.coins(keyOf(BOB))).to.equal(7);
		});
	});

	it("of two transactions batched on one lockless key, the second throws if it edits a profile of the first", () => {
		playPets((shop) => {
			const [ann, bob, guild] = [shop.of(ANN), shop.of(BOB), shop.guild()];
			const first = shop.start(() =>
				answerOf(transaction([ann, guild], (ctx) => ctx.edit(ann, (data) => (data.coins += 1)))),
			);
			const second = shop.start(() =>
				tostring(
					pcall(() => transaction([bob, guild], () => ann.edit((data) => (data.coins += 5)).success))[0],
				),
			);
			expect(`${shop.answer(first)} ${shop.answer(second)} ${ann.data.coins}`).to.equal("committed false 1");
		});
	});
};
