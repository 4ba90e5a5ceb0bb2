import { gainsOf, halfOf } from "../../../kit/chaos/gifts";
import { History } from "../../../kit/chaos/history";
import { thrownBy } from "../assertions";

/** A session whose data are `states[n]` from second n on, and whose player next loads `loaded`. */
function play(states: ReadonlyArray<object>, loaded: object) {
	const history = new History(states[0]);
	const changes = states.map((state, second) => history.note(state, second));
	history.compareWith(new History(loaded));
	return { history, changes };
}

function isGift(one: readonly [object, object], other: readonly [object, object]): boolean {
	const [own, others] = [one, other].map((states) => gainsOf(play(states, {}).changes[1]));
	return !halfOf(own, others).isEmpty();
}

export = () => {
	describe("the history of a player's data", () => {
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

		it("judges by the other fields if a join has changed one", () => {
			expect(play(states, { coins: 52, pets: [{ name: "Rex" }] }).history.lostSince()).to.equal(3);
			expect(play(states, { coins: 54, pets: [{ name: "Tom" }] }).history.lostSince()).to.equal(undefined);
		});

		it("follows a table that is changed in place, and takes NaN and buffers for unchanged", () => {
			const data = { bag: { swords: 1 }, odd: 0 / 0, bytes: buffer.create(2) };
			const history = new History(data);
			expect(history.note(data, 1).size()).to.equal(0);
			data.bag.swords = 2;
			buffer.writeu8(data.bytes, 0, 1);
			expect(history.note(data, 2).size()).to.equal(2);
		});

		it("says of a change that was taken back neither that it was lost nor that it was kept", () => {
			const coins = [100, 90, 100, 80].map((each) => ({ coins: each }));
			const fatesOf = (loaded: number): string => {
				const { history, changes } = play(coins, { coins: loaded });
				return [1, 2, 3].map((second) => history.fateOf(changes[second]) ?? "?").join(" ");
			};
			expect(fatesOf(100)).to.equal("? ? lost");
			expect(fatesOf(90)).to.equal("kept lost lost");
			expect(fatesOf(7)).to.equal("? ? ?");
		});

		it("refuses a table that contains itself", () => {
			const profile: { owner?: object } = {};
			profile.owner = profile;
			thrownBy(() => new History(profile), "contains itself");
		});

		it("takes for a gift only what one player loses and another gains", () => {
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
