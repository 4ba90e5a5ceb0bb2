import { Server } from "../../kit/cloud/server";
import { DataDriver, editing, receipts, StoreProfile, trade, transaction } from "../../src";
import { create } from "../../src/dropIn/profileStore";
import { afterTradeScans, withScanCost } from "../scanClock";
import { CrowdCase } from "./plan";

/** Gems move by transfers and coins by commits. Both start at 0 and may be negative, so each must sum to 0. */
export interface Wallet {
	/** The time of the player's last edit. */
	playedAt: number;
	gems: number;
	coins: number;
	purchases: number;
}

/** How a commit moves coins: to the partner's profile, into a lockless key, or in a message to the partner. */
export type Payment = "trade" | "bank" | "message";

/** A crowded game's storage on one server. The functions that return a boolean yield, and report success. */
export interface MarketStore {
	readonly load: (player: Player) => boolean;
	readonly read: (player: Player) => Readonly<Wallet>;
	readonly edit: (player: Player, change: (data: Wallet) => void) => void;
	readonly pay: (how: Payment, from: Player, to: Player, coins: number) => boolean;
	readonly buy: (player: Player) => boolean;
	/** Returns the coins in the lockless key. Yields. */
	readonly bankCoins: () => number;
}

type StorePlan = Pick<CrowdCase, "crowd" | "logStore" | "tradeSeconds">;

const STORE = "Wallets";
const PRODUCT = 1;
const defaults = (): Wallet => ({ playedAt: 0, gems: 0, coins: 0, purchases: 0 });

function onDriver({ platform }: Server, { logStore }: StorePlan): MarketStore {
	const driver = new DataDriver({ name: STORE, defaults: defaults(), logStore, platform });
	const payment = driver.message(
		"payment",
		editing((data, coins: number) => (data.coins += coins)),
	);
	driver.attach();
	const bank = new DataDriver({ name: "Banks", defaults: { coins: 0 }, platform }).lockless("Bank").unwrap();
	const process = receipts(driver, { [PRODUCT]: (data) => ({ ...data, purchases: data.purchases + 1 }) });
	return {
		load: (player) => driver.waitForProfile(player).success,
		read: (player) => driver.profileOf(player)!.data,
		edit: (player, change) => driver.profileOf(player)!.edit(change).unwrap(),
		pay: (how, from, to, coins) => {
			const payer = driver.profileOf(from)!;
			if (how === "trade") {
				return trade(payer, driver.profileOf(to)!, (mine, yours) => [
					{ ...mine, coins: mine.coins - coins },
					{ ...yours, coins: yours.coins + coins },
				]).success;
			}
			return transaction(how === "bank" ? [payer, bank] : [payer], (ctx) => {
				ctx.edit(payer, (data) => (data.coins -= coins));
				if (how === "bank") ctx.edit(bank, (data) => (data.coins += coins));
				else ctx.send(payment, to.UserId, coins);
			}).success;
		},
		buy: ({ UserId: PlayerId }) =>
			process({ PlayerId, ProductId: PRODUCT, PurchaseId: platform.http.GenerateGUID(false) } as ReceiptInfo) ===
			Enum.ProductPurchaseDecision.PurchaseGranted,
		bankCoins: () => bank.fetch().unwrap().coins,
	};
}

/** The drop-in has no lockless keys, so it pays the partner instead of the bank. */
function onDropIn(server: Server, { logStore, tradeSeconds = 0 }: StorePlan): MarketStore {
	const { platform, clock } = withScanCost(server.platform);
	afterTradeScans(platform, () => clock.charge(tradeSeconds));
	const library = create(platform);
	if (logStore !== undefined) library.SetConstant("LOG_STORE", logStore);
	const store = library.New(STORE, defaults());
	const profiles = new Map<Player, StoreProfile<Wallet>>();
	platform.players.PlayerRemoving.Connect((player) => profiles.get(player)?.EndSession());
	return {
		load: (player) => {
			const profile = store.StartSessionAsync(`Player_${player.UserId}`);
			if (profile === undefined) return false;
			profiles.set(player, profile);
			profile.MessageHandler<{ coins: number }>(({ coins }, processed) => {
				profile.Data.coins += coins;
				processed();
			});
			return true;
		},
		read: (player) => profiles.get(player)!.Data,
		edit: (player, change) => change(profiles.get(player)!.Data),
		pay: (how, from, to, coins) => {
			const [payer, partner] = [profiles.get(from)!, profiles.get(to)!];
			const [isStored] = store.TradeAsync(how === "message" ? [payer] : [payer, partner], () => {
				payer.Data.coins -= coins;
				if (how === "message") store.MessageAsync(partner.Key, { coins });
				else partner.Data.coins += coins;
			});
			return isStored;
		},
		buy: (player) => {
			const profile = profiles.get(player)!;
			const count = ++profile.Data.purchases;
			profile.Save();
			while (profile.IsActive() && profile.LastSavedData.purchases < count) platform.task.wait(0.1);
			return profile.LastSavedData.purchases >= count;
		},
		bankCoins: () => 0,
	};
}

/** Opens the storage of a crowd's game on `server`. */
export function openMarket(server: Server, plan: StorePlan): MarketStore {
	return server.run(() => (plan.crowd === "drop-in market" ? onDropIn : onDriver)(server, plan));
}
