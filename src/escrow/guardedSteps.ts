import { resultOf } from "../editing/promises";
import { isFailure, looksLikeNewData, seemsToRefuse, warnOfIgnoredData } from "../editing/resultChecks";
import { Platform } from "../platform/platform";
import { Checkpoint } from "../util/checkpoint";
import { warnOnce } from "../util/diagnostics/warnings";
import { attributeTo, gameLine } from "../util/gameLine";
import { ignoredResult, missingRefund } from "./escrowErrors";
import { EscrowSteps } from "./escrowKind";

/**
 * Wraps `give` or `refund` to detect mistakes. Throwing keeps the request open, so that the player is paid once the
 * function is fixed.
 */
function settling<Args extends Array<unknown>>(
	platform: Platform,
	[name, what]: readonly [name: string, what: "give" | "refund"],
	step: (data: object, ...args: Args) => unknown,
): (data: object, ...args: Args) => void {
	return attributeTo(step, (data: object, ...args: Args) => {
		const before = new Checkpoint([data]);
		const answer = step(data, ...args);
		const isUnchanged = before.isUnchanged();
		const returned = resultOf(step, answer, !isUnchanged);
		if (looksLikeNewData(returned, data) && isUnchanged) error(ignoredResult(), 0);
		// An empty `refund` is a valid way to keep a fee, so only an explicit false is suspect.
		const refuses = what === "give" ? seemsToRefuse(step, returned) : returned === false;
		if (!refuses || !isUnchanged) return;
		const place = gameLine(step);
		warnOnce(
			platform,
			"escrow_step_return",
			`Baton: "${what}" of "${name}" at ${place} changed nothing, but it cannot decline: ` +
				'the request is settled, and the player gets nothing. Check in "take", or throw to ' +
				"keep the request open. If this is intended, return true",
			{},
			`idle ${place}`,
		);
	});
}

/** Warns that `take` or `decide` changed its draft but returned nothing. Does not yield. */
export function warnOfBareDecline(platform: Platform, name: string, what: "take" | "decide", step: Callback): void {
	const place = gameLine(step);
	warnOnce(
		platform,
		"escrow_step_return",
		`Baton: "${what}" of "${name}" at ${place} changed its data and returned nothing, which declines the request and ` +
			`undoes that change. Return the order or the answer, or false to decline`,
		{},
		`declines ${place}`,
	);
}

function warnOfFailedOrder(platform: Platform, name: string, take: Callback): void {
	const place = gameLine(take);
	const text =
		`Baton: "take" of "${name}" at ${place} returned { success = false }, which counts as an order. ` +
		"Return false to decline. If this is intended, rename that field";
	warnOnce(platform, "escrow_step_return", text, {}, `orders ${place}`);
}

/** Wraps the game's steps so that they throw or warn on mistakes that would lose a payment or give goods for free. */
export function guardedSteps(platform: Platform, name: string, { take, give, refund }: EscrowSteps): EscrowSteps {
	return {
		take: attributeTo(take, (data: object, input: unknown) => {
			const before = new Checkpoint([data]);
			const order = resultOf(take, take(data, input));
			if (order === undefined && !before.isUnchanged()) warnOfBareDecline(platform, name, "take", take);
			if (order === undefined || order === false) return order;
			if (isFailure(order)) warnOfFailedOrder(platform, name, take);
			// Only warn: a valid order can happen to have the same fields as the player's data.
			if (before.isUnchanged()) warnOfIgnoredData(platform, take, order, data);
			else if (refund === undefined) error(missingRefund(name), 0);
			return order;
		}),
		give: give !== undefined ? settling(platform, [name, "give"], give) : undefined,
		refund: refund !== undefined ? settling(platform, [name, "refund"], refund) : undefined,
	};
}
