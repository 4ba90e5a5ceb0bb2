import { receipts, ReceiptHandlers } from "../../../src/receipts/receipts";
import { Profile } from "../../../src/session/profile";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Coins, Game, GameOptions, KEY, SETTLE_SECONDS, Started, USER } from "../game";

/** The product that gives {@link PACK} coins. */
export const PRODUCT = 501;
export const PACK = 100;
/** The player's coins before any purchase. */
export const START = 5;

/** The decision that the receipt callback returns to Roblox. */
export type Answer = "granted" | "not yet";

/** The usual shop: a pack of coins. */
export const PACKS: ReceiptHandlers<Coins> = { [PRODUCT]: (data) => ({ ...data, coins: data.coins + PACK }) };

export function receiptOf(purchase = "P1", fields: Partial<ReceiptInfo> = {}): ReceiptInfo {
	return {
		PlayerId: USER,
		PlaceIdWherePurchased: 1,
		PurchaseId: purchase,
		ProductId: PRODUCT,
		CurrencyType: Enum.CurrencyType.Robux,
		CurrencySpent: 10,
		...fields,
	};
}

/** A server whose game sells packs of coins. */
export class Shop extends Game {
	public readonly callback: (receipt: ReceiptInfo) => Enum.ProductPurchaseDecision;

	public constructor(world: World, options?: GameOptions, handlers: ReceiptHandlers<Coins> = PACKS) {
		super(world, options);
		this.callback = receipts(this.driver, handlers);
	}

	/** Calls the receipt callback as Roblox does, without waiting for its decision. */
	public ask(receipt = receiptOf()): Started<Answer> {
		return this.start(() =>
			this.callback(receipt) === Enum.ProductPurchaseDecision.PurchaseGranted ? "granted" : "not yet",
		);
	}

	/** Like {@link ask}, but yields for the decision. */
	public answer(receipt?: ReceiptInfo): Answer {
		const asked = this.ask(receipt);
		this.world.waitUntil(() => asked.answer !== undefined, 400);
		return asked.answer!;
	}

	/** Calls the receipt callback every 5 s until it grants the purchase. Yields. */
	public askUntilGranted(receipt?: ReceiptInfo, seconds = 600): void {
		const deadline = this.world.now() + seconds;
		while (this.answer(receipt) !== "granted") {
			must(this.world.now() <= deadline, `the purchase was not granted within ${seconds} s`);
			this.world.wait(5);
		}
	}

	/** Adds a fault to the calls for the buyer's record. */
	public override fault(fault: Omit<Fault, "service">): FaultHandle {
		return super.fault({ key: KEY, ...fault });
	}

	/** Joins the buyer, however long that takes, and saves them with {@link START} coins. Yields. */
	public open(): Buyer {
		const buyer = this.joinUntilIn();
		this.set(buyer.profile, START).unwrap();
		this.save(buyer.profile).unwrap();
		return buyer;
	}
}

export interface Buyer {
	readonly player: Player;
	readonly profile: Profile<Coins>;
}

/** Runs `body` in a new world with a shop whose buyer has joined. */
export function openShop(
	body: (shop: Shop, world: World, buyer: Buyer) => void,
	handlers?: ReceiptHandlers<Coins>,
	options?: GameOptions,
): World {
	return simulate({ seed: 1 }, (world) => {
		const shop = new Shop(world, options, handlers).attach();
		world.wait(SETTLE_SECONDS);
		body(shop, world, shop.open());
	});
}
