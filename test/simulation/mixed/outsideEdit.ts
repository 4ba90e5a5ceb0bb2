import { SeededRandom } from "../../../kit/cloud/random";
import { REJOIN_SECONDS } from "../common/recoveryBound";
import { Data, template } from "../differential/apis";
import { STORE } from "../fleet/games";
import { keyOfSide, PETS, Side } from "./shop";
import { Town } from "./town";

const USERS = [1, 2];
/** The longest time from an edit, or from the response to a save, until the log reflects it. */
const LOGGED_SECONDS = 8;

/** A change that finds its pet by name, so that it has the same meaning before and after other changes. */
type Change = (data: Data) => void;

function adding(name: string, place: number): Change {
	return ({ pets }) => pets!.insert(math.floor(place * pets!.size()), { name, level: 1 });
}

function removing(name: string): Change {
	return ({ pets }) => pets!.remove(pets!.findIndex((pet) => pet.name === name));
}

function leveling(name: string): Change {
	return ({ pets }) => (pets!.find((pet) => pet.name === name)!.level += 1);
}

function valuesOf({ pets = [], title = "no title" }: Data): Array<string> {
	return [title, ...pets.map(({ name, level }) => `${name} at level ${level}`)];
}

/** Lists the values that `data` has more often than `other`. It ignores their order, which both sides may change. */
function surplusOf(data: Data, other: Data): string {
	const values = valuesOf(data);
	for (const value of valuesOf(other)) if (values.includes(value)) values.remove(values.indexOf(value));
	return values.join(", ");
}

/**
 * Two players change their lists of pets and give pets away, and their server crashes. Before any recovery, a tool
 * outside Baton changes other pets or another field in their records. The next load must have the changes of both.
 */
export function outsideEdit(town: Town, random: SeededRandom): void {
	const { world, findings } = town;
	// A driver with `tails: false` has no log.
	const side: Side = town.options.hasTails && random.chance(0.5) ? "pets" : "coins";
	const holder = town.open(USERS);
	const { server } = holder;
	const expected = new Map(USERS.map((user): [number, Data] => [user, { ...template(), pets: [] }]));
	const untouched = new Map(USERS.map((user) => [user, new Array<string>()]));
	const play = (user: number, change: Change): void => {
		change(expected.get(user)!);
		server.run(() => holder.earn(user, side, change));
	};
	/** Appends, inserts, removes or changes a pet. No pet is chosen twice. */
	const draw = (user: number, onRemoved?: (name: string) => void): Change => {
		const names = untouched.get(user)!;
		if (names.isEmpty() || random.chance(0.4))
			return adding(town.newId("pet"), random.chance(0.5) ? 1 : random.fraction());
		const name = names.remove(random.integer(0, names.size() - 1))!;
		if (random.chance(0.5)) return leveling(name);
		onRemoved?.(name);
		return removing(name);
	};

	for (const user of USERS) {
		play(user, (data) => (data.pets = []));
		for (const _ of $range(1, random.integer(2, random.chance(0.7) ? 10 : 60))) {
			const name = town.newId("pet");
			untouched.get(user)!.push(name);
			play(user, adding(name, 1));
		}
		server.run(() => holder.save(user, side));
	}
	world.wait(random.between(3, 10));
	for (const _ of $range(1, random.integer(1, 5))) {
		const [user, other] = random.chance(0.7) ? [1, 2] : [2, 1];
		const change = draw(user, (name) => play(other, adding(name, 1)));
		play(user, change);
		world.wait(random.between(0, 1));
	}
	world.wait(LOGGED_SECONDS);
	server.crash();

	const store = world.store(side === "pets" ? PETS : STORE);
	for (const user of USERS) {
		const key = keyOfSide(user, side);
		// During a save, a tail is for several versions of the record, and cannot be fitted to an edit.
		if (world.trace.count({ server, key, op: "UpdateAsync", since: world.now() - LOGGED_SECONDS }) > 0) continue;
		const record = store.get<{ readonly Data: Data }>(key)!;
		for (const _ of $range(1, random.integer(1, 2))) {
			const change: Change = random.chance(0.8) ? draw(user) : (data) => (data.title = "edited");
			for (const data of [record.Data, expected.get(user)!]) change(data);
		}
		world.trace.note("editor", `writes ${key}: ${valuesOf(record.Data).join(", ")}`);
		const { userIds, metadata } = store.info(key)!;
		store.set(key, record, { userIds, metadata });
		findings.count("an outside edit after a crash");
	}

	world.wait(random.between(0, 30));
	const taker = town.open(USERS, REJOIN_SECONDS);
	for (const user of USERS) {
		const [key, found, wanted] = [keyOfSide(user, side), taker.dataOf(user, side), expected.get(user)!];
		const [extra, missing] = [surplusOf(found, wanted), surplusOf(wanted, found)];
		if (extra !== "") findings.broken(key, `is recovered with an extra ${extra}`);
		if (missing !== "") findings.broken(key, `is recovered without ${missing}`);
	}
}
