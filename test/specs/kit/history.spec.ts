import { gainsOf, Transfers } from "../../../kit/chaos/transfers";
import { History } from "../../../kit/chaos/history";
import { thrownBy } from "../assertions";

/** A session whose data are `states[n]` from second n on, and whose player next loads `loaded`. */
function play(states: ReadonlyArray<object>, loaded: object) {
	const history = new History(states[0]);
	const changes = states.map((state, second) => history.note(state, second));
	history.compareWith(new History(loaded));
	return { history, changes };
}

type Step = readonly [before: object, after: object];

/** The gifts of some looks, each of which has a step for each player. */
function giftsIn(...looks: Array<ReadonlyArray<Step>>): string {
	const gifts = new Transfers<number>();
	for (const steps of looks)
		gifts.note(steps.map((step, who) => ({ who, gains: gainsOf(play(step, {}).changes[1]) })));
	return gifts
		.all()
		.map((halves) => halves.map(({ who }) => who).join("-"))
		.join(" ");
}

function isGift(one: Step, other: Step): boolean {
	return giftsIn([one, other]) !== "";
}

export = () => {
	describe("the history with which chaos measures lost progress", () => {
		const states = [
			{ coins: 1, pets: [] },
			{ coins: 2, pets: [] },
			{ coins: 2, pets: [{ name: "Rex" }] },
			{ coins: 3, pets: [] },
			{ coins: 4, pets: [{ name: "Tom" }] },
		];

		it("finds the oldest change that the next load lacks", () => {
			const since = states.map((loaded) => play(states, loaded).history.lostSince() ?? "none");
			expect(since.join(" ")).to.equal("1 3 3 4 none");
		});

		it("uses the other fields to find a loss if a join has changed one field", () => {
			expect(play(states, { coins: 52, pets: [{ name: "Rex" }] }).history.lostSince()).to.equal(3);
			expect(play(states, { coins: 54, pets: [{ name: "Tom" }] }).history.lostSince()).to.equal(undefined);
		});

		it("does not report a loss for coins that were earned between two samples", () => {
			const coins = [100, 101, 102, 103, 104, 105, 101, 102].map((each) => ({ coins: each }));
			expect(play(coins, { coins: 103 }).history.lostSince()).to.equal(undefined);
			expect(play(coins, { coins: 104 }).history.lostSince()).to.equal(5);
			// Each frame brings a coin.
			const history = new History({ coins: 0 });
			[6, 12, 18, 24, 13].forEach((each, look) => history.note({ coins: each }, look / 10));
			history.compareWith(new History({ coins: 18 }));
			expect(history.lostSince()).to.equal(undefined);
		});

		it("tracks a table that is changed in place, and sees no change in a NaN or an equal buffer", () => {
			const data = { bag: { swords: 1 }, odd: 0 / 0, bytes: buffer.create(2) };
			const history = new History(data);
			expect(history.note(data, 1).size()).to.equal(0);
			data.bag.swords = 2;
			buffer.writeu8(data.bytes, 0, 1);
			expect(history.note(data, 2).size()).to.equal(2);
		});

		it("does not take another item of the same kind for a change that was kept", () => {
			const stolen = [{ base: [] }, { base: [{ id: 1, kind: "Rare" }] }];
			const fateAfter = (id: number) => {
				const { history, changes } = play(stolen, { base: [{ id, kind: "Rare" }] });
				return history.fateOf(changes[1]) ?? "unknown";
			};
			expect(`${fateAfter(1)} ${fateAfter(2)}`).to.equal("kept unknown");
		});

		it("counts a change that the game has reverted as neither lost nor kept", () => {
			const coins = [100, 90, 100, 80].map((each) => ({ coins: each }));
			const fatesOf = (loaded: number): string => {
				const { history, changes } = play(coins, { coins: loaded });
				return [1, 2, 3].map((second) => history.fateOf(changes[second]) ?? "?").join(" ");
			};
			expect(fatesOf(100)).to.equal("? ? lost");
			expect(fatesOf(90)).to.equal("kept lost lost");
			expect(fatesOf(7)).to.equal("? ? ?");
		});

		it("does not count a change as lost if a later one was kept", () => {
			const visit = [{ coins: 1 }, { coins: 2 }, { coins: 2, pet: "Rex" }, { coins: 3, pet: "Rex" }];
			const fateWith = (coins: number) => {
				const { history, changes } = play(visit, { coins });
				return history.fateOf(changes[2]) ?? "unknown";
			};
			expect([1, 2, 3].map(fateWith).join(" ")).to.equal("lost lost unknown");
		});

		it("rejects a table that contains itself", () => {
			const profile: { owner?: object } = {};
			profile.owner = profile;
			thrownBy(() => new History(profile), "contains itself");
		});

		it("detects a transfer while one player, both, or a third one also earn coins", () => {
			const by = (...amounts: Array<number>) => amounts.map((coins): Step => [{ coins: 0 }, { coins }]);
			expect(giftsIn(by(-9, 11), by(1, 1))).to.equal("0-1");
			expect(giftsIn(by(1), by(3), by(-9, 13), by(13, -10))).to.equal("0-1 0-1");
			expect(giftsIn(by(1), by(-1, 1, 3))).to.equal("0-2");
			expect(giftsIn(by(1), by(-1, 1, 1))).to.equal("0-1");
			// Purchases, and a fee.
			expect(giftsIn(by(1), by(5), by(-4, 5), by(-6, 1), by(-10, 9))).to.equal("");
		});

		it("counts a transfer only if one player loses what another gains", () => {
			const coins = (before: number, after: number) => [{ coins: before }, { coins: after }] as const;
			expect(isGift(coins(100, 70), coins(0, 30))).to.equal(true);
			expect(isGift(coins(100, 70), coins(0, 1))).to.equal(false);
			expect(isGift(coins(5, 6), coins(8, 9))).to.equal(false);
			const giver = [{ pets: [7, 8, 9] }, { pets: [8, 9] }] as const;
			expect(isGift(giver, [{ pets: [1] }, { pets: [1, 7] }])).to.equal(true);
			expect(isGift(giver, [{ pets: [1] }, { pets: [1, 9] }])).to.equal(false);
			expect(isGift([{ a: { name: "Rex" } }, {}], [{}, { a: { name: "Rex" } }])).to.equal(true);
		});
	});
};
