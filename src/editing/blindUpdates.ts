import { pathSegment } from "../data/check/unstorable";
import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { sameData } from "../util/sameData";
import { ProfileName } from "./editedProfile";

type Fields = ReadonlyMap<defined, unknown>;

/** Returns true if an update's function has no parameters, so that it replaces the data without looking at it. */
export function isBlind(change: Callback): boolean {
	const [count, isVariadic] = debug.info(change, "a");
	return count === 0 && !isVariadic;
}

/**
 * Warns if a game keeps a profile's data in a state store, and its `update(() => state)` overwrites a change that Baton
 * has made. A profile's first such update never warns, since it may be a reset. No method yields.
 */
export class BlindUpdates {
	/** True if a commit, message or escrow has run on the profile since its last blind update. */
	public isOutdated = false;
	/** The result of the last blind update. */
	private last?: Fields;

	public constructor(
		private readonly platform: Platform,
		private readonly name: ProfileName,
	) {}

	/** Call this when the blind update `by` replaces `before` with `after`. */
	public note(by: Callback, before: object, after: object): void {
		const { last, isOutdated, name } = this;
		this.last = after as Fields;
		this.isOutdated = false;
		if (last === undefined || !isOutdated) return;
		for (const [field] of [...last, ...(before as Fields)]) {
			const value = (before as Fields).get(field);
			if (sameData(value, last.get(field)) || sameData(value, this.last.get(field))) continue;
			const place = gameLine(by);
			const text =
				`Baton: the update at ${place} takes no parameter, and replaced data${pathSegment(field)} ` +
				`of "${name.key}" after a purchase, trade, transaction, escrow or message. If it ` +
				"writes a state store's copy, that earlier change is lost. Build the new data from the " +
				"function's parameter, and let the store follow onChanged";
			warnOnce(this.platform, "update_overwrote", text, name, `overwrote ${place}`);
			return;
		}
	}
}
