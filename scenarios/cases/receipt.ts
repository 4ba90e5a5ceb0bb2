import { receipts } from "../../src/receipts/receipts";
import { World } from "../../kit/cloud/world";
import { GameServer, joined } from "./game";
import { Ending, defineScenario } from "./scenario";

const GROUP = "receipt";
const USER = 7;
const PRODUCT = 501;
/** The coins that the product gives. */
const PACK = 100;

/** Sets up a product with a pack of coins. Returns a function that asks the server to grant it, as Roblox does. */
function openShop(host: GameServer): () => boolean {
	const callback = receipts(host.driver, { [PRODUCT]: (data) => ({ ...data, coins: data.coins + PACK }) });
	const receipt: ReceiptInfo = {
		PlayerId: USER,
		PlaceIdWherePurchased: 1,
		PurchaseId: "P1",
		ProductId: PRODUCT,
		CurrencyType: Enum.CurrencyType.Robux,
		CurrencySpent: 10,
	};
	return () => host.server.run(() => callback(receipt)) === Enum.ProductPurchaseDecision.PurchaseGranted;
}

/** The server crashes before Roblox has its answer, so Roblox asks the next one, and once more. */
function crashBeforeAnswer(world: World): Ending {
	const first = new GameServer(world);
	const second = new GameServer(world);
	joined(first.join(USER));
	const ask = openShop(first);
	const since = world.now();
	const fault = { service: "DataStore", server: first.server, durableOnly: true } as const;
	world.faults.add({ ...fault, effect: "crashAfter" });
	first.server.spawn(() => pcall(ask));
	world.waitUntil(() => !first.server.alive, 60);
	const crashedAt = world.now();
	const profile = joined(second.joinUntilIn(USER, 2, 400));
	const askAgain = openShop(second);
	const isGranted = askAgain() && askAgain();
	const isOnce = profile.data.coins === PACK;
	return { outcome: isGranted && isOnce ? "kept" : "refused", waitSeconds: world.now() - crashedAt, since };
}

export const receiptCases = [
	defineScenario(
		"receipt-crash",
		GROUP,
		"The server crashes right after a purchase was stored; Roblox retries on the next: it is granted once",
		{ outcome: "kept", maxSeconds: 30 },
		crashBeforeAnswer,
	),
];
