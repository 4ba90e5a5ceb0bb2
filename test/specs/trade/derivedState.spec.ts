import { simulate } from "../../../kit/cloud/simulate";
import { trade } from "../../../src";
import { Game } from "../game";
import { open } from "./market";

// These specs check the advice under "What your code must do" in docs/trades.md.

export = () => {
	for (const fails of [false, true]) {
		it(`an index that onChanged rebuilds stays right during a trade that ${fails ? "fails" : "commits"}`, () => {
			simulate({}, (world) => {
				const lobby = new Game(world, {
					driver: { defaults: { coins: 0, pets: new Array<string>() } },
				}).attach();
				const [ann, bob] = [1, 2].map((user) => lobby.join(user).profile);
				let positions = new Map<string, number>();
				lobby.run(() => {
					ann.onChanged.connect(({ pets }) => (positions = new Map(pets.map((id, index) => [id, index]))));
					ann.set("pets", ["a", "b", "c", "d"]).unwrap();
					bob.set("pets", ["z"]).unwrap();
				});
				if (fails) lobby.fault({ op: "UpdateAsync", effect: "failBefore" });
				const running = lobby.start(() =>
					trade(ann, bob, (mine, theirs) => [
						{ ...mine, pets: ["b", "c", "d", "z"] },
						{ ...theirs, pets: ["a"] },
					]),
				);
				// A merge of b, c and d would remove these pets. With the index from before the trade, they include z.
				const merged = () => ["b", "c", "d"].map((id) => ann.data.pets[positions.get(id)!]).join("");
				world.wait(0.02);
				expect(running.answer).to.equal(undefined);
				expect(ann.data.pets[3]).to.equal("z");
				expect(merged()).to.equal("bcd");
				world.waitUntil(() => running.answer !== undefined, 200);
				expect(running.answer!.success).to.equal(!fails);
				expect(positions.has("a")).to.equal(fails);
				expect(merged()).to.equal("bcd");
			});
		});
	}

	it("a trade can commit for a player who has left when the call returns", () => {
		open((market, world) => {
			const running = market.begin();
			world.wait(0.02);
			market.server.leave(market.playerA);
			world.waitUntil(() => running.answer !== undefined, 200);
			expect(running.answer!.unwrap()).to.equal("committed");
			expect(market.driver.profileOf(market.playerA)).to.equal(undefined);
		});
	});
};
