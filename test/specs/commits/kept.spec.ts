import { transaction } from "../../../src";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { same } from "../assertions";
import { recordWith, STORE } from "../game";
import { ANN, answerOf, BOB, CAT, DAN, GUILD, keyOf, PetShop, playPets } from "./petShop";

/** Ann's coin for Dan meets his full inbox, after Bob has given the dragon on. */
function keepOne(shop: PetShop): void {
	shop.setInbox(true);
	const commit = shop.begin("send");
	shop.give(BOB, CAT);
	same(`${shop.answer(commit)} ${shop.kept()}`, "committed 1", "the answer, and the kept messages");
}

export = () => {
	it("rule E9: a transaction without later edits aborts if its recipient's inbox is full, and stores no message", () => {
		playPets((shop) => {
			shop.setInbox(true);
			expect(`${shop.answer(shop.begin("send"))} ${shop.owners()} ${shop.kept()}`).to.equal(`aborted ${ANN} 0`);
		});
	});

	const REFUSALS: ReadonlyArray<[string, (shop: PetShop) => unknown]> = [
		["a full inbox", (shop) => shop.setInbox(true)],
		["a foreign record", (shop) => shop.world.store(STORE).set(keyOf(DAN), { gold: 5 })],
		[
			"a throttled key",
			(shop) =>
				shop.outage({
					key: keyOf(DAN),
					durableOnly: true,
					message: "DataStoreService: KeyThrottled: too much",
				}),
		],
		[
			"a send that hangs",
			(shop) => [shop.outage({ key: keyOf(DAN), effect: "hang" }), shop.start(() => shop.tip.send(DAN, 0))],
		],
	];
	for (const [name, refuse] of REFUSALS) {
		it(`rule E11: a transaction with later edits commits at shutdown despite ${name}, and its message arrives once`, () => {
			playPets((shop, other, world) => {
				refuse(shop);
				const commit = shop.begin("send");
				shop.give(BOB, CAT);
				shop.desert();
				expect(`${commit.answer} ${shop.warned("[message_held]")}`).to.equal("committed 1");
				world.store(STORE).set(keyOf(DAN), recordWith({ coins: 0, pets: [] }));
				expect(other.owners()).to.equal(`${CAT}`);
				world.wait(100);
				expect(`${other.tips()} ${other.kept()}`).to.equal("1 0");
			});
		});
	}

	it("rule E11: a transaction's message whose response is lost is retried, not kept in the sender's record", () => {
		playPets((shop, _, world) => {
			shop.outage({ key: keyOf(DAN), effect: "loseAnswer", until: world.now() + 50 });
			const commit = shop.begin("send");
			shop.give(BOB, CAT);
			expect(`${shop.answer(commit)} ${shop.kept()}`).to.equal("committed 0");
			world.wait(100);
			expect(shop.join(DAN).profile.data.coins).to.equal(1);
		});
	});

	it("rule E11: two transactions batched on a lockless key commit if one's message is rejected and the other has later edits", () => {
		playPets((shop, _, world) => {
			shop.setInbox(true);
			const guild = shop.guild();
			const payout = shop.start(() => answerOf(transaction([guild], (ctx) => ctx.send(shop.tip, DAN, 1))));
			const commit = shop.begin("guild");
			shop.give(BOB, CAT);
			expect(`${shop.answer(commit)} ${shop.answer(payout)} ${shop.kept(GUILD)}`).to.equal(
				"committed committed 1",
			);
			shop.setInbox(false);
			world.wait(60);
			expect(`${shop.owners()} ${shop.tips()} ${shop.kept(GUILD)}`).to.equal(`${CAT} 1 0`);
		});
	});

	it("rule E11: a transaction's send aborts while the sender's record keeps three undelivered messages [long]", () => {
		playPets((shop, _, world) => {
			shop.setInbox(true);
			const send = () => {
				const commit = shop.start(() =>
					answerOf(transaction([shop.of(ANN)], (ctx) => ctx.send(shop.tip, DAN, 1))),
				);
				shop.pay(ANN);
				return shop.answer(commit);
			};
			expect([1, 2, 3, 4].map(send).join(" ")).to.equal("committed committed committed aborted");
			world.wait(1500);
			shop.setInbox(false);
			world.wait(45);
			expect(`${send()} ${shop.tips()} ${shop.of(ANN).data.coins}`).to.equal("committed 4 5");
			shop.desert();
			expect(world.store(MARKER_STORE).keys().size()).to.equal(0);
		});
	});

	for (const effect of ["crashAfter", "loseAnswer", "landLate", "duplicate"] as const) {
		it(`rule E11: a rejected message is retried from its sender's record and arrives once, despite ${effect} at any write [long]`, () => {
			for (let nth = 1; nth <= 5; nth++) {
				playPets((shop, other, world) => {
					keepOne(shop);
					world.wait(5);
					shop.run(() => shop.driver.saveAll()).unwrap();
					shop.setInbox(false);
					const fault = shop.outage({ op: "UpdateAsync", durableOnly: true, nth, count: 1, effect });
					world.wait(60);
					expect(fault.hits).to.equal(1);
					const record = other.record(keyOf(DAN))!;
					world.store(STORE).set(keyOf(DAN), { ...record, Meta: { ...record.Meta, MessageIds: undefined } });
					for (const user of [ANN, DAN]) other.joinUntilIn(user);
					world.wait(120);
					expect(`${nth}: ${other.of(DAN).data.coins} ${other.kept()}`).to.equal(`${nth}: 1 0`);
				});
			}
		});
	}

	it("rule E11: a message kept in its sender's record arrives once if two servers forward it [long]", () => {
		for (let seed = 1; seed <= 8; seed++) {
			playPets(
				(shop, other, world) => {
					keepOne(shop);
					other.run(() => other.driver.peek(ANN)).unwrap();
					world.wait(10);
					shop.setInbox(false);
					world.wait(200);
					expect(`${other.join(DAN).profile.data.coins} ${other.kept()}`).to.equal("1 0");
				},
				{ seed },
			);
		}
	});

	it("restoreAt on a sender does not resend a rejected message that has since been delivered [long]", () => {
		playPets((shop, other, world) => {
			keepOne(shop);
			shop.desert();
			const at = other.server.platform.time() + 60;
			world.wait(3700);
			shop.setInbox(false);
			other.join(ANN);
			world.wait(60);
			other.leave(ANN);
			other.waitUntilFree(keyOf(ANN));
			other.run(() => other.driver.restoreAt(ANN, at)).unwrap();
			other.join(ANN);
			world.wait(60);
			expect(`${other.tips()} ${other.kept()}`).to.equal("1 0");
		});
	});

	it("rule E11: a transaction's message arrives once if its timed-out write arrives while a retry reports a full inbox", () => {
		playPets((shop, _, world) => {
			shop.setInbox(true);
			const slow = { key: keyOf(DAN), op: "UpdateAsync", effect: "delay", count: 1 } as const;
			shop.outage({ ...slow, stage: "arrive", seconds: 16 });
			const commit = shop.begin("send");
			world.wait(8);
			shop.outage({ ...slow, op: "GetAsync", stage: "respond", seconds: 8 });
			world.wait(7);
			shop.give(BOB, CAT);
			shop.setInbox(false);
			expect(shop.answer(commit)).to.equal("committed");
			world.wait(100);
			expect(shop.join(DAN).profile.data.coins).to.equal(1);
		});
	});
};
