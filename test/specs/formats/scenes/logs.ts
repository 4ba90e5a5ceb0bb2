import { World } from "../../../../kit/cloud/world";
import { BackendFactory } from "../../../../src";
import { dataStoreBackend } from "../../../../src/backend/dataStore";
import { REQUESTS_MAP } from "../../../../src/handoff/requestBox";
import { StoredRecord } from "../../../../src/record/types";
import { Generation, TAILS_NAME } from "../../../../src/wal/generation";
import { PARTS_NAME } from "../../../../src/wal/parts";
import { holds, must, same, textOf } from "../../assertions";
import { Game, SETTLE_SECONDS, STORE } from "../../game";
import { Build } from "../../releases/builds";
import { Inventory, MixedGame, plus } from "../../releases/mixedGame";
import { recordEnd, Scene } from "../scene";
import { RICH } from "./records";

type Change = (data: Inventory) => Inventory;

const withFlags = (flags: Inventory["flags"]) => (data: Inventory) => ({ ...data, flags: { ...data.flags, ...flags } });
const withoutPet = (at: number) => (data: Inventory) => ({
	...data,
	pets: data.pets.filter((_, index) => index !== at),
});
const usersOf = (list: ReadonlyArray<defined>) => list.map((_, index) => index + 1);

/** Replaces buffers by their text, which can be compared. */
function comparable({ coins, pets, flags }: Inventory): object {
	const shown = [...(flags as unknown as Map<string, defined>)].map(
		([name, value]) => [name, typeIs(value, "buffer") ? `buffer ${buffer.tostring(value)}` : value] as const,
	);
	return { coins, pets, flags: new Map(shown) };
}

/**
 * Lets one player for each change save `saved`, and then make that change, which only the log gets. Returns the server,
 * and the players' data.
 */
function logChanges(world: World, build: Build, saved: Inventory, changes: ReadonlyArray<Change>) {
	const host = new MixedGame(world, build).attach();
	const profiles = usersOf(changes).map((user) => host.join(user).profile);
	for (const profile of profiles) {
		host.change(profile, () => saved);
		host.save(profile).unwrap();
	}
	world.wait(SETTLE_SECONDS);
	// A server would shrink a large log by saving early.
	host.fault({ effect: "failBefore" });
	profiles.forEach((profile, index) => host.change(profile, changes[index]));
	world.wait(7);
	return [host.server, changes.map((change) => comparable(change(saved)))] as const;
}

function joinAll(host: MixedGame, users: ReadonlyArray<number>): ReadonlyArray<Inventory> {
	return users.map((user) => host.joinUntilIn(user, 900).profile.data);
}

/** A scene in which a crash leaves these changes only in the log. `check` gets the world before that. */
function logged(
	name: string,
	since: number,
	saved: Inventory,
	changes: ReadonlyArray<Change>,
	check?: (world: World, build: Build) => void,
): Scene {
	return {
		name,
		since,
		record: (build) => [
			recordEnd("crash", (world) => {
				const played = logChanges(world, build, saved, changes);
				check?.(world, build);
				return played;
			}),
		],
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const found = joinAll(host, usersOf(changes)).map(comparable);
			same(host.warned("[recovery_conflict]"), 0, "the warnings of a conflict");
			return found;
		},
	};
}

const EMPTY: Inventory = { coins: 100, pets: [], flags: {} };
const ZOO: Inventory = {
	coins: 100,
	pets: new Array<number>(24, 0).map((_, index) => ({ name: `pet ${(index * 7) % 24}`, level: 1 })),
	flags: { text: `${"x".rep(900)} and ${"x".rep(800)}` },
};
/** Returns a change for each of `players` that adds about so many bytes. */
const notes = (players: number, bytes: number): ReadonlyArray<Change> =>
	new Array<number>(players, 0).map((_, index) => withFlags({ note: `${index}${"x".rep(bytes)}` }));

const spillIn = (world: World): Generation | undefined =>
	world.store(TAILS_NAME).get(world.store(TAILS_NAME).keys()[0] ?? "");

const checkSpill = (world: World): void => must(spillIn(world)?.T.isEmpty() === false, "the log is in MemoryStore");
const checkSplit = (world: World): void =>
	must(world.services.memory.memory.keys(TAILS_NAME).size() > 1, "the log fits in one MemoryStore key");

/** A scene in which the log moves to the DataStore, because calls on the MemoryStore map `store`, or on all, fail. */
function failedOver(name: string, store?: string): Scene {
	const users = [7, 8, 9];
	return {
		name,
		since: 6,
		record: (build) => [
			recordEnd("crash", (world) => {
				const host = new MixedGame(world, build).attach();
				world.wait(SETTLE_SECONDS);
				const profiles = users.map((user) => host.join(user).profile);
				const earn = (seconds: number) => {
					for (const profile of profiles) host.change(profile, (data) => plus(data, 1));
					world.wait(seconds);
				};
				earn(5);
				world.faults.add({ service: "MemoryStore", store, effect: "failBefore" });
				earn(20);
				earn(6);
				const primary = world.services.memory.memory.inspect(TAILS_NAME, host.server.jobId)!;
				same((primary.value as Generation).V, 1, "the form of the primary log");
				// Without heartbeats, the server also saves its records. Only the log has the last coin.
				same(host.coins(), store === undefined ? 102 : 100, "the coins in the record");
				return [host.server, [103, 103, 103]];
			}),
		],
		read: (world, build) => joinAll(new MixedGame(world, build).attach(), users).map(({ coins }) => coins),
	};
}

/** Starts a server on a backend that does not count as a DataStore. It uses another one, which a fixture can hold. */
function onOtherBackend(world: World, build: Build): Game {
	const traits = { isShared: true, isDataStore: false, usesHttp: true };
	const backend: BackendFactory = (context) => dataStoreBackend({ ...context, store: "Elsewhere" }, {}, traits);
	return new Game(world, { build, driver: { backend } }).attach();
}

export const LOGS: ReadonlyArray<Scene> = [
	logged("log", 2, RICH, [
		(data) => withFlags({ added: [true] })({ ...data, coins: 1, flags: { ...data.flags, off: undefined } }),
		(data) => ({ ...data, pets: [...data.pets, { name: "New", level: 1 }] }),
		(data) => ({ ...data, pets: [data.pets[0], data.pets[2]] }),
		(data) => ({ ...data, pets: [data.pets[0], { name: "Mid", level: 2 }, data.pets[2]] }),
		(data) => withFlags({ deep: { grid: "gone" } })({ ...data, pets: [] }),
	]),
	logged("log-of-buffers", 2, withFlags({ saved: buffer.fromstring("saved") })(EMPTY), [
		withFlags({ unsaved: buffer.fromstring("unsaved") }),
	]),
	logged("log-of-lists", 2, ZOO, [
		(data) => ({ ...data, pets: [...data.pets].sort((a, b) => a.name < b.name) }),
		(data) => ({ ...data, pets: data.pets.map((pet, index) => (index % 3 === 0 ? { ...pet, level: 2 } : pet)) }),
		withFlags({ text: `${"x".rep(900)} or ${"x".rep(800)}` }),
	]),
	// Format 2 splits a large log over several MemoryStore keys. Later ones write it to a DataStore.
	{ ...logged("split-log", 2, EMPTY, notes(56, 360), checkSplit), until: 2 },
	logged("large-log", 3, EMPTY, notes(2, 5000), checkSpill),
	{
		// The first player is erased after the crash. The log must lose only that player's changes.
		name: "erased-from-log",
		since: 3,
		record: (build) => [
			recordEnd("crash", (world) => {
				const [server, [, second]] = logChanges(world, build, EMPTY, notes(2, 5000));
				checkSpill(world);
				return [server, [comparable(EMPTY), second]];
			}),
		],
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			host.run(() => host.driver.erase(1)).unwrap();
			const { E = [], X, T } = spillIn(world)!;
			must(!holds(textOf(T), "Player_1"), "the log still has the erased player");
			must(X !== undefined || !E.isEmpty(), "a late write could log the erased player again");
			return joinAll(host, [1, 2]).map(comparable);
		},
	},
	{
		// Nobody rejoins, so a sweep must find the log: by listing keys in format 3, and on the roster from format 4
		// on.
		name: "abandoned-log",
		since: 3,
		record: (build) => [
			recordEnd("crash", (world) => {
				const [server] = logChanges(world, build, EMPTY, [(data) => plus(data, 9)]);
				return [server, { coins: 109, isLocked: false }];
			}),
		],
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			world.wait(1800);
			return { coins: host.coins("Player_1"), isLocked: host.lock("Player_1") !== undefined };
		},
	},
	{
		// After the crash, a DataStore editor removes the first pet.
		...logged("log-of-edited-record", 8, ZOO, [withoutPet(5)]),
		record: (build) => [
			recordEnd("crash", (world) => {
				const [server] = logChanges(world, build, ZOO, [withoutPet(5)]);
				const record = world.store(STORE).get<StoredRecord>("Player_1")!;
				world.store(STORE).set("Player_1", { ...record, Data: withoutPet(0)(ZOO) });
				return [server, [comparable(withoutPet(0)(withoutPet(5)(ZOO)))]];
			}),
		],
	},
	{
		// The log names its backend, so a sweep of the same name on DataStores must leave it alone.
		name: "log-of-other-backend",
		since: 8,
		record: (build) => [
			recordEnd("crash", (world) => {
				const host = onOtherBackend(world, build);
				world.wait(SETTLE_SECONDS);
				host.set(host.join().profile, 500);
				world.wait(7);
				return [host.server, 500];
			}),
		],
		read: (world, build) => {
			new Game(world, { build }).attach();
			world.wait(1800);
			return onOtherBackend(world, build).joinUntilIn().profile.data.coins;
		},
	},
	// The second player's tail stays in the spill, beside the first one's stub.
	logged("log-with-part", 9, EMPTY, [...notes(1, 600_000), ...notes(1, 100)], (world) =>
		same(world.store(PARTS_NAME).keys().size(), 1, "the parts"),
	),
	logged("log-with-request-flag", 9, EMPTY, notes(2, 100), (world, build) => {
		const [holder] = world.servers;
		holder.pause();
		const requester = new MixedGame(world, build).attach().server;
		requester.join(1);
		world.wait(2);
		requester.crash();
		must(
			holds(world.services.memory.memory.read(TAILS_NAME, holder.jobId) ?? "", '"R":true'),
			"the log has no flag",
		);
		must(world.services.memory.memory.read(REQUESTS_MAP, holder.jobId) !== undefined, "no request is stored");
	}),
	failedOver("log-in-outage"),
	failedOver("log-in-outage-of-its-map", TAILS_NAME),
];
