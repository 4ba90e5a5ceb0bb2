import { flushPositionOf, FlushNumbers, flushNumbersAfter } from "../../../src/record/flushNumbers";

/** Milliseconds of a store's time, and a day of them. */
const NOW = 1_800_000_000_000;
const DAY = 86_400_000;

/** Formats the flush numbers: each writer's entry, sorted by name, and then the floor. */
function textOf({ Flushed, FlushFloor }: FlushNumbers): string {
	const entries = new Array<string>();
	for (const [writer, entry] of pairs((Flushed ?? {}) as Record<string, number>)) entries.push(`${writer}=${entry}`);
	entries.sort();
	return `${entries.join(",")} floor ${FlushFloor}`;
}

// Rule 6.6.
export = () => {
	it("a lockless record stores the number of each server's last flush, and a flush changes only its own", () => {
		expect(textOf(flushNumbersAfter({ Flushed: { a: 5, b: 6 } }, { writer: "a", stamp: 9 }))).to.equal(
			"a=9,b=6 floor nil",
		);
		expect(textOf(flushNumbersAfter({ Flushed: { a: 5 } }, { writer: "b" }))).to.equal("a=5 floor nil");
	});

	it("a lockless record that forgets a server's last flush still remembers the highest number that it has forgotten", () => {
		const closed = (FlushFloor: number | undefined) =>
			textOf(flushNumbersAfter({ Flushed: { a: 5, b: 6 }, FlushFloor }, { writer: "a", closes: true }));
		expect(closed(undefined)).to.equal("b=6 floor 5");
		expect(closed(3)).to.equal("b=6 floor 5");
		expect(closed(8)).to.equal("b=6 floor 8");
	});

	it("a lockless record forgets another server's last flush only once that is over a day old", () => {
		const lanes = { Flushed: { old: NOW - DAY - 1, young: NOW - DAY } };
		const kept = `young=${NOW - DAY} floor ${NOW - DAY - 1}`;
		expect(textOf(flushNumbersAfter(lanes, { writer: "a", now: NOW }))).to.equal(kept);
		expect(textOf(flushNumbersAfter(lanes, { writer: "a" }))).to.equal(
			`old=${NOW - DAY - 1},young=${NOW - DAY} floor nil`,
		);
	});

	it("a server removes its own last flush's number from a lockless record only when it closes the profile", () => {
		const lanes = { Flushed: { a: NOW - 2 * DAY } };
		expect(textOf(flushNumbersAfter(lanes, { writer: "a", now: NOW }))).to.equal(`a=${NOW - 2 * DAY} floor nil`);
		expect(textOf(flushNumbersAfter(lanes, { writer: "a", now: NOW, closes: true }))).to.equal(
			` floor ${NOW - 2 * DAY}`,
		);
	});

	it("a server numbers its flushes above its last stored one, or above all forgotten ones if it is new to the record", () => {
		const standing = (lanes: FlushNumbers, first?: number) => {
			const lane = flushPositionOf(lanes, "a", first);
			return "floor" in lane ? `floor ${lane.floor}` : `above ${lane.above}`;
		};
		expect(standing({ Flushed: { a: 5 }, FlushFloor: 9 }, 3)).to.equal("above 5");
		expect(standing({ FlushFloor: 9 }, 9)).to.equal("floor 9");
		expect(standing({ FlushFloor: 9 }, 10)).to.equal("above 9");
		expect(standing({ FlushFloor: 9 })).to.equal("above 9");
		expect(standing({ Flushed: { b: 5 } }, 3)).to.equal("above -inf");
	});
};
