import { Patch, patched, patchOf } from "../../../src/data/diff/patch";
import { sameData } from "../../../src/util/sameData";
import { copyThroughJson, encodeJson } from "../../../kit/cloud/json";
import { SeededRandom } from "../../../kit/cloud/random";
import { must, thrownBy } from "../assertions";
import { releasedModule } from "../releases/builds";
import { listOf, petOf, shapes } from "./shapes";

const HISTORIES = 8;
/** The frame of a patch, and what form 1 may cost beyond form 2. */
const SLACK_BYTES = 220;

// Tails 1.4.
/** Whether a patch uses only the kinds of form 1. */
function isForm1(patch: Patch | undefined): boolean {
	if (!typeIs(patch, "table")) return true;
	const list = patch as ReadonlyArray<defined>;
	if (list.size() > 0) return list.size() === 1 || list[1] === true;
	return [...(patch as ReadonlyMap<string, Patch>)].every(([, part]) => isForm1(part));
}

export = () => {
	/**
	 * Applies the patch to each base as a store returns both, with today's code and the last release's. Returns its
	 * size.
	 */
	function check(now: defined, bases: ReadonlyArray<defined>, patch = patchOf(now, bases)): number {
		const old = releasedModule("src", "data", "diff", "patch") as {
			patched: typeof patched;
			patchOf: typeof patchOf;
		};
		const stored = copyThroughJson(patch ?? new Map<string, Patch>());
		const ofOld = copyThroughJson(old.patchOf(now, bases) ?? new Map<string, Patch>());
		for (const base of bases.map((each) => copyThroughJson(each))) {
			must(sameData(patched(base, stored), now), "a base does not become the data");
			must(sameData(patched(base, ofOld), now), "a patch of the last release is misread");
			must(sameData(old.patched(base, stored), now), "the last release misreads a patch");
		}
		return encodeJson(stored).size();
	}

	for (const [name, { start, change, bytes }] of shapes) {
		it(`${name}: a patch applies to each of up to four older versions, and grows only with the changes`, () => {
			for (const seed of $range(1, HISTORIES)) {
				const random = new SeededRandom(seed);
				let now = { coins: 0, value: start(random) };
				let bases = [now];
				let patch: Patch | undefined;
				let changes = 0;
				for (const _ of $range(0, seed % 4)) {
					if (changes > 0) bases = [...bases, now];
					patch = patchOf(now, bases);
					for (const coins of $range(1, random.integer(1, seed % 4 < 2 ? 30 : 5))) {
						const before = now;
						now = { coins, value: coins === 3 ? now.value : change(now.value, random) };
						patch = patchOf(now, bases, before, patch);
						if (coins !== 3) changes += bases.size();
					}
				}
				const size = check(now, bases, patch);
				const max = SLACK_BYTES * bases.size() + changes * bytes;
				must(size <= max, `seed ${seed}: ${size} bytes, more than ${max}`);
			}
		});
	}

	const random = new SeededRandom(1);
	const pets = listOf(200, () => petOf(random));
	const text = listOf(5000, () => "%08x".format(random.integer(0, 2 ** 31))).join("");

	it("the patch for sorting a list takes a few bytes per element, even if some elements changed", () => {
		const sorted = pets
			.map((pet, index) => (index % 20 === 0 ? { ...pet, level: 9 } : pet))
			.sort((a, b) => a.id < b.id);
		expect(check(sorted, [pets]) < 1000).to.equal(true);
	});

	it("if one field changes in every element, the patch holds only that field, even after a removal", () => {
		const ticked = pets.map((pet) => ({ ...pet, level: pet.level + 5 }));
		ticked.remove(50);
		expect(check(ticked, [pets]) < 200 * 13).to.equal(true);
	});

	it("100 scattered edits of a 40 KB text take under 25 bytes each", () => {
		let edited = text;
		for (const _ of $range(1, 100)) {
			const at = random.integer(0, 39000);
			edited = `${edited.sub(1, at)}new part${edited.sub(at + random.integer(1, 16))}`;
		}
		expect(check(edited, [text]) < 2500).to.equal(true);
	});

	it("a patch that is built from the previous patch stays correct through sorts, edits and changes of type [long]", () => {
		const turns: Array<(list: typeof pets) => typeof pets> = [
			(list) => [...list].sort((a, b) => a.id < b.id),
			(list) => list.map((pet) => ({ ...pet, level: pet.level + 1 })),
			(list) => list.filter(() => random.chance(0.8)),
			(list) => [...listOf(12, () => petOf(random)), ...list, ...list.filter(() => random.chance(0.1))],
		];
		const few = pets.filter((_, index) => index < 40);
		const others: Array<defined> = [few, [], false, text.sub(1, 500), text.sub(20, 520), { a: 1 }];
		for (const values of [[few], [few, turns[0](few), turns[1](few)], [few, others[3]]]) {
			const bases = values.map((value): { value?: defined } => ({ value }));
			let [list, before, patch] = [few, bases[0], patchOf(bases[0], bases)];
			for (const turn of $range(1, 60)) {
				list = turns[random.integer(0, 3)](turn % 10 === 0 ? few : list);
				const now = { value: random.chance(0.25) ? others[random.integer(0, 6)] : list };
				[patch, before] = [patchOf(now, bases, before, patch), now];
				check(now, bases, patch);
			}
		}
	});

	it("the patch for cutting or moving a large part of a string takes a few bytes", () => {
		expect(check(text.sub(30000, 39000) + text.sub(10, 9000) + text.sub(15000, 20000), [text]) < 100).to.equal(
			true,
		);
	});

	it("small changes use the first patch format, which older servers can read", () => {
		const base = { name: "Ann", pets };
		const appended = { name: "Anna", pets: [...pets, ...listOf(10, () => petOf(random))] };
		const fed = { ...base, pets: pets.map((pet, index) => (index === 7 ? { ...pet, level: 9 } : pet)) };
		const sold = { ...base, pets: pets.filter((_, index) => index !== 7) };
		for (const now of [appended, fed, sold]) {
			expect(isForm1(patchOf(now, [base]))).to.equal(true);
			expect(isForm1(patchOf(now, [base, now]))).to.equal(true);
		}
	});

	it("equal data need no patch, though they share no table or buffer", () => {
		const data = { pets, none: [], bytes: buffer.create(9) };
		expect(patchOf(data, [copyThroughJson(data)])).to.equal(undefined);
		expect(patchOf(data, [copyThroughJson(data), copyThroughJson(data)])).to.equal(undefined);
	});

	it("one patch is correct for older versions that differ only in a number's last digit or in a type", () => {
		const now = [0.3, ...pets, 2];
		check(now, [
			[0.3, ...pets, 1],
			[0.1 + 0.2, ...pets, 1],
		]);
		check(now, [pets, false, [], text, { a: 1 }]);
	});

	it("applying a patch to the wrong data, or a patch of an unknown kind, throws", () => {
		const refuses = (base: defined, patch?: Patch) => thrownBy(() => patched(base, patch!), "other data");
		const rest = pets.filter((_, index) => index > 0);
		refuses(rest, patchOf(rest, [pets]));
		refuses(
			[...pets, 1],
			patchOf(
				[...pets].sort((a, b) => a.id < b.id),
				[pets],
			),
		);
		refuses(`${text}?`, patchOf(`${text}!`, [text]));
		refuses(buffer.fromstring(text), patchOf(`${text}!`, [text]));
		refuses("é".rep(20000), patchOf(text.sub(2), [text]));
		refuses(`c${text}`, patchOf(`a${text}!`, [`a${text}`, `b${text}`]));
		refuses(pets, patchOf({ a: 2 }, [{ a: 1 }]));
		thrownBy(() => patched(pets, ["Z", []] as unknown as Patch), "unknown kind");
	});
};
