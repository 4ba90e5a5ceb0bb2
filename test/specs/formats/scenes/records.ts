import { World } from "../../../../kit/cloud/world";
import { Migration, RobloxValue, Stored } from "../../../../src";
import { failureOf, same } from "../../assertions";
import { BOB, CAT, PetShop, playPets } from "../../commits/petShop";
import { KEY, STORE } from "../../game";
import { Build } from "../../releases/builds";
import { Inventory, MixedGame, plus } from "../../releases/mixedGame";
import { Recording } from "../fixture";
import { recordEnd, recordEnds, recordingOf, Scene } from "../scene";

/** Data with the values that JSON is most likely to alter. */
export const RICH: Inventory = {
	coins: 2 ** 53 - 1,
	pets: [
		{ name: 'Réx "🐕"\n', level: 0.1 },
		{ name: "", level: -3 },
		{ name: "Max", level: 1 },
	],
	flags: { off: false, empty: {}, "1": "one", deep: { grid: [[1, 2], [3]] } },
};

export const migration = (name: string, coins: number): Migration => ({
	name,
	migrate: (data) => plus(data as Inventory, coins),
});

const withText = (bytes: number) => (data: Inventory) => ({ ...data, flags: { text: "x".rep(bytes) } });

/** Trades one coin from user 7 to user 8 under the same id each time, and returns the coins of both. */
function tradeOnce(host: MixedGame): string {
	const [a, b] = [7, 8].map((user) => host.joinUntilIn(user).profile);
	host.run(() => host.baton.trade(a, b, (x, y) => [plus(x, -1), plus(y, 1)], { id: "deal" })).unwrap();
	return `${a.data.coins} ${b.data.coins}`;
}

function payBank(host: MixedGame): number {
	const bank = host.bank();
	host.run(() => bank.increment("coins", 1)).unwrap();
	host.save(bank).unwrap();
	return host.bankCoins();
}

function openBoards(world: World, build: Build) {
	const host = new MixedGame(world, build);
	const boards = [false, true].map((weekly) =>
		host.run(() =>
			host.baton.leaderboard(host.driver, weekly ? "Week" : "Coins", (data) => data.coins, { weekly }),
		),
	);
	return { host: host.attach(), boards };
}

type Value = RobloxValue | UDim | UDim2;

/** A scene in which `toStored` encodes these values, and `fromStored` must return them. */
function robloxValues(name: string, since: number, values: () => ReadonlyArray<Value>): Scene {
	return {
		name,
		since,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const host = new MixedGame(world, build).attach();
				const written = values().map((value) => host.baton.toStored(value));
				host.change(host.join().profile, (data) => ({ ...data, flags: { written } }));
				return [host.server, written];
			}),
		],
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const texts = host.join().profile.data.flags.written as ReadonlyArray<Stored<Value>>;
			values().forEach((value, index) => same(host.baton.fromStored(texts[index]), value, texts[index]));
			return texts;
		},
	};
}

export const RECORDS: ReadonlyArray<Scene> = [
	{
		name: "record",
		since: 1,
		record: (build) =>
			recordEnds((world) => {
				const host = new MixedGame(world, build).attach();
				const { profile } = host.join();
				host.change(profile, () => RICH);
				host.save(profile).unwrap();
				return [host.server, { peeked: RICH, loaded: RICH }];
			}),
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const peeked = host.run(() => host.driver.peek(KEY)).unwrap();
			return { peeked, loaded: host.join().profile.data };
		},
	},
	{
		name: "scope-and-migration",
		since: 1,
		record: (build) =>
			recordEnds((world) => {
				const host = new MixedGame(world, build, { scope: "S", migrations: [migration("first", 1000)] });
				host.release(host.load()).unwrap();
				return [host.server, 101];
			}),
		read: (world, build) => {
			const migrations = [migration("first", 1000), migration("second", 1)];
			return new MixedGame(world, build, { scope: "S", migrations }).load().data.coins;
		},
	},
	{
		name: "trade-id",
		since: 1,
		record: (build) =>
			recordEnds((world) => {
				const host = new MixedGame(world, build).attach();
				return [host.server, tradeOnce(host)];
			}),
		read: (world, build) => tradeOnce(new MixedGame(world, build).attach()),
	},
	{
		name: "lockless",
		since: 1,
		record: (build) =>
			recordEnds((world) => {
				const host = new MixedGame(world, build);
				return [host.server, payBank(host) + 1];
			}),
		read: (world, build) => payBank(new MixedGame(world, build)),
	},
	{
		// Format 1 allowed 32 KB more. Such data stays editable, and has today's limit once it shrinks.
		name: "largest-data",
		since: 1,
		until: 1,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const host = new MixedGame(world, build);
				const profile = host.load();
				host.change(profile, withText(4_161_000));
				host.release(profile).unwrap();
				return [host.server, 4_161_000];
			}),
		],
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const { profile } = host.join();
			const bytes = (profile.data.flags.text as string).size();
			const refusalOf = (size: number) => failureOf(host.run(() => profile.update(withText(size)))).type;
			host.change(profile, (data) => plus(data, 1000));
			// A key takes 4 MB of writes a minute.
			world.wait(70);
			host.save(profile).unwrap();
			same(host.coins(), 1100, "the saved coins");
			same(refusalOf(4_170_000), "invalid_data", "the error for larger data");
			host.change(profile, withText(4_150_000));
			host.change(profile, withText(10));
			same(refusalOf(4_150_000), "invalid_data", "the error once the data has shrunk");
			return bytes;
		},
	},
	{
		// These formats wrote the key `CKClock` to learn the store's time. It must never be taken for a record.
		name: "clock",
		since: 1,
		until: 2,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				new MixedGame(world, build).load();
				const host = new MixedGame(world, build);
				// The first load of a locked key needs the store's time.
				failureOf(host.tryLoad());
				return [host.server, "invalid_key"];
			}),
		],
		read: (world, build) => {
			same(typeOf(world.store(STORE).get("CKClock")), "table", "the stored value");
			return failureOf(new MixedGame(world, build).tryLoad("CKClock")).type;
		},
	},
	{
		name: "inbox",
		since: 2,
		record: (build) =>
			recordEnds((world) => {
				const holder = new MixedGame(world, build).attach();
				holder.join();
				world.wait(20);
				holder.server.crash();
				const host = new MixedGame(world, build);
				same(host.run(() => host.gift!.send(7, 5, { id: "once" })).unwrap(), "queued", "the message");
				return [host.server, { loaded: 105, afterRepeat: 105 }];
			}),
		read: (world, build) => {
			const host = new MixedGame(world, build).attach();
			const { profile } = host.join();
			const loaded = profile.data.coins;
			host.run(() => host.gift!.send(7, 5, { id: "once" })).unwrap();
			world.wait(5);
			return { loaded, afterRepeat: profile.data.coins };
		},
	},
	{
		name: "leaderboards",
		since: 2,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const { host } = openBoards(world, build);
				const { player, profile } = host.join(7);
				host.change(profile, (data) => plus(data, 1));
				host.server.leave(player);
				world.wait(30);
				return [host.server, ["8: 102, 7: 101", "8: 102, 7: 101"]];
			}),
		],
		read: (world, build) => {
			const { host, boards } = openBoards(world, build);
			const { player, profile } = host.join(8);
			host.change(profile, (data) => plus(data, 2));
			host.server.leave(player);
			world.wait(30);
			const tops = boards.map((board) => host.run(() => board.top(10)).unwrap());
			return tops.map((top) => top.map(({ userId, value }) => `${userId}: ${value}`).join(", "));
		},
	},
	{
		// A transaction's message finds a full inbox, and waits in its sender's record.
		name: "kept-message",
		since: 4,
		record: (build) => {
			let recording!: Recording;
			playPets(
				(shop, other, world) => {
					shop.setInbox(true);
					const commit = shop.begin("send");
					shop.give(BOB, CAT);
					same(shop.answer(commit), "committed", "the answer");
					for (const each of [shop, other]) each.desert();
					same(shop.kept(), 1, "the kept messages");
					shop.setInbox(false);
					recording = recordingOf(world, "a shutdown", { dragon: `${CAT}`, tips: 1, kept: 0 });
				},
				{ build, shopBuild: build },
			);
			return [recording];
		},
		read: (world, build) => {
			const shop = new PetShop(world, {}, build);
			const dragon = shop.owners();
			world.wait(100);
			return { dragon, tips: shop.tips(), kept: shop.kept() };
		},
	},
	robloxValues("roblox-values", 5, () => [
		new Vector2(0.1, -2),
		new Vector3(1, 2.5, 1e20),
		new CFrame(1, 2, 3),
		CFrame.Angles(0.1, 0.2, 0.3),
		Color3.fromRGB(255, 128, 7),
		new Color3(0.5, 2, 0),
		new BrickColor("Bright red"),
		// eslint-disable-next-line no-restricted-globals -- this constructor does not read the clock
		DateTime.fromUnixTimestampMillis(1767225600123),
		Enum.Material.Wood,
	]),
	robloxValues("udims", 6, () => [new UDim(0.1, -20), new UDim2(0.5, 3, -1.25, 400)]),
];
