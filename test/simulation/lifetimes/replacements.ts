import { Action } from "./actions";
import { Exemption, EXEMPTIONS } from "./exemptions";
import { hasMessage, StoredState } from "./storedState";
import { tagsOnlyIn, Write, WriteKind } from "./write";

/** What has happened to a user's record before a restore or an overwrite. */
export interface Past {
	/** The messages that were rolled back. Versions written after the rollback count as having applied them. */
	readonly rolledBack: ReadonlySet<string>;
	/** True once an erasure or the original's `OverwriteAsync` has made the ids of global updates restart. */
	readonly hasReusedIds: boolean;
	/** The tags that the lock's holder has logged or committed, and that the record's data may still lack. */
	readonly ofHolder: ReadonlySet<string>;
}

function isOverwrite(kind: WriteKind): boolean {
	return kind === "overwrite" || kind === "rollback";
}

function replacesUpdates({ by }: Write, kind: WriteKind): boolean {
	return isOverwrite(kind) && by?.library === "ProfileService";
}

/**
 * Returns true if an original library removes data from a record that was erased during an earlier session on the same
 * server. It tells its sessions apart by `SessionLoadCount`, which the erasure has restarted.
 */
export function isErasedSave({ before, after, by }: Write, erasedUnder: ReadonlySet<string>): boolean {
	const isSameServer = before.sessionOf !== undefined && erasedUnder.has(before.sessionOf);
	return by?.kind === "original" && isSameServer && !tagsOnlyIn(before, after).isEmpty();
}

/** Returns the exemption under which a restore or an overwrite may drop a waiting message, if there is one. */
export function whyDropped(id: string, write: Write, kind: WriteKind, past: Past): Exemption | undefined {
	const { before, by } = write;
	const isUpdate = before.updates.includes(id);
	// A restore first finishes the holder's commit and applies its log, and then rolls back what they have applied.
	if (kind === "restore" && past.ofHolder.has(id)) return EXEMPTIONS.appliedByHolder;
	if (kind === "restore" && isUpdate && by?.imports === true && !before.hasMeta) return EXEMPTIONS.importedUpdate;
	if (isUpdate && replacesUpdates(write, kind) && (by!.kind === "original" || past.hasReusedIds))
		return EXEMPTIONS.replacedUpdate;
	// A view of the newest data shows that the message waits.
	return !isUpdate && kind !== "overwrite" && past.rolledBack.has(id) ? EXEMPTIONS.rolledBack : undefined;
}

/** Returns the exemption under which a write may cause a message to be applied twice, if there is one. */
export function whyRepeated(
	{ id, sender, isRedirected }: Action,
	write: Write,
	kind: WriteKind,
): Exemption | undefined {
	const { before, after, by } = write;
	if (isRedirected === true && kind !== "ordinary" && after.updates.includes(id) && after.tags.has(id))
		return EXEMPTIONS.redirected;
	if (by === undefined) return undefined;
	const isOriginal = by.kind === "original";
	if (replacesUpdates(write, kind) && after.updates.includes(id) && !before.updates.includes(id))
		return EXEMPTIONS.returnedUpdate;
	const leavesWaiting = after.inbox.includes(id) && after.tags.has(id) && !before.tags.has(id);
	if (leavesWaiting && isOriginal && isOverwrite(kind)) return EXEMPTIONS.originalOverwrite;
	const lacksId = (state: StoredState): boolean => hasMessage(state, id) && !state.sendIds.has(id);
	const forgetsId = sender !== undefined && lacksId(after) && !lacksId(before);
	return forgetsId && isOriginal ? EXEMPTIONS.originalIds : undefined;
}
