import { SendOptions } from "../../src/message/message";
import { Profile } from "../../src/session/profile";
import { transaction } from "../../src/transaction/transaction";
import { TraceFilter } from "../../kit/cloud/trace";
import { World } from "../../kit/cloud/world";
import { GameData, GameServer, joined, lostSeconds, playOn } from "./game";
import { SETTLE_SECONDS } from "./hostCase";
import { allOrNothing, exactly, Judge, sentTo } from "./operation";
import { Ending, Promised, defineScenario } from "./scenario";
import { beginOperation, confirmOperation, openingFrame } from "./shownWorld";

const GROUP = "reach";
const STORE = "PlayerData";
const [USER, FRIEND, SOMEBODY] = [7, 8, 9];
const COINS = 25;
/** The coins of a gift, a payment or a correction. */
const GIFT = 10;
/** The seconds that new servers need to subscribe to each other's messages. */
const START_SECONDS = 3;
/** For a minute after a leave, gifts wait in the record: its server may still take the profile back. */
const AWAY_SECONDS = 65;

/** Starts two servers. Yields. */
function twoServers(world: World): [GameServer, GameServer] {
	const servers: [GameServer, GameServer] = [new GameServer(world), new GameServer(world)];
	world.wait(START_SECONDS);
	return servers;
}

/** Joins a user, and saves them with 25 coins. Yields. */
function inPlay(host: GameServer, user: number): Profile<GameData> {
	const profile = joined(host.join(user));
	host.earn(profile, COINS);
	host.server.run(() => profile.save()).unwrap();
	return profile;
}

/** Joins a user, who earns 25 coins and leaves. Yields. */
function offline(host: GameServer, user: number): void {
	const { player } = inPlay(host, user);
	host.server.leave(player!);
}

/** Sends the friend a gift from a server. Yields for the answer. */
function give(world: World, { server, gift }: GameServer, options?: SendOptions): "applied" | "queued" {
	world.trace.note(server.name, `sends ${GIFT} coins to Player_${FRIEND}`);
	const answer = server.run(() => gift.send(FRIEND, GIFT, options)).unwrap();
	confirmOperation(world);
	return answer;
}

/** Tells the playground that the friend, who has `coins`, is being sent a gift. */
function beginGift(world: World, coins: number): void {
	beginOperation<GameData>(
		world,
		(evidence) => sentTo("gift", evidence, FRIEND, [evidence.stored(FRIEND).coins, coins, coins + GIFT]),
		FRIEND,
	);
}

/** Returns how many coins a user has who joins a little later. Yields. */
function coinsAt(world: World, host: GameServer, user: number): number {
	world.wait(1);
	return joined(host.join(user)).data.coins;
}

function giftOffline(world: World): Ending {
	const [here, there] = twoServers(world);
	inPlay(here, USER);
	offline(there, FRIEND);
	world.wait(AWAY_SECONDS);
	openingFrame(world, 0.3, "gift");
	beginGift(world, COINS);
	const since = world.now();
	const answer = give(world, here);
	const upTo = world.now();
	const isThere = answer === "applied" && coinsAt(world, there, FRIEND) === COINS + GIFT;
	return { outcome: isThere ? "delivered" : "refused", waitSeconds: upTo - since, since, upTo };
}

function giftElsewhere(world: World): Ending {
	const [here, there] = twoServers(world);
	inPlay(here, USER);
	const friend = inPlay(there, FRIEND);
	openingFrame(world, 0.3, "gift");
	beginGift(world, COINS);
	const since = world.now();
	give(world, here);
	world.waitUntil(() => friend.data.coins === COINS + GIFT, 30);
	const upTo = world.now();
	const goesOn = friend.active && there.server.kicks.isEmpty();
	return { outcome: goesOn ? "delivered" : "refused", waitSeconds: upTo - since, since, upTo };
}

function giftTwiceAsked(world: World): Ending {
	const [here, there] = twoServers(world);
	inPlay(here, USER);
	inPlay(there, SOMEBODY);
	openingFrame(world, 0.3, "gift");
	beginGift(world, 0);
	const since = world.now();
	for (const host of [here, there]) give(world, host, { id: "outage of 17 December" });
	const upTo = world.now();
	const isOnce = coinsAt(world, here, FRIEND) === GIFT;
	return { outcome: isOnce ? "delivered" : "refused", waitSeconds: upTo - since, since, upTo };
}

function giftInCrash(world: World): Ending {
	const [here, there] = twoServers(world);
	inPlay(here, USER);
	const friend = inPlay(there, FRIEND);
	playOn(there.server, () => there.play(friend));
	world.wait(SETTLE_SECONDS);
	openingFrame(world, 1, "gift");
	beginGift(world, COINS);
	give(world, here);
	world.waitUntil(() => friend.data.coins === COINS + GIFT, 30);
	const since = world.now();
	there.server.crash();
	const { data } = joined(here.join(FRIEND));
	const lost = lostSeconds([{ before: friend.data.played, after: data.played }]);
	const outcome = data.coins === COINS + GIFT ? "delivered" : "refused";
	return { outcome, waitSeconds: world.now() - since, lostSeconds: lost, since };
}

function giftByMail(world: World): Ending {
	const [here, there] = twoServers(world);
	const giver = inPlay(here, USER);
	const { server } = here;
	world.trace.note(
		server.name,
		`at the start: ${giver.key} has ${giver.data.coins} coins, and Player_${FRIEND} has never played`,
	);
	server.run(() => giver.increment("coins", -GIFT)).unwrap();
	world.trace.note(server.name, `${giver.key} pays ${GIFT} coins for a gift, and has ${giver.data.coins} left`);
	const since = world.now();
	const answer = give(world, here);
	world.trace.note(server.name, `the gift is stored: send returns "${answer}"`);
	server.crash();
	const back = joined(there.join(USER));
	const waitSeconds = world.now() - since;
	const friend = joined(there.join(FRIEND));
	there.tellCoins("at the end", [back, friend]);
	world.trace.note(
		there.server.name,
		"a crash between paying and sending can lose the gift, unless a transaction does both",
	);
	const isOnce = back.data.coins === COINS - GIFT && friend.data.coins === GIFT;
	return { outcome: isOnce ? "delivered" : "refused", waitSeconds, since };
}

function saleOfflineSeller(world: World): Ending {
	const [here, there] = twoServers(world);
	offline(there, FRIEND);
	const buyer = inPlay(here, USER);
	openingFrame(world, 0.3, "sale");
	const since = world.now();
	beginOperation<GameData>(world, (evidence) => {
		const [paid, received] = [USER, FRIEND].map((user) => evidence.stored(user).coins);
		return sentTo("sale", evidence, FRIEND, [received, COINS, COINS + GIFT], [[paid, COINS, COINS - GIFT]]);
	});
	const sale = here.server.run(() =>
		transaction(
			[buyer],
			(ctx) => {
				const mine = ctx.get(buyer);
				ctx.set(buyer, { ...mine, coins: mine.coins - GIFT });
				ctx.send(here.gift, FRIEND, GIFT);
			},
			{ id: "sale 1" },
		),
	);
	const upTo = world.now();
	const isCommitted = sale.success && sale.value === "committed";
	if (isCommitted) confirmOperation(world);
	const isPaid = buyer.data.coins === COINS - GIFT && coinsAt(world, there, FRIEND) === COINS + GIFT;
	return { outcome: isCommitted && isPaid ? "committed" : "refused", waitSeconds: upTo - since, since, upTo };
}

function editInPlay(world: World): Ending {
	const [here, there] = twoServers(world);
	inPlay(here, SOMEBODY);
	const profile = inPlay(there, USER);
	playOn(there.server, () => there.play(profile));
	openingFrame(world, 0.3, "edit");
	beginOperation<GameData>(world, (evidence) =>
		sentTo("edit", evidence, USER, [evidence.stored(USER).coins, COINS, GIFT]),
	);
	const since = world.now();
	world.trace.note(here.server.name, `sets the coins of Player_${USER} to ${GIFT}`);
	const answer = here.server.run(() => here.edit.send(USER, { coins: GIFT }, { waitSeconds: 10 })).unwrap();
	confirmOperation(world);
	const upTo = world.now();
	const record = world.store(STORE).get(`Player_${USER}`) as { readonly Data: GameData };
	const isStored = answer === "applied" && record.Data.coins === GIFT && profile.active;
	return { outcome: isStored ? "delivered" : "refused", waitSeconds: upTo - since, since, upTo };
}

/** Returns the judge of a rollback to the user's first coins. `write` selects its request. */
function judgeRollback(world: World, write: TraceFilter): Judge<GameData> {
	return ({ stored, loaded }) => {
		if (!world.trace.select(write)[0].wrote)
			return {
				state: "failed",
				text: "The rollback failed, since its write was not stored.",
				coversCoins: false,
			};
		if (stored(USER).coins !== COINS) return exactly("split", "A save has overwritten the rollback.");
		return loaded.get(USER)!.coins === COINS
			? exactly("whole", "The rollback went through, and no save overwrote it.")
			: exactly("waits", `The rollback is stored, and waits for the next save of Player ${USER}.`);
	};
}

function revertInPlay(world: World): Ending {
	const [here, there] = twoServers(world);
	const profile = inPlay(there, USER);
	const { dataStores, uncachedRead } = here.server.platform;
	const store = dataStores.GetDataStore(STORE);
	const earlier = here.server.run(() => {
		const [value] = store.GetAsync(profile.key, uncachedRead);
		return value;
	});
	there.earn(profile, GIFT);
	there.server.run(() => profile.save()).unwrap();
	openingFrame(world, 0.5, "rollback");
	const write = { server: here.server, op: "UpdateAsync", key: profile.key, since: world.now() };
	here.server.run(() => {
		beginOperation(world, judgeRollback(world, write));
		world.trace.note(here.server.name, `starts to restore an earlier version of ${profile.key}`);
		store.UpdateAsync(profile.key, () => $tuple(earlier));
	});
	there.earn(profile, GIFT);
	const since = world.now();
	const saved = there.server.run(() => profile.save());
	const isBack = !saved.success && joined(here.join(USER)).data.coins === COINS;
	return { outcome: isBack ? "restored" : "refused", waitSeconds: world.now() - since, since };
}

function eraseInPlay(world: World): Ending {
	const [here, there] = twoServers(world);
	const profile = inPlay(there, USER);
	playOn(there.server, () => there.play(profile));
	openingFrame(world, 0.3, "erasure");
	const since = world.now();
	here.server.run(() => {
		beginOperation<GameData>(world, ({ stored }) => allOrNothing("erasure", [[stored(USER).coins, COINS, 0]]));
		world.trace.note(here.server.name, `erases Player_${USER}`);
		here.driver.erase(USER).unwrap();
	});
	confirmOperation(world);
	world.waitUntil(() => !profile.active, 30);
	const upTo = world.now();
	world.wait(5);
	const isGone = world.store(STORE).get(profile.key) === undefined;
	return { outcome: isGone ? "erased" : "refused", waitSeconds: upTo - since, since, upTo };
}

const DELIVERED: Promised = { outcome: "delivered", fastMaxSeconds: 1, maxSeconds: 4 };

export const reachCases = [
	defineScenario("gift-offline", GROUP, "A gift to a friend who is offline: one write", DELIVERED, giftOffline),
	defineScenario(
		"gift-elsewhere",
		GROUP,
		"A gift to a friend on another server: it arrives during play, and nobody is kicked",
		DELIVERED,
		giftElsewhere,
	),
	defineScenario(
		"gift-twice-asked",
		GROUP,
		"Two servers send the same gift to someone who has never played: it arrives once",
		DELIVERED,
		giftTwiceAsked,
	),
	defineScenario(
		"gift-in-crash",
		GROUP,
		"The friend's server crashes before it has saved the gift: it is there, once",
		{ outcome: "delivered", fastMaxSeconds: 12, maxSeconds: 13, maxLostSeconds: 3.5 },
		giftInCrash,
	),
	defineScenario(
		"gift-by-mail",
		GROUP,
		"A player mails coins to an offline friend, and then the server crashes: only the friend has them",
		{ outcome: "delivered", maxSeconds: 14 },
		giftByMail,
	),
	defineScenario(
		"sale-offline-seller",
		GROUP,
		"A buyer pays a seller who is offline: both change, or neither",
		{ outcome: "committed", fastMaxSeconds: 1, maxSeconds: 4 },
		saleOfflineSeller,
	),
	defineScenario(
		"edit-in-play",
		GROUP,
		"Support changes the data of a player on another server, and is told when it is saved",
		{ outcome: "delivered", fastMaxSeconds: 2, maxSeconds: 7 },
		editInPlay,
	),
	defineScenario(
		"revert-in-play",
		GROUP,
		"A record is rolled back while its player is online: the next save does not overwrite it",
		{ outcome: "restored", fastMaxSeconds: 1, maxSeconds: 5 },
		revertInPlay,
	),
	defineScenario(
		"erase-in-play",
		GROUP,
		"A user is erased while playing: the session ends, and nothing comes back",
		{ outcome: "erased", fastMaxSeconds: 1, maxSeconds: 5 },
		eraseInPlay,
	),
];
