import { SeededRandom } from "../../../kit/cloud/random";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { DriverOptions } from "../../../src/driver/options";
import { StoredRecord } from "../../../src/record/types";
import { ServerTails, TAILS_NAME } from "../../../src/wal/generation";
import { same, textOf } from "../assertions";
import { Lobby } from "../dropIn/lobby";
import { Game, KEY, SETTLE_SECONDS, STORE, USER } from "../game";
import { Build } from "../releases/builds";

interface Zoo {
	readonly coins: number;
	readonly gems: number;
	readonly pets: ReadonlyArray<{ readonly id: number; readonly level: number }>;
}
type Change = (data: Zoo) => Zoo;

const FRIEND = 8;
const START: Zoo = { coins: 100, gems: 1, pets: [1, 2, 3, 4, 5, 6, 7, 8].map((id) => ({ id, level: 1 })) };

const levelUp = (id: number) => (data: Zoo) => ({
	...data,
	pets: data.pets.map((pet) => (pet.id === id ? { id, level: pet.level + 1 } : pet)),
});
const remove = (id: number) => (data: Zoo) => ({ ...data, pets: data.pets.filter((pet) => pet.id !== id) });
const add = (id: number) => (data: Zoo) => ({ ...data, pets: [...data.pets, { id: id + 100, level: 1 }] });
const setCoins = (coins: number) => (data: Zoo) => ({ ...data, coins });

/** Changes a record's `Data` and keeps its lock, as a DataStore editor does. */
function editOutside<T>(world: World, store: string, key: string, edit: (data: T) => T): void {
	const record = world.store(store).get<StoredRecord>(key)!;
	world.store(store).set(key, { ...record, Data: edit(record.Data as T) });
}

/** Turns a server's log into one of format 7. */
function removeFingerprints(server: Server): void {
	const strip = (log: unknown): unknown => {
		for (const [, tails] of (log as { T: ServerTails }).T)
			for (const [, tail] of tails) (tail as { H?: unknown }).H = undefined;
		return log;
	};
	server.run(() => server.platform.memoryStores.GetHashMap(TAILS_NAME).UpdateAsync(server.jobId, strip, 999));
}

/** The player plays and gives a friend a gem, the server crashes, and their record is edited. Returns what loads. */
function recover(
	play: Change,
	edit: Change,
	driver?: Partial<DriverOptions<Zoo>>,
	builds: Array<Build> = [],
	beforeCrash?: (server: Server) => void,
) {
	let found!: { data: Zoo; gems: number; conflicts: number; rejections: number };
	simulate({}, (world) => {
		for (const user of [USER, FRIEND])
			world.store(STORE).set(`Player_${user}`, { Data: START, Meta: { Turn: 1, Migrations: [] } });
		const start = (build?: Build) =>
			new Game<Zoo>(world, { build, driver: { defaults: START, ...driver } }).attach();
		const first = start(builds[0]);
		world.wait(SETTLE_SECONDS);
		const [giver, friend] = [first.join().profile, first.join(FRIEND).profile];
		first.run(() => {
			giver.update((data) => ({ ...play(data), gems: 0 })).unwrap();
			friend.update((data) => ({ ...data, gems: 2 })).unwrap();
		});
		world.wait(7);
		beforeCrash?.(first.server);
		first.server.crash();
		editOutside(world, STORE, KEY, edit);
		const second = start(builds[1]);
		const { data } = second.join().profile;
		const gems = data.gems + second.join(FRIEND).profile.data.gems;
		found = {
			data,
			gems,
			conflicts: second.warned("[recovery_conflict]"),
			rejections: second.warned("no longer fit"),
		};
	});
	return found;
}

const petsOf = ({ pets }: Zoo) => pets.map(({ id, level }) => `${id}:${level}`);

export = () => {
	describe("rule T2.5: after a crash and an edit with a DataStore editor", () => {
		it("a pet that levelled up is not doubled when an earlier one was removed", () => {
			const { data, conflicts } = recover(levelUp(8), remove(2));
			same(petsOf(data).join(" "), "1:1 3:1 4:1 5:1 6:1 7:1 8:2", "the pets");
			same(conflicts, 0, "warnings");
		});

		it("random pairs of play and edit are both kept, and the gift is not copied", () => {
			const random = new SeededRandom(3);
			for (const round of $range(1, 24)) {
				const id = random.integer(1, 8);
				const [play, edit] = [id, ((id + random.integer(0, 6)) % 8) + 1].map((each) =>
					[levelUp, remove, add][random.integer(0, 2)](each),
				);
				const { data, gems, conflicts } = recover(play, edit);
				same(
					petsOf(data).sort().join(),
					petsOf(edit(play(START)))
						.sort()
						.join(),
					`the pets in round ${round}`,
				);
				same(`${gems} ${conflicts}`, "2 0", `the gems and warnings in round ${round}`);
			}
		});

		it("the play wins if both changed one value, and the lost edit is reported", () => {
			const { data, gems, conflicts } = recover(setCoins(0), setCoins(500));
			same(`${data.coins} ${gems} ${conflicts}`, "0 2 1", "coins, gems and warnings");
		});

		it("an edit that a migrated profile's log replaces is reported, and no edit is not", () => {
			const migrations = [{ name: "double", migrate: (data: Zoo) => ({ ...data, coins: data.coins * 2 }) }];
			const conflictsOf = (edit: Change) => recover(levelUp(1), edit, { migrations }).conflicts;
			same(`${conflictsOf(remove(2))} ${conflictsOf((data) => data)}`, "1 0", "warnings");
		});

		for (const builds of [
			["today", "released"],
			["released", "today"],
		] as Array<Array<Build>>) {
			it(`an edit of another field is kept from ${builds[0]} to ${builds[1]}`, () => {
				const { data, gems } = recover(levelUp(8), setCoins(500), undefined, builds);
				same(textOf(data), textOf({ ...levelUp(8)(START), coins: 500, gems: 0 }), "the data");
				same(gems, 2, "gems");
			});
		}

		for (const build of ["today", "released"] as const) {
			it(`${build} keeps a pet that was added to a list that the player has emptied`, () => {
				const { data, gems, conflicts } = recover((zoo) => ({ ...zoo, pets: [] }), add(1), undefined, [
					"today",
					build,
				]);
				same(`${petsOf(data).join()} ${gems} ${conflicts}`, "101:1 2 0", "pets, gems and warnings");
			});
		}

		it("a log without fingerprints that no longer fits is dropped with a warning", () => {
			const { data, rejections } = recover(remove(2), remove(5), undefined, [], removeFingerprints);
			same(`${data.pets.size()} ${rejections}`, "7 1", "pets and warnings");
		});

		for (const Steal of [false, true]) {
			it(`a drop-in keeps both changes to a list, and reports a lost edit${Steal ? ", with Steal" : ""}`, () => {
				simulate({}, (world) => {
					const lobby = new Lobby(world);
					const profile = lobby.start();
					for (const level of $range(1, 4)) profile.Data.pets.push({ level });
					world.wait(SETTLE_SECONDS);
					lobby.save(profile);
					[profile.Data.pets[3].level, profile.Data.coins] = [9, 5];
					world.wait(4);
					const other = lobby.crash();
					editOutside<typeof profile.Data>(world, "Players", "a", (data) => ({
						...data,
						coins: 7,
						pets: data.pets.filter(({ level }) => level !== 2),
					}));
					const { pets, coins } = other.start("a", { Steal }).Data;
					same(`${pets.map(({ level }) => level).join(" ")}, ${coins}`, "1 3 9, 5", "the pets and coins");
					const warnings = other.server.warnings.filter(
						(text) => text.match("recovery_conflict")[0] !== undefined,
					);
					same(warnings.size(), 1, "warnings");
				});
			});
		}

		it("a drop-in's view of a record with a conflict can be written back", () => {
			simulate({}, (world) => {
				const lobby = new Lobby(world);
				const profile = lobby.start();
				world.wait(SETTLE_SECONDS);
				profile.Data.coins = 500;
				world.wait(4);
				const other = lobby.crash();
				editOutside<typeof profile.Data>(world, "Players", "a", (data) => ({ ...data, coins: 9 }));
				other.server.run(() => {
					const view = other.store.GetAsync("a")!;
					view.Data.coins += 1;
					view.SetAsync();
				});
				same(other.start("a").Data.coins, 501, "coins");
			});
		});
	});
};
