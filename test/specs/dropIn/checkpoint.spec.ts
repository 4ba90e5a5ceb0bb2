import { SeededRandom } from "../../../kit/cloud/random";
import { Checkpoint } from "../../../src/util/checkpoint";
import { must, same } from "../assertions";
import { Lobby } from "./lobby";
import { play } from "./market";

type Table = Map<defined, unknown>;

const fail = () => error("a metamethod ran");
const HOSTILE = { __iter: fail, __index: fail, __newindex: fail, __eq: fail, __metatable: false };

function rawCopy(source: Table): Table {
	const copy: Table = new Map();
	for (const [key, child] of pairs(source)) copy.set(key, child);
	return copy;
}

/** Lists all tables under `root`, and describes the contents of each by identity. */
function contentsOf(root: Table, found = new Map<Table, string>(), order = new Array<Table>()) {
	found.set(root, textOf(root));
	order.push(root);
	for (const [, child] of pairs(root))
		if (typeIs(child, "table") && !found.has(child as Table)) contentsOf(child as Table, found, order);
	return { found, order };
}

function textOf(source: Table): string {
	const entries = new Array<string>();
	for (const [key, child] of pairs(source)) entries.push(`${type(key)} ${key}=${type(child)} ${child}`);
	return entries.sort().join();
}

/** Makes up to three random changes. */
function disturb(data: Table, random: SeededRandom): void {
	const pick = <T extends defined>(list: ReadonlyArray<T>): T => list[random.integer(0, list.size() - 1)];
	for (const _ of $range(1, random.integer(0, 3))) {
		const { order } = contentsOf(data);
		const [target, key] = [pick(order), pick<defined>(["a", "b", "c", 1, 2, 7, "7"])];
		const old = rawget(target, key);
		pick<() => unknown>([
			() => rawset(target, key, undefined),
			() => rawset(target, key, pick<defined>([1, 2, "1", false, 0 / 0, print, {}, { a: 1 }])),
			() => rawset(target, key, pick(order)),
			() => typeIs(old, "table") && rawset(target, key, rawCopy(old as Table)),
			() => rawset(rawset(target, key, undefined), key === 7 ? "7" : 7, old),
			() => getmetatable(target) === undefined && setmetatable(target, HOSTILE as never),
		])();
	}
}

export = () => {
	it("rule E24: rolling back Data undoes exactly the changes since a trade began, even if the last scan is outdated", () => {
		const start = () => ({ a: [{ a: 1, b: 2 }, { a: 1 }], b: { a: { "7": 1 }, b: [1, 2], "7": {} }, c: 1 });
		for (const seed of $range(1, 1000)) {
			const random = new SeededRandom(seed);
			const data = start() as unknown as Table;
			disturb(data, random);
			const { found } = contentsOf(data);
			const checkpoint = new Checkpoint([data], false, [start()]);
			disturb(data, random);
			if (seed % 2 === 0) {
				const changed = new Set(checkpoint.changed());
				for (const [each, text] of found)
					same(changed.has(each), textOf(each) !== text, `seed ${seed}: changed`);
			}
			checkpoint.restore();
			for (const [each, text] of found) same(textOf(each), text, `seed ${seed}: a table`);
		}
	});

	describe("rule E24: an item in a profile that was not passed to TradeAsync", () => {
		it("is stored with the trade that changes it", () =>
			play(({ lobby, world, ann, bob }) => {
				lobby.server.run(() =>
					lobby.store.TradeAsync([bob], () => {
						bob.Data.coins -= 100;
						ann.Data.pets[0].level += 1;
					}),
				);
				lobby.server.crash();
				const fresh = new Lobby(world);
				same(`${fresh.start("a").Data.pets[0].level} ${fresh.start("b").Data.coins}`, "8 0", "stored");
			}));

		it("keeps a change that an OnSave listener made just before a cancelled trade's function", () =>
			play(({ lobby, ann, bob }) => {
				const [pet] = ann.Data.pets;
				lobby.library.SetConstant("ON_SAVE_BEFORE_SCAN", 1);
				lobby.start("c").OnSave.Connect(() => (pet.level += 1));
				let level = 0;
				lobby.server.run(() => {
					lobby.store.TradeAsync([bob], () => {
						[level, pet.level] = [pet.level, 0];
						return false;
					});
					must(level > 7, "the listener ran");
					same(pet.level, level, "the level");
				});
			}));

		it("is rolled back by a cancel, including buffers and tables nested in frozen tables", () =>
			play(({ lobby, ann, bob }) => {
				const [bytes, inner] = [buffer.create(1), { level: 1 }];
				ann.Data.odd = [[{ bytes }], [{ held: table.freeze({ bytes }) }], [{ held: table.freeze({ inner }) }]];
				lobby.server.run(() =>
					lobby.store.TradeAsync([bob], () => {
						buffer.writeu8(bytes, 0, 9);
						inner.level = 9;
						return false;
					}),
				);
				same(`${buffer.readu8(bytes, 0)} ${inner.level}`, "0 1", "the contents");
			}));
	});
};
