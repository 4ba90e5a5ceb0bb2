import { FunctionRun } from "../editing/functionRun";
import { reportMistake } from "../editing/mistakes";
import { isNotProcessedYet, reportIgnoredCancel, warnOfReturnedData } from "../editing/resultChecks";
import { changedBy } from "../session/edits/editing";
import { OpenProfile } from "../session/openProfile";
import { unlistedEditsOf } from "../session/unlistedEdits";
import { gameLine } from "../util/gameLine";
import { sameData } from "../util/sameData";

/**
 * Runs the game's function `by` of a product on the `data` of the profile `buyer`, and returns the new data. Call this
 * as the function of the purchase's commit, which fails afterwards if the product has declined. Does not yield.
 */
export function runProduct(by: Callback, buyer: object, data: object, receipt: ReceiptInfo): object {
	const { context, live } = OpenProfile.hostOf(buyer)!;
	const unlisted = unlistedEditsOf(context.store.platform)!;
	let returned: unknown;
	const after = changedBy(by, data, {
		owner: OpenProfile.ownerOf(buyer),
		second: receipt,
		onResult: ({ platform }, result) => {
			returned = result.returned;
			warnOfReturnedData(platform, result);
		},
	});
	// A function without a draft returns its decision in place of the data.
	if (isNotProcessedYet(after)) checkEmptyPurchase(unlisted.run, after);
	// Do not compare with `data`, since the function may have written to its buffers.
	const before = context.gate.forGame(live.latest);
	unlisted.onReturn((hasChangedOthers) => {
		if (!hasChangedOthers && sameData(before, after)) checkEmptyPurchase(unlisted.run, returned);
		else reportIgnoredCancel(unlisted.run, { by, returned, before, after }, hasChangedOthers);
	});
	return after;
}

/** Handles a product that has changed nothing. Throws to decline the purchase. */
function checkEmptyPurchase(run: FunctionRun, returned: unknown): void {
	if (returned === true) return;
	const author = `the product's function at ${gameLine(run.by)}`;
	if (isNotProcessedYet(returned)) error(`${author} returned NotProcessedYet`, 0);
	reportMistake(
		run,
		{
			code: "empty_purchase",
			problem: `${author} changed nothing${returned === false ? " and returned false" : ""}`,
			effect: "The purchase is granted, so the player has paid for nothing",
			fix:
				"To decline a purchase, throw or return NotProcessedYet. For a donation, return true inside editing: " +
				"editing(() => true), or in Luau Baton.editing(function() return true end)",
		},
		returned === false,
	);
}
