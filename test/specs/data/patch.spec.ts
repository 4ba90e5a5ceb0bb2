import { Patch, patched, patchOf } from "../../../src/data/diff/patch";
import { Validator } from "../../../src/data/check/storable";
import { sameData } from "../../../src/util/sameData";
import { copyThroughJson } from "../../../kit/cloud/json";
import { SeededRandom } from "../../../kit/cloud/random";

type Fields = Map<string, defined>;

const NAMES = ["a", "b", "c", "d", "e", "f"];

/** Any small value: a number, a list or a table of fields. */
function valueOf(random: SeededRandom, depth: number): defined {
	const kind = random.integer(0, depth > 0 ? 5 : 3);
	if (kind < 4) return random.integer(0, 4);
	if (kind === 4) return table.create(random.integer(0, 5), 0).map(() => valueOf(random, depth - 1));
	const fields: Fields = new Map();
	for (let count = random.integer(0, 3); count > 0; count--)
		fields.set(NAMES[random.integer(0, 5)], valueOf(random, depth - 1));
	return fields;
}

/** A copy that shares what did not change, as a game makes it. */
function changed(random: SeededRandom, value: defined): defined {
	if (!typeIs(value, "table") || random.integer(0, 3) === 0) return valueOf(random, 2);
	const list = table.clone(value as Array<defined>);
	if (list.size() > 0) {
		const at = random.integer(0, list.size() - 1);
		const way = random.integer(0, 2);
		if (way === 0) list.remove(at);
		else if (way === 1) list.insert(at, valueOf(random, 1));
		else list[at] = changed(random, list[at]);
		return list;
	}
	const fields = table.clone(value as Fields);
	const name = NAMES[random.integer(0, 5)];
	const old = fields.get(name);
	if (random.integer(0, 3) === 0) fields.delete(name);
	else fields.set(name, old !== undefined ? changed(random, old) : valueOf(random, 2));
	return fields;
}

const stored = (patch: Patch) => copyThroughJson(patch);

// Tails 1.4.
export = () => {
	it("a patch turns every version that the record may hold into the current data [long]", () => {
		const random = new SeededRandom(7);
		for (let history = 0; history < 3000; history++) {
			const versions: Array<defined> = [valueOf(random, 3)];
			for (let count = random.integer(0, 5); count > 0; count--) {
				versions.push(changed(random, versions[versions.size() - 1]));
			}
			const now = versions[versions.size() - 1];
			const bases = versions.filter(() => random.chance(0.5));
			// A session makes a patch every few seconds, from the one before.
			let last = bases[0] !== undefined ? patchOf(versions[0], bases) : undefined;
			for (let at = 1; at < versions.size() && bases.size() > 0; at++)
				last = patchOf(versions[at], bases, versions[at - 1], last);
			for (const [patch] of [[patchOf(now, bases)], [last]]) {
				for (const base of bases) {
					const result = patch === undefined ? base : patched(copyThroughJson(base), stored(patch));
					if (!sameData(result, now)) error(`history ${history}: a base does not become what is in memory`);
				}
			}
		}
	});

	it("a patch that is built from the previous patch is correct after random validated updates [long]", () => {
		const random = new SeededRandom(11);
		for (let history = 0; history < 3000; history++) {
			const validator = new Validator();
			let now: defined = { a: valueOf(random, 3), b: valueOf(random, 3), c: 1 };
			validator.validate(now);
			const base = now;
			let before: defined = now;
			let patch: Patch | undefined;
			for (let tails = 0; tails < 4; tails++) {
				// Most often one update between two tails, sometimes several or none.
				for (let updates = random.integer(0, 2); updates > 0; updates--) {
					const made = changed(random, now);
					if (!typeIs(made, "table") || !validator.validate(made, "data", now).ok) continue;
					now = made;
				}
				patch = patchOf(now, [base], before, patch);
				before = now;
				const result = patch === undefined ? base : patched(copyThroughJson(base), stored(patch));
				if (!sameData(result, now)) error(`history ${history}: the base does not become what is in memory`);
			}
		}
	});

	it("a patch holds only the differences, even if a list has both lost and gained an element", () => {
		const things = ["sword", "shield", "bow", "hat"].map((kind) => ({ kind, level: 1 }));
		const before = { coins: 5, name: "Ann", stats: { kills: 1, deaths: 2 }, things };
		const now = {
			...before,
			coins: 7,
			stats: { ...before.stats, kills: 2 },
			things: [things[0], things[2], things[3], { kind: "ring", level: 9 }],
		};
		const expected = {
			coins: 7,
			stats: { kills: 2 },
			things: [[[0, 1], [2, 2], { I: [{ kind: "ring", level: 9 }] }], true],
		};
		expect(sameData(patchOf(now, [before]), expected)).to.equal(true);
		expect(patchOf(now, [now, now])).to.equal(undefined);
	});

	it("a list that was stored with a number that is not finite gets a patch like any other", () => {
		const patch = patchOf([7, 5], [[0 / 0, 5]])!;
		expect(sameData(patch, [[{ I: [7] }, [1, 1]], true])).to.equal(true);
	});

	it("a patch includes a value that was changed back while a save with the changed value is in flight", () => {
		const first = { coins: 1, gems: 1 };
		const second = { ...first, coins: 2 };
		const now = { ...second, coins: 1 };
		expect(sameData(patchOf(now, [first, second]), { coins: 1 })).to.equal(true);
	});
};
