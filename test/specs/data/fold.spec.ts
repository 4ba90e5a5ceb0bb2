import { draftOf, fold, Sources } from "../../../src/editing/fold";
import { Validator } from "../../../src/data/check/storable";
import { deepClone } from "../../../src/util/deepClone";
import { sameData } from "../../../src/util/sameData";
import { copyThroughJson } from "../../../kit/cloud/json";
import { SeededRandom } from "../../../kit/cloud/random";
import { must, textOf } from "../assertions";
import { playWith } from "../game";
import { listOf } from "./shapes";

type Table = Map<string | number, defined>;
type Path = Array<string | number>;

const NAMES = ["a", "b", "c", "d"];
const anyName = (random: SeededRandom) => NAMES[random.integer(0, 3)];
const asList = (value: object) => value as Array<defined>;

function valueOf(random: SeededRandom, depth: number): defined {
	const kind = random.integer(depth > 1 ? 2 : 0, depth > 0 ? 5 : 2);
	if (kind < 3) return [random.chance(0.5), anyName(random), random.integer(0, 3)][kind];
	const values = listOf(random.integer(0, 4), () => valueOf(random, depth - 1));
	return kind === 3 ? values : new Map(values.map((value) => [anyName(random), value] as const));
}

function tableAt(data: object, path: Path): object {
	return path.reduce(
		(found, step) => (found as Table).get(typeIs(step, "number") ? step + 1 : step)!,
		data as defined,
	);
}

function anyPath(data: object, random: SeededRandom): Path {
	const path: Path = [];
	for (const _ of $range(1, random.integer(0, 5))) {
		const size = asList(tableAt(data, path)).size();
		path.push(size > 0 ? random.integer(0, size - 1) : anyName(random));
		if (!typeIs(tableAt(data, path), "table")) path.pop();
	}
	return path;
}

/** One write in place to a table, the same for equal tables and seeds. */
function write(target: object, random: SeededRandom): void {
	const [list, fields, kind] = [asList(target), target as Table, random.integer(0, 8)];
	if (kind === 0) return table.clear(fields);
	if (list.size() > 0 || (fields.isEmpty() && random.chance(0.5))) {
		const at = random.integer(0, math.max(0, list.size() - 1));
		if (kind < 3) list.remove(at);
		else if (kind === 3) list.sort((a, b) => textOf(a) < textOf(b));
		else if (kind === 4) list[at] = valueOf(random, 2);
		else list.insert(at, valueOf(random, 2));
		return;
	}
	const [name, other] = [anyName(random), anyName(random)];
	const old = fields.get(name);
	fields.delete(name);
	if (kind < 4 && old !== undefined) fields.set(other, kind === 1 ? [old] : old);
	else if (kind > 4) fields.set(name, valueOf(random, 3));
}

function play(data: object, seed: number, path?: Path): void {
	const random = new SeededRandom(seed);
	for (const _ of $range(1, random.integer(0, 4))) write(tableAt(data, path ?? anyPath(data, random)), random);
}

/** Calls `visit` with the tables of two equal values, place by place. */
function eachPair(a: unknown, b: unknown, visit: (a: object, b: object) => void): void {
	if (!typeIs(a, "table")) return;
	visit(a, b as object);
	for (const [key, child] of a as Table) eachPair(child, (b as Table).get(key), visit);
}

export = () => {
	it("random edits, with and without a path, equal the same steps on plain tables, and share what is unchanged [long]", () => {
		playWith<object>({ driver: { defaults: {} } }, (lobby) => {
			const { profile } = lobby.join();
			const random = new SeededRandom(3);
			let shared = 0;
			for (const seed of $range(1, 1500)) {
				const before = profile.data;
				const plain = deepClone(before) as object;
				const path = random.chance(0.5) ? anyPath(plain, random) : undefined;
				const sources: Sources = new Map();
				let draft = {};
				const change = (data: object) => {
					draft = data;
					eachPair(data, before, (copy, source) => sources.set(copy, source));
					play(data, seed, path);
				};
				profile.edit(change, path).unwrap();
				play(plain, seed, path);
				must(sameData(copyThroughJson(profile.data), plain), `seed ${seed}: the data differ`);
				eachPair(draft, profile.data, (copy, now) => {
					must(table.isfrozen(now), `seed ${seed}: a table of the data is writable`);
					const source = sources.get(copy);
					if (!sameData(copy, source)) return;
					must(now === source, `seed ${seed}: an unchanged table was replaced`);
					shared += 1;
				});
			}
			must(shared > 5000, `only ${shared} tables were shared`);
		});
	});

	it("one draft can be converted to frozen data repeatedly", () => {
		const [validator, sources] = [new Validator(), new WeakMap<object, object>()];
		let data: object = table.freeze({});
		const live = draftOf(data, sources);
		for (const seed of $range(1, 300)) {
			play(live, seed);
			data = fold(live, data, sources);
			must(validator.validate(data).ok && sameData(data, live), `seed ${seed}: the data differ`);
			must(fold(live, data, sources) === data, `seed ${seed}: a fold without a change made new data`);
		}
	});
};
