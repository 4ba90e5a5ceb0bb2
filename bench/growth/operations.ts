import { patched } from "../../src/data/applyPatch";
import type * as Patches from "../../src/data/diff/patch";
import type * as Scanners from "../../src/dropIn/scans/scanner";
import { sameData } from "../../src/util/sameData";
import { collectGarbage, collectSince } from "../../kit/cloud/garbage";
import { Data, listOf, Pet, petsOf, petsWithBuffers, Trial, verify } from "./trial";

export interface Operation {
	readonly title: string;
	readonly unit: string;
	readonly usualSize: number;
	/** Times the operation and verifies its effect. Returns the number of units that it has timed. */
	readonly play: (trial: Trial, size: number) => number;
}

const PETS_PER_PLAYER = 100;
const LAST_EDITS = 500;
const LISTENERS = 50;
/** How often a call runs if it is too short to time alone. */
const REPEATS = 10;

function dropInShutdown(trial: Trial, players: number): number {
	const { server } = trial;
	// Each key is its player's user id.
	for (const userId of $range(0, players - 1)) server.join(userId);
	const profiles = new Map(trial.dropInProfiles(players, petsOf(PETS_PER_PLAYER)).map((each) => [each.Key, each]));
	for (const [userId, profile] of profiles) {
		profile.AddUserId(tonumber(userId)!);
		profile.Data.coins += 1;
	}
	let leaves = 0;
	server.platform.players.PlayerRemoving.Connect(({ UserId }) => {
		leaves += 1;
		profiles.get(`${UserId}`)!.EndSession();
	});
	trial.timeOutside(() => server.shutdown());
	verify("leaves", leaves, players);
	verify("stored coins", trial.storedCoins(players), players);
	return players;
}

function driverShutdown(trial: Trial, players: number): number {
	const profiles = trial.profiles(players);
	trial.server.run(() => profiles.forEach((profile) => profile.increment("coins", 1).unwrap()));
	trial.timeOutside(() => trial.server.shutdown());
	verify("stored coins", trial.storedCoins(players), players);
	return players;
}

function scan(trial: Trial, pets: number): number {
	const [profile] = trial.dropInProfiles(1, petsOf(pets));
	const { scannerOf } = trial.build("dropIn", "scans", "scanner") as typeof Scanners;
	const scanner = scannerOf(trial.server.platform);
	const firstPass = scanner.nextPass();
	for (const index of $range(1, REPEATS)) {
		profile.Data.pets[index].level += 1;
		trial.time(() => scanner.runNow());
	}
	verify("scanned profiles", scanner.sessions.size() * (scanner.nextPass() - firstPass), REPEATS);
	return REPEATS * pets;
}

/** Times only the last edits, since an average over all would hide half of what a long queue costs. */
function queueInOutage(trial: Trial, edits: number): number {
	const { server } = trial;
	const boss = trial.lockless();
	const outage = server.world.faults.add({ service: "DataStore", effect: "failBefore" });
	const hit = (times: number) => listOf(times, () => boss.increment("coins", 1));
	server.run(() => {
		for (const _ of $range(1, edits - LAST_EDITS)) {
			const heapKb = gcinfo();
			hit(1);
			// Edits that copied the queue would outrun the garbage collector, and fill the heap.
			collectSince(heapKb);
		}
	});
	verify("a save during the outage", server.run(() => boss.save()).success, false);
	// A collection that the earlier edits have started would otherwise slow the timed ones.
	collectGarbage(1);
	trial.time(() => hit(LAST_EDITS));
	outage.remove();
	server.run(() => boss.save().unwrap());
	verify("stored coins", trial.storedCoins(), edits);
	return LAST_EDITS;
}

function flush(trial: Trial, edits: number): number {
	const boss = trial.lockless();
	trial.server.run(() => listOf(edits, () => boss.increment("coins", 1)));
	trial.time(() => boss.save().unwrap());
	verify("stored coins", trial.storedCoins(), edits);
	return edits;
}

function editingListeners(trial: Trial, editors: number): number {
	const [profile] = trial.profiles(1);
	let calls = 0;
	for (const index of $range(1, LISTENERS)) {
		let hasReward = index <= editors;
		profile.onChanged.connect(() => {
			calls += 1;
			if (!hasReward) return;
			hasReward = false;
			profile.increment("coins", 1).unwrap();
		});
	}
	trial.time(() => profile.increment("coins", 1).unwrap());
	verify("coins", profile.data.coins, editors + 1);
	assert(calls >= LISTENERS * (editors + 1), "a listener has missed an edit");
	return calls;
}

function connections(trial: Trial, listeners: number): number {
	const [profile] = trial.profiles(1);
	let calls = 0;
	const made = trial.time(() => listOf(listeners, () => profile.onChanged.connect(() => calls++)));
	trial.server.run(() => profile.increment("coins", 1).unwrap());
	trial.time(() => made.forEach((connection) => connection.disconnect()));
	trial.server.run(() => profile.increment("coins", 1).unwrap());
	verify("listener calls", calls, listeners);
	return listeners;
}

function incrementBesideBuffers(trial: Trial, pets: number): number {
	const [profile] = trial.profiles(1, petsWithBuffers(pets));
	trial.time(() => listOf(REPEATS, () => profile.increment("coins", 1)));
	verify("coins", profile.data.coins, REPEATS);
	return REPEATS * pets;
}

function plainEdit(trial: Trial, pets: number): number {
	const [profile] = trial.profiles(1, petsOf(pets));
	trial.time(() => listOf(REPEATS, () => profile.edit((data) => data.pets[7].level++)));
	verify("the level", profile.data.pets[7].level, REPEATS + 1);
	return REPEATS * pets;
}

function sellAll(trial: Trial, pets: number): number {
	const [profile] = trial.profiles(1, petsOf(pets));
	const sell = (data: Data): void => {
		let price = 0;
		while (!data.pets.isEmpty()) price += data.pets.pop()!.level;
		profile.increment("coins", price).unwrap();
	};
	trial.time(() => profile.edit(sell).unwrap());
	verify("coins", profile.data.coins, pets);
	verify("pets", profile.data.pets.size(), 0);
	return pets;
}

function tradeHalf(trial: Trial, pets: number): number {
	const [giver, taker] = trial.profiles(2, petsOf(pets));
	const { trade, editing } = trial.baton;
	const give = (from: Data, to: Data): void => {
		for (const _ of $range(1, pets / 2)) to.pets.push(from.pets.pop()!);
	};
	const outcome = trial.time(() => trade(giver, taker, editing(give)).unwrap());
	verify("the outcome", outcome, "committed");
	verify("pets", taker.data.pets.size(), 1.5 * pets);
	return pets;
}

function joinWithMessages(trial: Trial, messages: number): number {
	const { server, baton } = trial;
	const driver = trial.driver(petsOf(PETS_PER_PLAYER));
	const pay = (data: Data, coins: number): number => (data.coins += coins);
	const gift = server.run(() => driver.message<number>("gift", baton.editing(pay)));
	server.run(() => driver.load("0").unwrap().release().unwrap());
	for (const _ of $range(1, messages)) server.run(() => verify("the send", gift.send("0", 1).unwrap(), "queued"));
	const profile = trial.time(() => driver.load("0").unwrap());
	verify("coins", profile.data.coins, messages);
	return messages;
}

function patchAfter(change: (pets: ReadonlyArray<Pet>) => Array<Pet>): Operation["play"] {
	return (trial, pets) => {
		const { patchOf } = trial.build("data", "diff", "patch") as typeof Patches;
		const before = petsOf(pets);
		const after = change(before);
		const patch = trial.time(() => patchOf(after, [before]));
		assert(patch !== undefined && sameData(patched(before, patch), after), "the patch is wrong");
		return pets;
	};
}

const sortingPatch = patchAfter((pets) => [...pets].sort((a, b) => a.kind < b.kind));
const filteringPatch = patchAfter((pets) => pets.filter((_, index) => index % 3 !== 0));

export const OPERATIONS: ReadonlyArray<Operation> = [
	{ title: "A drop-in's shutdown", unit: "player", usualSize: 20, play: dropInShutdown },
	{ title: "A driver's shutdown", unit: "player", usualSize: 20, play: driverShutdown },
	{ title: "A drop-in's scan", unit: "pet", usualSize: 200, play: scan },
	{ title: `The last ${LAST_EDITS} lockless edits of an outage`, unit: "edit", usualSize: 4000, play: queueInOutage },
	{ title: "A lockless flush", unit: "edit", usualSize: 300, play: flush },
	{ title: `Listeners that edit, out of ${LISTENERS}`, unit: "listener call", usualSize: 5, play: editingListeners },
	{ title: "Connecting and disconnecting", unit: "listener", usualSize: 200, play: connections },
	{ title: "`increment` with a buffer in each pet", unit: "pet", usualSize: 200, play: incrementBesideBuffers },
	{ title: "`edit` without a path", unit: "pet", usualSize: 200, play: plainEdit },
	{ title: "Selling all, with one helper call", unit: "pet", usualSize: 200, play: sellAll },
	{ title: "Trading half of the pets", unit: "pet", usualSize: 200, play: tradeHalf },
	{ title: "A join with messages", unit: "message", usualSize: 5, play: joinWithMessages },
	{ title: "A patch after sorting", unit: "pet", usualSize: 200, play: sortingPatch },
	{ title: "A patch after filtering", unit: "pet", usualSize: 200, play: filteringPatch },
];
