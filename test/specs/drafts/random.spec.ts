import { SeededRandom } from "../../../kit/cloud/random";
import { editing, Profile, trade } from "../../../src";
import { deepClone } from "../../../src/util/deepClone";
import { must, same } from "../assertions";
import { Data, Scene, withScene } from "./scene";

const METHODS = ["direct", "field", "edit", "update"] as const;
const ENDINGS = ["return", "return", "return", "throw", "cancel"] as const;

/** Moves coins, and a pet if there is one. It throws if one half is rejected. */
interface Transfer {
	readonly from: number;
	readonly to: number;
	readonly coins: number;
	readonly method: (typeof METHODS)[number];
	readonly creditsFirst: boolean;
}

/** An edit of one profile or a trade of two, whose failure the caller ignores. */
interface Call {
	readonly owners: ReadonlyArray<number>;
	readonly steps: ReadonlyArray<Transfer | Call>;
	readonly ending: (typeof ENDINGS)[number];
}

function randomCall(random: SeededRandom, depth: number): Call {
	const pair = (from = random.integer(0, 2)) => [from, (from + random.integer(1, 2)) % 3];
	const steps = new Array<Transfer | Call>();
	for (const _ of $range(1, random.integer(1, 3))) {
		const [from, to] = pair();
		const method = METHODS[random.integer(0, 3)];
		const transfer = { from, to, method, coins: random.integer(1, 45), creditsFirst: random.chance(0.5) };
		steps.push(depth < 3 && random.chance(0.45) ? randomCall(random, depth + 1) : transfer);
	}
	const owners = depth === 0 && random.chance(0.2) ? pair() : [random.integer(0, 2)];
	return { owners, steps, ending: ENDINGS[random.integer(0, 4)] };
}

/** Returns what `call` makes of plain tables. `open` lists the profiles whose check waits for an outer call. */
function expected(call: Call, before: Array<Data>, open: ReadonlyArray<number>, strict: boolean): Array<Data> {
	const inside = [...open, ...call.owners];
	let all = deepClone(before) as Array<Data>;
	for (const step of call.steps) {
		if ("steps" in step) {
			all = expected(step, all, inside, strict);
			continue;
		}
		const [from, to] = [all[step.from], all[step.to]];
		from.coins -= step.coins;
		to.coins += step.coins;
		if (!from.pets.isEmpty()) to.pets.push(from.pets.shift()!);
		if (from.coins < 0 && !inside.includes(step.from)) return before;
	}
	const isCancelled = call.ending === "cancel" && (strict || call.owners.size() === 2);
	const isRejected = call.owners.some((owner) => all[owner].coins < 0 && !open.includes(owner));
	return call.ending === "throw" || isCancelled || isRejected ? before : all;
}

type Profiles = ReadonlyArray<Profile<Data>>;
type Drafts = ReadonlyMap<number, Data>;

function transfer({ from, to, coins, method, creditsFirst }: Transfer, profiles: Profiles, drafts: Drafts): void {
	const current = (owner: number) => drafts.get(owner) ?? (profiles[owner].data as Data);
	const pet = current(from).pets[0] as Data["pets"][0] | undefined;
	for (const owner of creditsFirst ? [to, from] : [from, to]) {
		const profile = profiles[owner];
		const change = (data: Data): Data => {
			data.coins += owner === to ? coins : -coins;
			if (owner === from) data.pets.shift();
			else if (pet !== undefined) data.pets.push(pet);
			return data;
		};
		const changed = (data: Data): Data => change({ ...data, pets: [...data.pets] });
		if (method === "field") {
			assert(profile.set("pets", changed(current(owner)).pets).success);
			assert(profile.increment("coins", owner === to ? coins : -coins).success);
		} else if (method === "update") assert(profile.update((data) => changed(data as Data)).success);
		else if (method === "direct" && drafts.has(owner)) change(drafts.get(owner)!);
		else assert(profile.edit(change).success);
	}
}

function perform(call: Call, profiles: Profiles, outer: Drafts, strict: boolean): void {
	const [first, second] = call.owners.map((owner) => profiles[owner]);
	const change = (...own: Array<Data>): boolean => {
		const drafts = new Map([...outer, ...call.owners.map((owner, index) => [owner, own[index]] as const)]);
		// Without `strict`, only a draft that took a nested call is undone.
		if (!strict) first.increment("coins", 0);
		for (const step of call.steps) {
			if ("steps" in step) perform(step, profiles, drafts, strict);
			else transfer(step, profiles, drafts);
		}
		return call.ending === "throw" ? error("no luck") : call.ending === "return";
	};
	pcall(() => (second === undefined ? first.edit(change) : trade<Data>(first, second, editing(change))));
}

const summary = (all: ReadonlyArray<Data>): string =>
	all.map(({ coins, pets }) => `${coins} [${pets.map(({ name }) => name).join()}]`).join();

function playCalls({ ann, bob, cat, lobby }: Scene, seed: number, strict: boolean): void {
	const random = new SeededRandom(seed);
	const profiles = [ann, bob, cat];
	const heard = new Map<number, object>();
	profiles.forEach((profile, index) => {
		// Each player's xp follows the previous player's coins.
		profile.onChanged.connect(({ coins }) => profiles[(index + 1) % 3].set("xp", coins));
		profile.onChanged.connect((data) => heard.set(index, data));
		profile.set("pets", [{ name: `cat ${index}` }, { name: `dog ${index}` }]).unwrap();
	});
	let model = profiles.map(({ data }) => data as Data);
	let changes = 0;
	for (const nth of $range(1, 40)) {
		const where = `at call ${nth} of seed ${seed}`;
		const [call, before] = [randomCall(random, 0), model];
		model = expected(call, before, [], strict);
		if (model !== before) changes += 1;
		perform(call, profiles, new Map(), strict);
		const all = profiles.map(({ data }) => data as Data);
		same(summary(all), summary(model), `the data ${where}`);
		same(
			all.reduce((sum, { coins }) => sum + coins, 0),
			150,
			`the total of coins ${where}`,
		);
		same(
			all.reduce((sum, { pets }) => sum + pets.size(), 0),
			6,
			`the total of pets ${where}`,
		);
		all.forEach((data, index) => {
			same(heard.get(index), data, `the last event ${where}`);
			same(all[(index + 1) % 3].xp, data.coins, `a listener's edit ${where}`);
		});
	}
	must(changes > 0 && changes < 40, `seed ${seed} needs calls that succeed and calls that fail`);
	for (const profile of profiles) profile.save().unwrap();
	same(summary(profiles.map(({ key }) => lobby.record(key)!.Data as Data)), summary(model), "the records");
}

function playSeeds(first: number, last: number): void {
	for (const seed of $range(first, last)) {
		const strict = seed % 2 === 0;
		withScene({ strict }, (scene) => playCalls(scene, seed, strict));
	}
}

export = () => {
	it("rule E26: random nested calls match plain tables and keep the totals", () => playSeeds(1, 4));
	it("rule E26: so do those of 100 more seeds [long]", () => playSeeds(5, 104));
};
