import { Store } from "../backend/store";
import { DeepReadonly } from "../data/deepReadonly";
import { LocklessHandle } from "../lockless/locklessHandle";
import { Result } from "../result";
import { OpenProfile } from "../session/openProfile";
import { attributeTo } from "../util/gameLine";
import { changedTogether } from "./changedTogether";
import { draftOwnerOf, Transactable, TransactionContext } from "./context";
import { TransactionOptions, TransactionOutcome } from "./options";
import { transaction } from "./transaction";

/**
 * Implements `driver.transaction`, whose function receives an array of data and returns the new array, or false to
 * cancel. Throws if a profile does not belong to `store`. Yields. Errors: those of `transaction`.
 */
export function positional<T extends object>(
	profiles: ReadonlyArray<Transactable<T>>,
	change: (data: ReadonlyArray<DeepReadonly<T>>) => ReadonlyArray<DeepReadonly<T> | T> | false,
	options: TransactionOptions | undefined,
	store: Store,
): Result<TransactionOutcome> {
	if (!typeIs(change, "function"))
		error(
			"Baton: driver.transaction takes a function that gets the data " +
				"of all profiles and returns their new data",
			3,
		);
	for (const profile of typeIs(profiles, "table") ? profiles : []) {
		const commits = profile instanceof LocklessHandle ? profile.shared : OpenProfile.commitsOf(profile);
		if (commits?.context.store !== store) {
			error("Baton: driver.transaction takes profiles of this driver; use transaction for others", 3);
		}
	}
	return transaction(
		profiles,
		attributeTo(change, (ctx: TransactionContext) => {
			const owners = profiles.map(draftOwnerOf);
			const all = profiles.map((profile) => ctx.get(profile));
			const nexts = changedTogether("transaction", change, all, owners) as ReturnType<typeof change>;
			if (nexts === false) return false;
			if (!typeIs(nexts, "table") || nexts.size() !== profiles.size()) {
				error(
					"Baton: the function of driver.transaction must return the new data of " +
						`all ${profiles.size()} profiles, or false to cancel`,
					0,
				);
			}
			profiles.forEach((profile, index) => ctx.set(profile, nexts[index]));
			return true;
		}),
		options,
	);
}
