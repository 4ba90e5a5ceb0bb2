import type * as Baton from "../../../../src";
import { timed } from "../findings";
import { Coins, Scene, Stage, valueOf } from "../stage";

/** The first user ids of each scene and server. */
const USERS = { trade: 300, transaction: { a: 310, b: 320 }, escrow: { a: 330, b: 340 } };
const [PAYERS, DEPOSITS, AMOUNT] = [3, 2, 5];

/** What is stored of some keys, as "1, 2". Yields. */
function storedCoins(driver: Baton.DataDriver<Coins>, keys: ReadonlyArray<number | string>): string {
	return keys.map((key) => `${valueOf(driver.peek(key))?.coins}`).join(", ");
}

export const trade: Scene = {
	title: "A trade",
	requests: 20,
	a: (stage) => {
		const { baton, found, link } = stage;
		const [seller, buyer] = [1, 2].map((index) => stage.join(USERS.trade + index));
		const swap = (mine: Coins, yours: Coins): [Coins, Coins] => [
			{ coins: mine.coins + 30 },
			{ coins: yours.coins - 30 },
		];
		found.figure(
			"Baton: a trade",
			timed(() => valueOf(baton.trade(seller, buyer, swap))),
		);
		link.tell("traded");
		found.promise("After a trade, the other server reads these coins", link.hear("stored"), "130, 70");
		for (const profile of [seller, buyer]) stage.leave(profile);
	},
	b: ({ link, players }) => {
		link.hear("traded");
		link.tell("stored", storedCoins(players, [USERS.trade + 1, USERS.trade + 2]));
	},
};

/** A player pays into a guild's key, when the other server's does. Answers the seconds of that. Yields. */
function pay(stage: Stage, userId: number): number {
	const { baton, link } = stage;
	const [payer, guild] = [stage.join(userId), valueOf(stage.guilds.lockless("transaction"))];
	link.tell("ready");
	link.hear("ready");
	const seconds = timed(() =>
		valueOf(
			baton.transaction([payer, guild], (ctx) => {
				ctx.edit(payer, (data) => (data.coins -= 30));
				ctx.edit(guild, (data) => (data.coins += 30));
			}),
		),
	);
	stage.leave(payer);
	valueOf(guild.close());
	return seconds;
}

export const transaction: Scene = {
	title: "A transaction",
	requests: 25,
	a: (stage) => {
		const { found, link, players, guilds } = stage;
		const { a, b } = USERS.transaction;
		const seconds = math.max(pay(stage, a), link.hear<number>("seconds"));
		found.figure("Baton: the slower of two transactions on one key", seconds);
		const stored = `${storedCoins(players, [a, b])}, ${storedCoins(guilds, ["transaction"])}`;
		found.promise("After them, the payers and the key have these coins", stored, "70, 70, 60");
	},
	b: (stage) => stage.link.tell("seconds", pay(stage, USERS.transaction.b)),
};

function move({ bank }: Stage, profile: Baton.Profile<Coins>, amount: number, key = "escrow"): string {
	return valueOf(bank.run(profile, key, amount)).status;
}

/** All players of a server deposit, when the other server's do. Yields. */
function deposit(stage: Stage, firstId: number): { payers: Array<Baton.Profile<Coins>>; seconds: number } {
	const payers = new Array<Baton.Profile<Coins>>();
	stage.together(PAYERS, (index) => payers.push(stage.join(firstId + index)));
	stage.link.tell("ready");
	stage.link.hear("ready");
	let seconds = 0;
	stage.together(PAYERS, (index) => {
		for (let turn = 1; turn <= DEPOSITS; turn++) {
			const waited = timed(() => move(stage, payers[index - 1], AMOUNT));
			seconds = math.max(seconds, waited);
		}
	});
	return { payers, seconds };
}

export const escrow: Scene = {
	title: "An escrow",
	requests: 40,
	a: (stage) => {
		const { found, link, players, guilds } = stage;
		const { payers, seconds } = deposit(stage, USERS.escrow.a);
		const count = 2 * PAYERS * DEPOSITS;
		found.figure(`Baton: the slowest of ${count} deposits to one key`, math.max(seconds, link.hear("seconds")));
		found.promise("After them, the key has", storedCoins(guilds, ["escrow"]), `${count * AMOUNT}`);
		// The read leaves a copy in this server's cache, in which the withdrawal is not covered. On a busy key, a refusal
		// would write, and so find the copy out.
		link.hear("opened");
		valueOf(guilds.peek("quiet"));
		link.tell("read");
		link.hear("deposited");
		const status = move(stage, payers[0], -2 * AMOUNT, "quiet");
		found.promise("A withdrawal that the other server has just covered", status, "committed");
		stage.together(PAYERS, (index) => stage.leave(payers[index - 1]));
		link.hear("left");
		let coins = 0;
		for (const key of ["escrow", "quiet"]) coins += valueOf(guilds.peek(key))?.coins ?? 0;
		for (const firstId of [USERS.escrow.a, USERS.escrow.b]) {
			for (let index = 1; index <= PAYERS; index++) coins += valueOf(players.peek(firstId + index))?.coins ?? 0;
		}
		found.promise("The coins of the keys and their payers", `${coins}`, `${2 * PAYERS * 100}`);
	},
	b: (stage) => {
		const { link } = stage;
		const { payers, seconds } = deposit(stage, USERS.escrow.b);
		link.tell("seconds", seconds);
		move(stage, payers[0], AMOUNT, "quiet");
		link.tell("opened");
		link.hear("read");
		move(stage, payers[0], AMOUNT, "quiet");
		link.tell("deposited");
		stage.together(PAYERS, (index) => stage.leave(payers[index - 1]));
		link.tell("left");
	},
};
