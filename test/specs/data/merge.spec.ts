import { copyThroughJson } from "../../../kit/cloud/json";
import { SeededRandom } from "../../../kit/cloud/random";
import { patchOf } from "../../../src/data/diff/patch";
import { fingerprintOf } from "../../../src/data/merge/fingerprint";
import { merged } from "../../../src/data/merge/merge";
import { must, same, textOf } from "../assertions";

/** Logs the play from `base` to `played`, and recovers it on `edited`. */
function recovered(base: defined, played: defined, edited: defined) {
	const patch = patchOf(played, [base])!;
	const [P, H] = copyThroughJson([patch, fingerprintOf(base, patch, new Map())] as const);
	return merged(copyThroughJson(edited), P, H);
}

function expectMerge(base: defined, played: defined, edited: defined, wanted: defined, hasConflict: boolean): void {
	const result = recovered(base, played, edited);
	same(textOf(result.data), textOf(wanted), "the data");
	same(result.hasConflict, hasConflict, "the conflict");
}

/** An element as the test sees it. Each change raises its level. */
interface Item {
	readonly id: number;
	readonly level: number;
}

/** The forms in which games store an item. Large tables get a patch of their own. */
const FORMS: Record<string, (item: Item) => defined> = {
	"small tables": (item) => item,
	"large tables": (item) => ({ ...item, story: `${item.id} `.rep(40) }),
	strings: ({ id, level }) => `a sword of number ${id}, level ${level}`,
	numbers: ({ id, level }) => id * 100 + level,
};

type Step = (items: Array<Item>) => unknown;

/** Returns one to three steps that change, remove or add items. It uses up the ids in `free` and `fresh`. */
function stepsOf(random: SeededRandom, free: Array<number>, fresh: Array<number>): Array<Step> {
	const steps = new Array<Step>();
	for (const _ of $range(1, random.integer(1, 3))) {
		const [way, share] = [random.integer(0, 3), random.integer(0, 100) / 100];
		const id = (way < 2 ? free.remove(random.integer(0, math.max(0, free.size() - 1))) : undefined) ?? 0;
		const added = { id: fresh.pop()!, level: 1 };
		steps.push((items) => {
			const at = items.findIndex((each) => each.id === id);
			if (at < 0) items.insert(way === 2 ? items.size() : math.floor(share * items.size()), added);
			else if (way === 0) items.remove(at);
			else items[at] = { id, level: 2 };
		});
	}
	return steps;
}

function after(items: ReadonlyArray<Item>, steps: ReadonlyArray<Step>): Array<Item> {
	const result = [...items];
	for (const step of steps) step(result);
	return result;
}

const sortedText = (list: ReadonlyArray<defined>) =>
	list
		.map((each) => textOf(each))
		.sort()
		.join(" ");

const pet = (id: number, level = 1) => ({ id, level });
const PETS = [1, 2, 3, 4, 5, 6, 7, 8].map((id) => pet(id));
const without = <T extends defined>(list: ReadonlyArray<T>, at: number) => list.filter((_, index) => index !== at);
const replaced = <T extends defined>(list: ReadonlyArray<T>, at: number, value: T) =>
	list.map((each, index) => (index === at ? value : each));

export = () => {
	describe("rule T2.5: a logged patch and an outside edit", () => {
		for (const [name, form] of pairs(FORMS)) {
			it(`are both kept for random changes to different ${name} of one list`, () => {
				const random = new SeededRandom(name.size());
				for (const round of $range(1, 400)) {
					const items = table.create(random.integer(7, 40), 0).map((_, index) => pet(index + 1));
					const [free, fresh] = [items.map(({ id }) => id), [51, 52, 53, 54, 55, 56]];
					const [play, edit] = [stepsOf(random, free, fresh), stepsOf(random, free, fresh)];
					// Unchanged items keep their tables, as in a game.
					const stored = new Map(items.map((item) => [item, form(item)]));
					const listOf = (list: Array<Item>) => list.map((item) => stored.get(item) ?? form(item));
					const dataOf = (list: Array<Item>) => ({ items: listOf(list) });
					const result = recovered(dataOf(items), dataOf(after(items, play)), dataOf(after(items, edit)));
					const found = (result.data as { items: Array<defined> }).items;
					const wanted = listOf(after(items, [...play, ...edit]));
					// If neither side changes the length of a list of numbers, they count as counters, which do not move.
					const isFixed = [play, edit].every((steps) => after(items, steps).size() === items.size());
					if (name === "numbers" && isFixed && result.hasConflict) continue;
					same(sortedText(found), sortedText(wanted), `the items in round ${round}`);
					must(!result.hasConflict, `round ${round} reports a conflict`);
				}
			});
		}

		it("keep the order of a list", () => {
			const played = replaced(PETS, 3, pet(4, 2));
			expectMerge(PETS, played, without(PETS, 1), without(played, 1), false);
			expectMerge(PETS, played, [pet(9), ...PETS], [pet(9), ...played], false);
		});

		it("are both kept if the edit sorts the list", () => {
			const reversed = PETS.map((_, index) => PETS[7 - index]);
			const { data } = recovered(PETS, without(replaced(PETS, 1, pet(2, 2)), 5), reversed);
			same(sortedText(data as Array<defined>), sortedText(without(replaced(PETS, 1, pet(2, 2)), 5)), "the pets");
		});

		it("are both kept in a list with equal elements", () => {
			const [bow, sword, axe, gem] = ["bow", "sword", "axe", "gem"].map((name) => name.rep(8));
			const base = [bow, sword, axe, sword];
			const { data } = recovered(base, [bow, axe, sword], [sword, axe, sword, gem]);
			same(sortedText(data as Array<defined>), sortedText([axe, sword, gem]), "the items");
		});

		it("are both kept in a list inside a list's element", () => {
			const house = (furniture: ReadonlyArray<object>) => [{ name: "home".rep(40), furniture }];
			expectMerge(
				house(PETS),
				house(without(PETS, 7)),
				house(without(PETS, 1)),
				house(without(without(PETS, 7), 1)),
				true,
			);
		});

		it("are both kept in different fields", () =>
			expectMerge(
				{ a: 1, b: { c: 1 } },
				{ a: 2, b: { c: 1 } },
				{ a: 1, b: { c: 5 } },
				{ a: 2, b: { c: 5 } },
				false,
			));

		it("are both kept in a table that was empty, or that the player has emptied", () => {
			expectMerge([], [pet(1)], [pet(2)], [pet(1), pet(2)], false);
			expectMerge(PETS, [], [pet(9), ...PETS], [pet(9)], false);
			expectMerge({}, { a: pet(1) }, { b: pet(2) }, { a: pet(1), b: pet(2) }, false);
			expectMerge({ a: pet(1) }, {}, { a: pet(1), b: pet(2) }, { b: pet(2) }, false);
		});

		const text = "abcdefghij".rep(50);
		const CONFLICTS: Record<string, readonly [base: defined, played: defined, edited: defined, wanted: defined]> = {
			"change one number": [1000, 0, 1500, 0],
			"change one counter among equal ones": [
				[0, 0, 5],
				[3, 0, 5],
				[7, 0, 5],
				[3, 0, 5],
			],
			"change one element": [PETS, without(PETS, 2), replaced(PETS, 2, pet(3, 9)), without(PETS, 2)],
			"remove one element": [PETS, without(PETS, 2), without(PETS, 2), without(PETS, 2)],
			"change one long text": [text, `${text}!`, `X${text.sub(2)}`, `X${text.sub(2)}`],
			"change and remove one table": [
				{ a: { b: 1, c: 1 }, d: 1 },
				{ a: { b: 2, c: 1 }, d: 1 },
				{ d: 1 },
				{ d: 1 },
			],
			"disagree about a list's type": [PETS, without(PETS, 2), "none", "none"],
		};
		for (const [name, values] of pairs(CONFLICTS)) {
			it(`that ${name} are a conflict, which leaves the other logged changes alone`, () => {
				const [base, played, edited, wanted] = values.map((value, index) => ({ value, gems: 1 - (index % 2) }));
				expectMerge(base, played, edited, wanted, true);
			});
		}

		it("are a conflict if the patch touches over 32 elements of a list whose length has changed", () => {
			const herd = (level: number) => table.create(33, 0).map((_, index) => pet(index, level));
			expectMerge(herd(1), herd(2), [...herd(1), pet(99)], [...herd(2), pet(99)], true);
		});
	});

	it("a fingerprint survives JSON, and its numbers never change, since other releases read them", () => {
		const base = { coins: 0.1 + 0.2, pets: PETS, bytes: buffer.fromstring("bytes"), name: "Ann", isNew: true };
		const played = { pets: without(PETS, 2) };
		expectMerge(base, played, base, played, false);
		same(fingerprintOf(base, patchOf(played, [base])!, new Map()).join(" "), "29231 8 61405", "the fingerprint");
	});
};
