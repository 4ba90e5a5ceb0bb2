import { Injection } from "../../../kit/chaos/injections";
import { collectGarbage } from "../../../kit/cloud/garbage";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Findings } from "../../simulation/common/sideGame";
import { EverydayGame } from "../../simulation/everyday/everydayGame";
import { playSeed, SeedOptions, SeedReport } from "../../simulation/runSeed";
import { shrink } from "../../../kit/chaos/shrink";
import { hashOf } from "../../simulation/traceHash";

/** A game of ten things going wrong, which breaks a rule where `needed` are among them. */
function fakeGame(needed: ReadonlyArray<string>) {
	return (seed: number, { spared = new Set() }: SeedOptions = {}): SeedReport => {
		const injections = new Array<Injection>();
		for (const source of ["pause", "W1"]) {
			for (let number = 1; number <= 5; number++) {
				const name = `${source}#${number}`;
				if (!spared.has(source) && !spared.has(name)) injections.push({ name, source, text: name, at: number });
			}
		}
		const isBroken = needed.every((name) => injections.some((each) => each.name === name));
		// Another rule, broken whatever happens, is another failure.
		const text = isBroken ? `deposit ${injections.size()} is gone` : "something else";
		return {
			seed,
			mood: "stormy",
			failure: text,
			violations: [{ at: 0, key: "Player_1", text }],
			injections,
			serverSeconds: 0,
			writes: 0,
			counts: [],
			trace: () => "",
		};
	};
}

function namesOf({ injections }: SeedReport): string {
	return injections.map(({ name }) => name).join();
}

/** Returns the trace hash of an `everyday` game that calls `between` every 10 s of its first 2 minutes. */
function hashOfEveryday(seed: number, between: () => void): string {
	const world = new World({ seed });
	for (let seconds = 10; seconds <= 120; seconds += 10) world.after(seconds, between);
	world.run(() => new EverydayGame(world, new SeededRandom(seed), new Findings(world)).play());
	return hashOf(world.trace.toText());
}

// What a failing seed tells: the same game again, and as little as possible of what has to go wrong in it.
export = () => {
	it("the same seed plays the same game, call by call [long]", () => {
		for (const seed of [3, 8]) {
			const hash = hashOf(playSeed(seed).trace());
			expect(hash).to.equal(hashOf(playSeed(seed).trace()));
			expect(hash === hashOf(playSeed(seed + 1).trace())).to.equal(false);
		}
	});

	it("a game with destroyed scripts does not depend on the garbage collector [long]", () => {
		// These seeds differ unless the game keeps its scripts' threads.
		for (const seed of [17, 18, 24])
			expect(hashOfEveryday(seed, () => collectGarbage(2))).to.equal(hashOfEveryday(seed, () => {}));
	});

	it("a replay of a seed leaves out the faults that it is told to skip [long]", () => {
		const whole = playSeed(2);
		const [first] = whole.injections;
		expect(first).to.be.ok();
		const without = playSeed(2, { spared: new Set([first.source]) });
		expect(without.injections.some(({ source }) => source === first.source)).to.equal(false);
	});

	it("shrinking finds the shortest list of faults that still breaks the same rule", () => {
		const play = fakeGame(["W1#2", "pause#4"]);
		expect(namesOf(shrink(play(1), () => true, play).report)).to.equal("pause#4, W1#2");
		const alone = fakeGame(["W1#5"]);
		expect(namesOf(shrink(alone(1), () => true, alone).report)).to.equal("W1#5");
	});

	it("shrinking returns its best result so far when its time is up", () => {
		const play = fakeGame(["W1#2"]);
		let games = 0;
		const shrunk = shrink(play(1), () => games++ < 1, play);
		expect(shrunk.games).to.equal(1);
		expect(namesOf(shrunk.report)).to.equal("W1#1, W1#2, W1#3, W1#4, W1#5");
	});

	it("the hash of a trace depends on every byte and its position", () => {
		const long = string.rep("a", 5000);
		const texts = ["", "a", "b", "ab", "ba", long, `${long}b`, `b${long}`];
		const hashes = new Set(texts.map((text) => hashOf(text)));
		expect(hashes.size()).to.equal(texts.size());
	});
};
