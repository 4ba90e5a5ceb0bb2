import { simulate } from "../../../../kit/cloud/simulate";
import { World } from "../../../../kit/cloud/world";
import { Journal, Profile } from "../../../../src";
import { RESERVED_PREFIX } from "../../../../src/backend/limits";
import { same } from "../../assertions";
import { PetShop, playPets } from "../../commits/petShop";
import { ENDS, finish, getStuck, state, WHOLE } from "../../commits/stuckShop";
import { SETTLE_SECONDS, STORE } from "../../game";
import { Build } from "../../releases/builds";
import { Market, SWORDS } from "../../releases/market";
import { Inventory, MixedGame, plus } from "../../releases/mixedGame";
import { Payers } from "../../transaction/payers";
import { Recording } from "../fixture";
import { atEachWrite, recordEnd, recordingOf, Scene } from "../scene";
import { migration } from "./records";

/** Returns the coins of user 7 and user 8 on a new server. */
function readBoth(world: World, build: Build): string {
	const host = new MixedGame(world, build).attach();
	const profiles = [7, 8].map((user) => host.joinUntilIn(user, 900).profile);
	// A transaction's message is applied once its marker has been read, which the join does not wait for.
	world.wait(5);
	return profiles.map(({ data }) => data.coins).join(" ");
}

/** A scene in which user 7 pays 10 coins. `prepare` returns the payment, and `read` the coins of both sides. */
function payment(
	name: string,
	since: number,
	prepare: (host: MixedGame, payer: Profile<Inventory>) => () => unknown,
	read = readBoth,
): Scene {
	return atEachWrite({
		name,
		since,
		prepare: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const pay = prepare(host, host.join().profile);
			return [host.server, () => host.start(pay)];
		},
		read,
		outcomes: ["100 100", "90 110"],
	});
}

function tradeWith8(host: MixedGame, payer: Profile<Inventory>): () => unknown {
	const { profile } = host.join(8);
	return () => host.baton.trade(payer, profile, (a, b) => [plus(a, -10), plus(b, 10)]);
}

/** A scene in which user 7 makes an escrow request. `outcome` describes the data once the request is settled. */
function request(
	name: string,
	run: (host: Market, profile: Profile<Inventory>) => unknown,
	outcome: (host: Market, data: Inventory) => string,
	outcomes: readonly [string, string],
): Scene {
	return atEachWrite({
		name,
		since: 4,
		prepare: (world, build) => {
			const host = new Market(world, build);
			const { profile } = host.join();
			return [host.server, () => host.start(() => run(host, profile))];
		},
		read: (world, build) => {
			const host = new Market(world, build);
			const { profile } = host.joinUntilIn();
			world.wait(30);
			const found = outcome(host, profile.data);
			host.release(profile).unwrap();
			same(host.record()!.Meta.Migrations.join(), "", "the stored migrations");
			return found;
		},
		outcomes,
	});
}

/** A scene in which a commit is stuck, and its players' later edits are only in the log's redo record. */
function stuck(kind: "trade" | "transaction" | "purchase"): Scene {
	const recordAfter = (build: Build, ending: (typeof ENDS)[number]): Recording => {
		let recording!: Recording;
		playPets(
			(shop, other, world) => {
				other.desert();
				getStuck(shop, kind);
				finish(shop, ending);
				recording = recordingOf(world, ending === "crash" ? "a crash" : "a shutdown", WHOLE);
			},
			{ build, shopBuild: build },
		);
		return recording;
	};
	return {
		name: `stuck-${kind}`,
		since: 5,
		record: (build) => ENDS.map((ending) => recordAfter(build, ending)),
		read: (world, build) => state(new PetShop(world, {}, build), kind),
	};
}

/** Records a crash once a trade's journal, whose first write was retried, is in the state `stage`. */
function recordRetriedJournal(build: Build, stage: "Preparing" | "Committed"): Recording {
	const world = simulate({}, (world) => {
		const host = new MixedGame(world, build).attach();
		const trade = tradeWith8(host, host.join().profile);
		world.wait(SETTLE_SECONDS);
		const store = world.store(STORE);
		const isInStage = (key: string): boolean => {
			const { Try, State } = store.get<Partial<Journal>>(key)!;
			return Try === 2 && State === stage;
		};
		world.faults.add({ service: "DataStore", keyPrefix: RESERVED_PREFIX, count: 1, effect: "loseAnswer" });
		// A slow second prepare keeps the journal undecided for long enough to crash in that state.
		host.fault({ key: "Player_8", effect: "delay", seconds: 3 });
		host.start(trade);
		world.waitUntil(() => store.keys().some(isInStage) && host.record()?.Meta.PendingTransaction !== undefined, 60);
		host.server.crash();
	});
	return recordingOf(world, `a crash in the state ${stage}`, stage === "Committed" ? "90 110" : "100 100");
}

export const COMMITS: ReadonlyArray<Scene> = [
	payment("trade", 1, tradeWith8),
	payment("transaction", 1, (host, payer) => {
		const { profile } = host.join(8);
		return () => host.pay(payer, profile);
	}),
	payment(
		"lockless-transaction",
		1,
		(host, payer) => {
			const bank = host.bank();
			return () => host.pay(payer, bank);
		},
		(world, build) => {
			const host = new MixedGame(world, build).attach();
			return `${host.joinUntilIn(7, 900).profile.data.coins} ${host.bankCoins()}`;
		},
	),
	payment(
		"transaction-with-message",
		2,
		(host, payer) => () =>
			host.baton.transaction([payer], (ctx) => {
				ctx.set(payer, plus(ctx.get(payer), -10));
				ctx.send(host.gift!, 8, 10);
			}),
	),
	atEachWrite({
		name: "shared-commit",
		since: 3,
		prepare: (world, build) => {
			const host = new Payers(world, [1, 2], build);
			return [host.server, () => [0, 1].forEach((index) => host.deposit(index, { id: `pay ${index}` }))];
		},
		read: (world, build) => {
			const host = new Payers(world, [1, 2], build);
			const bank = host.bank();
			host.run(() => bank.increment("coins", 0)).unwrap();
			host.save(bank).unwrap();
			const found = host.balances();
			// The other player repeats each payment, so that only the bank can know its id.
			for (const index of [0, 1]) {
				host.deposit(1 - index, { id: `pay ${index}` });
				same(host.answers(), "committed", "the repeat");
			}
			same(host.balances(), "90 90 120", "the coins after the repeats");
			return found;
		},
		outcomes: ["100 100 100", "90 90 120"],
	}),
	request(
		"escrow",
		(host, profile) => host.deposit.run(profile, "Bank", 10),
		(host, { coins, flags }) => `${coins} ${host.inBank()} ${flags.deposits ?? 0}`,
		["100 0 0", "90 10 1"],
	),
	request(
		"stock",
		(host, profile) => host.sword.run(profile, 10),
		(host, { coins, pets }) => `${coins} ${pets.size()} ${host.run(() => host.sword.left()).unwrap()}`,
		[`100 0 ${SWORDS}`, `90 1 ${SWORDS - 1}`],
	),
	{
		// Only the log has the request, and the game has gained a migration by the time it is refunded.
		name: "escrow-in-log",
		since: 4,
		record: (build) => [
			recordEnd("crash", (world) => {
				const host = new Market(world, build);
				const { profile } = host.join();
				world.wait(SETTLE_SECONDS);
				host.fault({ effect: "failBefore" });
				host.change(profile, (data) => plus(data, 1));
				host.start(() => host.deposit.run(profile, "Bank", 10));
				world.wait(5);
				return [host.server, { coins: 1101, inBank: 0, migrations: ["first"] }];
			}),
		],
		read: (world, build) => {
			const host = new Market(world, build, { migrations: [migration("first", 1000)] });
			const { profile } = host.joinUntilIn();
			world.wait(30);
			host.release(profile).unwrap();
			return { coins: host.coins(), inBank: host.inBank(), migrations: host.record()!.Meta.Migrations };
		},
	},
	stuck("trade"),
	stuck("transaction"),
	stuck("purchase"),
	{
		name: "retried-journal",
		since: 5,
		record: (build) => [recordRetriedJournal(build, "Preparing"), recordRetriedJournal(build, "Committed")],
		read: readBoth,
	},
];
