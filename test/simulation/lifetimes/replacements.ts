import { Action, excuseOf, EXEMPTIONS } from "./actions";
import { Deployment } from "./deployments";
import { StoredState } from "./storedState";

/** A restore or an overwrite, as the store has seen it. */
export interface Replacement {
	readonly before: StoredState;
	readonly after: StoredState;
	readonly isRestore: boolean;
	/** Undefined for the admin CLI. */
	readonly by?: Deployment;
}

/** What earlier replacements have done to a user's record. */
export interface Past {
	/** The messages that were rolled back. A version from after that counts as having applied them. */
	readonly rolledBack: Set<string>;
	/** True once an erasure or the original's `OverwriteAsync` has made the ids of global updates restart. */
	hasReusedIds: boolean;
}

function replacesUpdates({ isRestore, by }: Replacement, { isOnDriver }: Action): boolean {
	return !isRestore && by?.library === "ProfileService" && !isOnDriver;
}

/**
 * Judges a message that was waiting before a replacement. Returns `kept` if it still waits or is in the data, and
 * otherwise `rolled back`, `dropped` or an exemption.
 */
export function fateOf(message: Action, replacement: Replacement, { rolledBack, hasReusedIds }: Past): string {
	const { before, after, isRestore, by } = replacement;
	if (after.waiting.includes(message.id) || after.tags.has(message.id)) return "kept";
	// A restore first applies the lock holder's log, and then rolls back the messages that the log has applied.
	if (rolledBack.has(message.id) || (isRestore && before.isLocked)) return "rolled back";
	const isExempt = replacesUpdates(replacement, message) && (by!.kind === "original" || hasReusedIds);
	return isExempt ? EXEMPTIONS.replacedUpdate : "dropped";
}

/** Returns the exemption under which a replacement may cause `action` to be applied twice, if there is one. */
export function whyRepeated(action: Action, replacement: Replacement): string | undefined {
	const { id, kind, isOnDriver } = action;
	const { before, after, isRestore, by } = replacement;
	const [waited, waits, times] = [before.waiting.includes(id), after.waiting.includes(id), after.tags.get(id) ?? 0];
	if (replacesUpdates(replacement, action) && waits && !waited) return EXEMPTIONS.returnedUpdate;
	const isLeftWaiting = isOnDriver && waited && times > (waits ? 0 : 1);
	const isRestoredPurchase = kind === "buy" && isRestore && times > 0 && !before.tags.has(id);
	return by !== undefined && (isLeftWaiting || isRestoredPurchase) ? excuseOf(by) : undefined;
}
