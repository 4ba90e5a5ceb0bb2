import { World } from "../../kit/cloud/world";
import { editing, Profile, trade } from "../../src";
import { inGame, openBaton } from "./host";
import { allOrNothing, exactly } from "./operation";
import { petRecord } from "./petGame";
import { Ending, Promised, Scenario, defineScenario } from "./scenario";
import { beginOperation, confirmOperation, openingFrame } from "./shownWorld";
import { newPet, PetData } from "./workloads";

const [SELLER, BUYER, SELLERS_FRIEND, BUYERS_FRIEND] = [7, 8, 9, 10];
const COINS = 1000;
const TRADE_PRICE = 100;
/** The price in the shop. A player can afford one purchase, both before and after the trade. */
const SHOP_PRICE = 600;
const CLICK_SECONDS = 0.1;
/** The click at which a player leaves. It comes before even the quickest trade is saved. */
const LEAVING_CLICK = 3;
const PROMISED: Promised = { outcome: "committed", maxSeconds: 4 };

/**
 * Starts a server of the pet game, on which the seller is about to sell a pet to the buyer. Yields until both have
 * loaded.
 */
function openMarket(world: World, users: ReadonlyArray<number>) {
	const host = openBaton(world);
	const { server } = host;
	const profiles = new Map<number, Profile<PetData>>();
	for (const user of users) {
		world.store(host.store).set(host.keyOf(user), petRecord());
		const session = inGame(host.join(user));
		session.earn(COINS);
		session.save();
		profiles.set(user, host.profileOf(session) as unknown as Profile<PetData>);
	}
	const profileOf = (user: number) => profiles.get(user)!;
	// All players begin with copies of one record, so only a new pet is unique.
	const pet = world.random.guid();
	server.run(() => profileOf(SELLER).edit((data) => data.pets.set(pet, newPet(world.random)))).unwrap();
	world.wait(5);
	openingFrame(world, 0.3, "trade");
	return { world, host, pet, profileOf, storedOf: (user: number) => host.stored(user) as unknown as PetData };
}

type Market = ReturnType<typeof openMarket>;

/** Tells the playground to check that the pet and its price change sides together. Friends count for their trader. */
function beginTrade({ world, pet }: Market): void {
	beginOperation<PetData>(world, ({ stored, loaded }) => {
		const hasFriends = loaded.size() > 2;
		const copiesAt = (trader: number, friend: number): number =>
			(hasFriends ? [trader, friend] : [trader]).filter((user) => stored(user).pets.has(pet)).size();
		if (stored(BUYER).coins < 0) return exactly("split", "The same coins were spent twice.");
		const finding = allOrNothing("trade", [
			[copiesAt(SELLER, SELLERS_FRIEND), 1, 0],
			[copiesAt(BUYER, BUYERS_FRIEND), 0, 1],
			[stored(SELLER).coins, COINS, COINS + TRADE_PRICE],
			// What the buyer has spent, apart from the shop.
			[(COINS - stored(BUYER).coins) % SHOP_PRICE, 0, TRADE_PRICE],
		]);
		if (finding.state === "split") return finding;
		const [owner] = [...loaded].find(([user]) => stored(user).pets.has(pet))!;
		return { ...finding, text: `${finding.text} Only Player ${owner} has the pet, and no coin was spent twice.` };
	});
}

function sellPet(market: Market): boolean {
	const { pet, profileOf } = market;
	beginTrade(market);
	tell(market, BUYER, `has ${COINS} coins, and trades ${TRADE_PRICE} of them for a pet of user ${SELLER}`);
	const sold = trade(
		profileOf(SELLER),
		profileOf(BUYER),
		editing((seller, buyer) => {
			buyer.pets.set(pet, seller.pets.get(pet)!);
			seller.pets.delete(pet);
			buyer.coins -= TRADE_PRICE;
			seller.coins += TRADE_PRICE;
		}),
	);
	tell(market, BUYER, `gets the trade's result: ${sold.success ? sold.value : sold.error.type}`);
	const isSold = sold.success && sold.value === "committed";
	if (isSold) confirmOperation(market.world);
	return isSold;
}

/** Clicks while the trade is being stored, each time in a new thread as a remote event does. Then all leave. */
function clickDuringTrade(market: Market, click: (count: number) => void, isRight: () => boolean): Ending {
	const { world, host } = market;
	const { server } = host;
	const since = world.now();
	let answer: { readonly isSold: boolean; readonly at: number } | undefined;
	server.spawn(() => (answer = { isSold: sellPet(market), at: world.now() }));
	for (let count = 1; answer === undefined; count++) {
		if (!server.alive) error("the server has ended during the trade", 0);
		if (world.now() > since + 120) error("the trade is still being stored", 0);
		server.spawn(() => click(count));
		world.wait(CLICK_SECONDS);
	}
	const users = server.players().map(({ UserId }) => UserId);
	for (const player of server.players()) server.leave(player);
	world.waitUntil(() => [...users, BUYER].every((user) => host.stored(user)?.holder === undefined), 60);
	const outcome = !answer.isSold ? "unknown" : isRight() ? "committed" : "refused";
	return { outcome, waitSeconds: answer.at - since, since };
}

function tell({ world, host }: Market, user: number, text: string): void {
	world.trace.note(host.server.name, `${host.keyOf(user)} ${text}`);
}

function shopDuringTrade(world: World): Ending {
	const market = openMarket(world, [SELLER, BUYER]);
	const buyer = market.profileOf(BUYER);
	const petsBefore = buyer.data.pets.size();
	let bought = 0;
	const buyPet = (count: number): void => {
		if (buyer.data.coins >= SHOP_PRICE) {
			buyer.edit((data) => {
				data.coins -= SHOP_PRICE;
				data.pets.set(world.random.guid(), newPet(world.random));
			});
			bought += 1;
		}
		tell(
			market,
			BUYER,
			`clicks Buy × ${count}: ${bought} bought for ${SHOP_PRICE}, ${buyer.data.coins} coins left`,
		);
	};
	return clickDuringTrade(market, buyPet, () => {
		const { coins, pets } = market.storedOf(BUYER);
		return coins === COINS - TRADE_PRICE - SHOP_PRICE && pets.size() === petsBefore + 2;
	});
}

function giftDuringTrade(world: World): Ending {
	const users = [SELLER, BUYER, SELLERS_FRIEND, BUYERS_FRIEND];
	const market = openMarket(world, users);
	const { host, pet, profileOf } = market;
	const playerOf = (user: number) => host.server.players().find(({ UserId }) => UserId === user);
	const gifts = new Map<number, number>();
	const give = (from: number, to: number, count: number): void => {
		if (playerOf(from) === undefined) return;
		const owned = profileOf(from).data.pets.get(pet);
		if (owned !== undefined) {
			profileOf(to).edit((data) => data.pets.set(pet, owned));
			profileOf(from).edit((data) => data.pets.delete(pet));
			gifts.set(from, (gifts.get(from) ?? 0) + 1);
			tell(market, to, "gets the pet");
		}
		tell(market, from, `clicks Give × ${count}: ${gifts.get(from) ?? 0} given`);
	};
	const click = (count: number): void => {
		host.server.spawn(() => give(SELLER, SELLERS_FRIEND, count));
		host.server.spawn(() => give(BUYER, BUYERS_FRIEND, count));
		const leaver = count === LEAVING_CLICK ? playerOf(BUYER) : undefined;
		if (leaver !== undefined) host.server.leave(leaver);
	};
	return clickDuringTrade(market, click, () =>
		users.every((user) => market.storedOf(user).pets.has(pet) === (user === BUYERS_FRIEND)),
	);
}

/** Plain game code, which checks, edits and ignores results, meets players who click ten times a second. */
export const impatientCases: ReadonlyArray<Scenario> = [
	defineScenario(
		"shop-during-trade",
		"trade",
		"A trader clicks Buy ten times a second during the trade: the same coins are not spent twice",
		PROMISED,
		shopDuringTrade,
	),
	defineScenario(
		"gift-during-trade",
		"trade",
		"Both traders give the traded pet away during the trade, and leave: it arrives once",
		PROMISED,
		giftDuringTrade,
	),
];
