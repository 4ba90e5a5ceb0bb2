import { DataDriver, partsOf } from "../driver/dataDriver";
import { forOne, isEditing } from "../session/editing";
import { extrasOf } from "../session/extras";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { BatonError, signed } from "../errors";
import { DeepReadonly } from "../data/deepReadonly";
import { isRefusal, warnOfEmptyPurchase } from "../data/slips";
import { ID_BYTES, receiptId } from "../record/transactionIds";
import { err, Result } from "../result";
import { standingFor } from "../util/gameLine";
import { checkOptions, isA } from "../util/options";
import { inOwnThread } from "../util/ownThread";
import { logWarning } from "../util/warnings";
import { grant } from "./grant";

/**
 * Gets the buyer's data and returns the new data, with what the buyer has paid for. Must not yield. It may edit other
 * profiles, but nothing else, because it may run again for the same purchase. To refuse the purchase, it throws. A
 * product that gives nothing, such as a donation, is `editing(() => true)`.
 */
export type ReceiptHandler<T extends object> = (
	data: DeepReadonly<T>,
	receipt: Readonly<ReceiptInfo>,
	// Otherwise a function of `editing` would make `T` read-only, and the driver would no longer fit.
) => NoInfer<DeepReadonly<T> | T>;

/** A function for each product, by the id of the product. */
export type ReceiptHandlers<T extends object> = Readonly<Record<number, ReceiptHandler<T>>>;

/** What {@link receipts} and {@link boundReceipts} take beside the products. */
export interface ReceiptOptions {
	/**
	 * Runs at most once for each purchase, in its own thread, when the purchase is known to be stored. May yield. Use it for
	 * announcements and server-wide bonuses. A crash can skip it, so give the buyer's own goods in the product's function.
	 * The buyer may have left by then.
	 */
	readonly onGranted?: (player: Player, receipt: ReceiptInfo) => void;
}

/** Called whenever a purchase that this server has applied is found to be stored. Does not yield. */
type OnStored = (player: Player, receipt: ReceiptInfo) => void;

/**
 * Makes the function for `MarketplaceService.ProcessReceipt`. Each purchase is granted exactly once, even if a server
 * crashes. The new data and the id of the purchase are stored in one write. Roblox hears `PurchaseGranted` when they are
 * stored. Otherwise Roblox hears `NotProcessedYet`, and asks again.
 *
 * Set `ProcessReceipt` on every server when it starts, after `driver.attach`. A game can have only one such function, so
 * `handlers` must have all products.
 *
 * `receipts` itself does not yield. It throws if `handlers` is not a table with a function for each product id, or
 * if an option is wrong.
 */
export function receipts<T extends object>(
	driver: DataDriver<T>,
	handlers: ReceiptHandlers<T>,
	options: ReceiptOptions = {},
): (receipt: ReceiptInfo) => Enum.ProductPurchaseDecision {
	checkHandlers(handlers);
	const onStored = announcer("receipts", driver, options);
	const { PurchaseGranted, NotProcessedYet } = Enum.ProductPurchaseDecision;
	return (receipt) =>
		isGranted(driver, handlers[receipt.ProductId], receipt, onStored) ? PurchaseGranted : NotProcessedYet;
}

/**
 * As {@link receipts}, but makes the function for `MarketplaceService.BindReceiptHandler`. A game can bind several, each
 * for its own products, so several drivers can sell. For Robux transfers, which have no product, give one function in
 * place of the table.
 */
export function boundReceipts<T extends object>(
	driver: DataDriver<T>,
	handlers: ReceiptHandlers<T> | ReceiptHandler<T>,
	options: ReceiptOptions = {},
): (receipt: ReceiptInfo) => Enum.ReceiptDecision {
	if (!typeIs(handlers, "function")) checkHandlers(handlers);
	const onStored = announcer("boundReceipts", driver, options);
	return (receipt) => {
		const handler = typeIs(handlers, "function") ? handlers : handlers[receipt.ProductId];
		return isGranted(driver, handler, receipt, onStored)
			? Enum.ReceiptDecision.Processed
			: Enum.ReceiptDecision.NotProcessedYet;
	};
}

/** Calls `onGranted` once for each purchase. Throws at the caller of `what` if an option is wrong. */
function announcer<T extends object>(what: string, driver: DataDriver<T>, options: ReceiptOptions): OnStored {
	checkOptions(what, options, { onGranted: isA("function") }, 3);
	const { onGranted } = options;
	// Two tries of one purchase can both see it stored, if the outcome of the first was unknown.
	const announced = new Set<string>();
	return (player, receipt) => {
		if (onGranted === undefined || announced.has(receipt.PurchaseId)) return;
		announced.add(receipt.PurchaseId);
		driver.platform.task.spawn(() => {
			const [fine, problem] = pcall(onGranted, player, receipt);
			if (fine) return;
			const text = `Baton: onGranted threw for purchase ${receipt.PurchaseId}, which is granted all the same: ${problem}`;
			logWarning(driver.platform, "callback_failed", text, { store: driver.name });
		});
	};
}

/** Grants a purchase, or warns why not. Yields; does not throw. */
function isGranted<T extends object>(
	driver: DataDriver<T>,
	handler: ReceiptHandler<T> | undefined,
	receipt: ReceiptInfo,
	onStored: OnStored,
): boolean {
	const began = driver.platform.clock();
	const [fine, result] = pcall(() => inOwnThread(driver.platform, () => process(driver, handler, receipt, onStored)));
	const outcome = !fine ? "threw" : result.success ? "granted" : result.error.type;
	partsOf(driver).context.metric("purchase.seconds", driver.platform.clock() - began, { outcome });
	if (fine && result.success) return true;
	const why = fine && !result.success ? result.error : result;
	// That players leave is nothing that anybody has to look into.
	if (!(why instanceof BatonError) || why.type !== "player_left") {
		const what = `purchase ${receipt.PurchaseId} of ${productOf(receipt)} by user ${receipt.PlayerId}`;
		logWarning(
			driver.platform,
			"purchase_deferred",
			signed(`${what} is not granted yet, Roblox will ask again: ${why}`),
			{ store: driver.name },
		);
	}
	return false;
}

function productOf({ ProductId }: Partial<ReceiptInfo>): string {
	return ProductId !== undefined ? `product ${ProductId}` : "a Robux transfer";
}

function checkHandlers(handlers: unknown): void {
	if (!typeIs(handlers, "table")) error("Baton: receipts needs a table with a function for each product id", 3);
	for (const [product, handler] of pairs(handlers as Map<unknown, unknown>)) {
		if (!typeIs(product, "number")) {
			error(`Baton: receipts needs product ids as keys; "${tostring(product)}" is not a number`, 3);
		}
		if (!typeIs(handler, "function")) error(`Baton: receipts: product ${product} has no function`, 3);
	}
}

/** Ok where the purchase is granted, durably. */
function process<T extends object>(
	driver: DataDriver<T>,
	handler: ReceiptHandler<T> | undefined,
	receipt: ReceiptInfo,
	onStored: OnStored,
): Result<true> {
	const id = receiptId(receipt.PurchaseId);
	if (!typeIs(receipt.PurchaseId, "string") || receipt.PurchaseId === "" || id.size() > ID_BYTES) {
		error(`its id is no text of 1 to ${ID_BYTES - receiptId("").size()} bytes`, 0);
	}
	// No time limit: Roblox waits for the answer, and asks again only at the next join or purchase.
	const loaded = profileOf(driver, receipt.PlayerId);
	if (!loaded.success) return loaded;
	const buyer = loaded.value.player!;
	const profile = OpenProfile.commitsOf<T>(loaded.value)!;
	const product = productOf(receipt);
	// A purchase that is stored needs no function: its product may be gone from the game.
	const given: ReceiptHandler<T> = handler ?? (() => error(`receipts has no function for ${product}`, 0));
	const change = (data: DeepReadonly<T>): DeepReadonly<T> | T => {
		// A product may be for another player alone.
		const warnUnlessForOthers = (idle: Callback, returned: unknown): void =>
			extrasOf(driver.platform)?.onReturn((isForOthers) => {
				if (!isForOthers) warnOfEmptyPurchase(driver.platform, idle, returned);
			});
		const run = forOne(given, driver.platform, (platform, idle, returned) => {
			if (isRefusal(returned)) warnOfEmptyPurchase(platform, idle, returned);
			else warnUnlessForOthers(idle, returned);
		});
		const after = run(data, receipt, OpenProfile.ownerOf(loaded.value) || undefined) as T;
		// That is how the function of `update` refuses.
		if (!isEditing(given) && after === (data as object)) warnUnlessForOthers(given, false);
		return after;
	};
	return grant(profile, id, `the function of ${product}`, standingFor(given, change), () => onStored(buyer, receipt));
}

/** The profile of the user's newest Player instance. Yields until it is loaded. */
function profileOf<T extends object>(driver: DataDriver<T>, userId: number): Result<Profile<T>> {
	const { platform, name } = driver;
	const here = platform.players.GetPlayers().filter((player) => player.UserId === userId);
	const player = here[here.size() - 1];
	if (player === undefined) {
		const message = `Baton: user ${userId} is not on this server`;
		return err(new BatonError("player_left", message, { store: name }));
	}
	return driver.waitForProfile(player);
}
