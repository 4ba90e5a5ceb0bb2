import { ANN, BOB, keyOf, playPets } from "./petShop";

export = () => {
	it("rule 5.5: an aborted trade cannot commit after a late write has recreated its deleted journal", () => {
		playPets((shop, other, world) => {
			const journals = { keyPrefix: "CKTxn_", op: "UpdateAsync", count: 1 };
			shop.fault({ ...journals, effect: "landLate", seconds: 20 });
			const trading = shop.begin("trade");
			world.waitUntil(() => shop.record(keyOf(BOB))!.Meta.PendingTransaction !== undefined, 30);
			const decision = shop.fault({ ...journals, effect: "failBefore" });
			world.waitUntil(() => decision.hits > 0, 30);
			shop.server.pause();
			for (const user of [ANN, BOB]) other.joinUntilIn(user);
			world.wait(5);
			shop.server.resume();
			expect(`${shop.answer(trading)} ${other.of(ANN).data.pets.join()}`).to.equal("undecided dragon");
		});
	});

	it("rule T2.2: edits made before an aborted trade survive a crash right after the trade's cleanup write", () => {
		playPets((shop, other, world) => {
			shop.pay(BOB, 7);
			world.wait(5);
			const { Seq } = shop.lock(keyOf(BOB))!;
			const outage = shop.outage({ key: keyOf(BOB) });
			shop.begin("trade");
			const decisions = () => shop.updates({ wrote: true }).filter(({ key }) => key!.sub(1, 5) === "CKTxn");
			world.waitUntil(() => decisions().size() === 2, 60);
			outage.remove();
			world.waitUntil(() => shop.lock(keyOf(BOB))!.Seq > Seq, 30);
			shop.server.crash();
			expect(other.joinUntilIn(BOB).profile.data.coins).to.equal(7);
			expect(other.owners()).to.equal(`${ANN}`);
		});
	});

	it("with the log disabled, an autosave that was due during a slow trade runs right after the trade commits", () => {
		for (const startSeconds of [0, 20, 40]) {
			playPets(
				(shop, _, world) => {
					world.wait(startSeconds);
					const outage = shop.outage({ keyPrefix: "CKTxn" });
					const trade = shop.begin("trade");
					shop.pay(ANN, 7);
					world.wait(61);
					outage.remove();
					expect(shop.answer(trade)).to.equal("committed");
					world.wait(3);
					expect(shop.coins(keyOf(ANN))).to.equal(7);
				},
				{ driver: { tails: false } },
			);
		}
	});
};
