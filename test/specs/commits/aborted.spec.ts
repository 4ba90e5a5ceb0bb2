import { ANN, BOB, keyOf, playPets } from "./petShop";

export = () => {
	it("rule 5.5: a journal that a late write has made anew takes no decision", () => {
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

	it("rule T2.2: the write that ends an aborted trade stores the play that its lost prepare had", () => {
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

	it("without tails, an autosave that has found edits on top of a commit follows that commit", () => {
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
