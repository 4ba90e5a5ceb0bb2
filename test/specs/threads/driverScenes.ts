import { escrow, stock, transaction } from "../../../src";
import { invariant } from "../../../src/util/diagnostics/invariant";
import { TAILS_NAME } from "../../../src/wal/generation";
import { failureOf, must, same } from "../assertions";
import { Coins, Game, SETTLE_SECONDS } from "../game";
import { Network } from "../replication/network";
import { BUG } from "../session/bug";
import { coreOf } from "../session/inside";
import { Scene, Stage, within } from "./lostThreads";

const addCoin = (data: Writable<Coins>): void => {
	data.coins += 1;
};

/** Opens a lockless key in another store of the same server. */
function openGuild({ lobby }: Stage) {
	const guilds = lobby.another("Guilds");
	return { guilds, guild: guilds.run(() => guilds.driver.lockless("Guild")).unwrap() };
}

const PAYS_ONE = {
	take: (data: Writable<Coins>, coins: number) => ((data.coins -= coins) >= 0 ? coins : undefined),
	refund: (data: Writable<Coins>, coins: number) => {
		data.coins += coins;
	},
	give: () => {},
};

export const DRIVER_SCENES: ReadonlyArray<Scene> = [
	{
		title: "a listener's save returns",
		modules: ["session/commits/backlog"],
		play: ({ world, lobby, ann }) => {
			let isSaved = false;
			ann.onChanged.once(() => (isSaved = ann.save().success));
			lobby.earn(ann, 1).unwrap();
			world.waitUntil(() => isSaved, 2);
		},
	},
	{
		title: "a save that an edit spawns returns",
		modules: ["editing/runOutside"],
		play: ({ world, lobby, ann }) => {
			let isSaved = false;
			const change = (data: Writable<Coins>): void => {
				addCoin(data);
				lobby.server.task.spawn(() => (isSaved = ann.save().success));
			};
			lobby.run(() => ann.edit(change)).unwrap();
			world.waitUntil(() => isSaved, 2);
			same(lobby.coins(ann.key), 1, "the stored coins");
		},
	},
	{
		title: "transactions on one lockless key follow each other",
		modules: ["transaction/txQueue", "lockless/openLockless"],
		play: (stage) => {
			const { lobby, ann } = stage;
			const { guilds, guild } = openGuild(stage);
			const donate = () =>
				transaction([ann, guild], (ctx) => [ann, guild].forEach((each) => ctx.edit(each, addCoin)));
			for (const _ of $range(1, 3)) same(within(lobby, 10, donate).unwrap(), "committed", "the transaction");
			within(lobby, 10, () => guild.save()).unwrap();
			same(guilds.coins("Guild"), 3, "the guild's coins");
		},
	},
	{
		title: "an escrow and a stock answer",
		modules: ["escrow/keyQueue", "escrow/sharedKeys", "escrow/escrow"],
		play: ({ lobby, ann }) => {
			const banks = lobby.another("Banks");
			const decide = (bank: Writable<Coins>, coins: number) => (bank.coins += coins);
			const deposit = lobby.run(() => escrow(lobby.driver, banks.driver, "deposit", { ...PAYS_ONE, decide }));
			const sword = lobby.run(() => stock(lobby.driver, "Sword", { ...PAYS_ONE, count: 5 }));
			lobby.set(ann, 5).unwrap();
			same(within(lobby, 10, () => deposit.run(ann, "Bank", 2)).unwrap().status, "committed", "the deposit");
			same(within(lobby, 10, () => sword.run(ann, 1)).unwrap().status, "committed", "the sale");
			same(`${ann.data.coins} ${banks.coins("Bank")}`, "2 2", "the coins");
		},
	},
	{
		title: "the lock of a replicated player who leaves is released",
		modules: ["driver/playerSessions", "replication/follow"],
		play: ({ lobby, ann }) => {
			new Network(lobby, (data) => data);
			lobby.server.leave(ann.player!);
			lobby.waitUntilFree(ann.key, 2);
		},
	},
	{
		title: "a player who rejoins during a load, or during a failing release, gets the profile",
		modules: ["driver/profileOpener"],
		play: ({ world, lobby, ann }) => {
			lobby.server.leave(lobby.server.join(3));
			must(lobby.arrive(3, 2).profile !== undefined, "the second join has failed");
			const outage = lobby.fault({ effect: "failBefore", key: ann.key });
			lobby.earn(ann, 1).unwrap();
			lobby.server.leave(ann.player!);
			world.wait(0.5);
			outage.remove();
			same(lobby.arrive(1, 5).profile?.data.coins, 1, "the coins");
		},
	},
	{
		title: "a lock is handed over while MessagingService is down",
		modules: ["handoff/requestBox"],
		play: ({ world, lobby, ann }) => {
			const other = new Game(world).attach();
			world.wait(SETTLE_SECONDS);
			const outage = world.faults.add({ service: "Messaging", effect: "failBefore" });
			lobby.earn(ann, 1).unwrap();
			const { player, profile } = other.arrive(1, 15);
			same(profile?.data.coins, 1, "the coins");
			outage.remove();
			other.server.leave(player);
			other.waitUntilFree(ann.key, 5);
		},
	},
	{
		title: "the log is written again after a slow write",
		modules: ["wal/writeAheadLog"],
		play: ({ world, lobby, ann }) => {
			const slow = world.faults.add({ service: "MemoryStore", store: TAILS_NAME, effect: "delay", seconds: 4 });
			for (const _ of $range(1, 12)) {
				lobby.earn(ann, 1).unwrap();
				world.wait(1);
			}
			slow.remove();
			world.wait(10);
			const since = world.now();
			lobby.earn(ann, 1).unwrap();
			world.waitUntil(() => world.trace.count({ store: TAILS_NAME, since }) > 0, 5);
		},
	},
	{
		title: "large messages are saved at once, and their score is published",
		modules: ["session/sessionCore", "leaderboard/publisher"],
		play: ({ world, lobby, ann, gift, board }) => {
			for (const _ of $range(1, 10)) within(lobby, 5, () => gift.send(1, "x".rep(900))).unwrap();
			world.waitUntil(() => (lobby.coins(ann.key) ?? 0) > 0, 1);
			world.wait(70);
			same(lobby.run(() => board.top(1)).unwrap()[0].value, 10, "the best score");
		},
	},
	{
		title: "a message that arrives during an edit is applied after it",
		modules: ["session/sessionInbox"],
		play: ({ world, lobby, ann, gift }) => {
			// The memory backend can answer inside an edit. This makes the same call.
			const { inbox } = coreOf(ann);
			const deliver = inbox as unknown as { deliver?: () => void };
			deliver.deliver = () => {};
			lobby.start(() => gift.send(1, ""));
			world.wait(1);
			same(ann.data.coins, 0, "the coins before the delivery");
			deliver.deliver = undefined;
			lobby.run(() => ann.edit(() => inbox.deliver())).unwrap();
			world.waitUntil(() => ann.data.coins === 1, 0.1);
		},
	},
	{
		title: "a listener hears an event that had to wait for another listener's edit",
		modules: ["editing/pendingEvents"],
		play: ({ world, lobby, ann }) => {
			const heard = new Array<number>();
			for (const _ of $range(1, 2)) ann.onChanged.once(() => ann.edit(addCoin));
			ann.onChanged.connect(({ coins }) => heard.push(coins));
			lobby.earn(ann, 1).unwrap();
			world.wait(0.1);
			same(heard.join(), "1, 2, 3", "the events");
		},
	},
	{
		title: "a broken invariant ends its session",
		modules: ["session/writes/writeQueue"],
		play: ({ world, lobby }) => {
			world.expectThreadErrors.push(BUG);
			const { profile } = lobby.join(3);
			lobby.run(() => pcall(() => coreOf(profile).writes.queue.guard(() => invariant(false, "planted"))));
			world.waitUntil(() => !profile.active, 0.1);
			same(failureOf(lobby.earn(profile, 1)).type, "lock_lost", "an edit's error");
		},
	},
];

/** These end with their server. */
export const SHUTDOWN_SCENES: ReadonlyArray<Scene> = [
	{
		title: "a shutdown flushes lockless edits before the game's own shutdown code ends",
		modules: ["lockless/locklessProfiles", "util/threads/gameCalls"],
		play: (stage) => {
			const { world, lobby, ann } = stage;
			const { guilds, guild } = openGuild(stage);
			const unread = guilds.run(() => guilds.driver.lockless("Unread")).unwrap();
			lobby.run(() => guild.fetch()).unwrap();
			for (const each of [guild, unread]) lobby.run(() => each.increment("coins", 1)).unwrap();
			const stored = new Array<defined>();
			lobby.server.platform.bindToClose(() => {
				for (const key of ["Guild", "Unread"]) {
					ann.edit(addCoin);
					if (key === "Unread") ann.save();
					lobby.server.task.wait(0.3);
					stored.push(guilds.coins(key) ?? "none");
				}
			});
			lobby.server.shutdown({ order: "closeOnly" });
			same(stored.join(), "1, 1", "the stored coins");
			same(world.store(lobby.driver.name).get<{ Lock?: object }>(ann.key)?.Lock, undefined, "the lock");
		},
	},
	{
		title: "a platform that takes only one shutdown callback saves its players",
		modules: ["driver/serverState"],
		platform: ({ bindToClose }) => {
			let calls = 0;
			return { bindToClose: (callback) => (++calls === 1 ? bindToClose(callback) : undefined) };
		},
		play: ({ lobby, ann }) => {
			lobby.earn(ann, 1).unwrap();
			lobby.server.shutdown({ order: "closeOnly" });
			same(`${lobby.coins(ann.key)} ${lobby.lock(ann.key)}`, "1 nil", "the stored coins and lock");
		},
	},
];
