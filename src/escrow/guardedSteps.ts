import { Platform } from "../platform/platform";
import { looksLikeNewData, warnOfIgnoredData } from "../session/ignoredData";
import { Checkpoint } from "../util/checkpoint";
import { ignoredResult, missingRefund } from "./escrowErrors";
import { Steps } from "./kind";

/** A throw keeps the request open, so the player gets what is due once the function is mended. */
function settling<Args extends Array<unknown>>(
	step: (data: object, ...args: Args) => unknown,
): (data: object, ...args: Args) => void {
	return (data, ...args) => {
		const before = new Checkpoint([data]);
		if (looksLikeNewData(step(data, ...args), data) && before.isUnchanged()) error(ignoredResult(), 0);
	};
}

/** The game's steps, which now throw or warn at the slips that would lose a payment or give goods for free. */
export function guardedSteps(platform: Platform, name: string, { take, give, refund }: Steps): Steps {
	return {
		take: (data, input) => {
			const before = new Checkpoint([data]);
			const order = take(data, input);
			if (order === undefined || order === false) return order;
			// An order may have the fields of small data by chance, so that is no error.
			if (before.isUnchanged()) warnOfIgnoredData(platform, take, order, data);
			else if (refund === undefined) error(missingRefund(name), 0);
			return order;
		},
		give: give !== undefined ? settling(give) : undefined,
		refund: refund !== undefined ? settling(refund) : undefined,
	};
}
