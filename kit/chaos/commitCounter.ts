import { isOfCommit } from "./internalNames";
import { isRecord } from "./stored";

interface Stored {
	/** Set in a trade's journal. */
	readonly State?: unknown;
	readonly Token?: string;
	readonly Meta?: { readonly MessageIds?: ReadonlyArray<string> };
	/** Set by ProfileStore and ProfileService. The first element is the last message's id. */
	readonly GlobalUpdates?: ReadonlyArray<unknown>;
}

/** Counts the commits and messages that were really stored, whatever result their senders got. */
export class CommitCounter {
	private readonly commits = new Set<string>();
	private readonly applied = new Set<string>();
	private readonly posted = new Map<string, number>();

	public hear(store: string, scope: string, key: string, value: unknown): void {
		const place = `${store}/${scope}/${key}`;
		if (isOfCommit(store, key)) {
			const journal = (typeIs(value, "table") ? value : {}) as Stored;
			if (value === "committed" || journal.State === "Committed") this.commits.add(`${place} ${journal.Token}`);
		} else if (isRecord(value)) {
			const { Meta, GlobalUpdates } = value as Stored;
			const ids = typeIs(Meta, "table") ? Meta.MessageIds : undefined;
			for (const id of typeIs(ids, "table") ? ids : []) this.applied.add(`${place} ${id}`);
			const last = typeIs(GlobalUpdates, "table") ? GlobalUpdates[0] : undefined;
			if (typeIs(last, "number")) this.posted.set(place, math.max(last, this.posted.get(place) ?? 0));
		}
	}

	/** Returns the number of committed trades and multi-record transactions. */
	public trades(): number {
		return this.commits.size();
	}

	public messages(): number {
		let count = this.applied.size();
		for (const [, posted] of this.posted) count += posted;
		return count;
	}
}
