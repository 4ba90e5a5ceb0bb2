import { isUsersKey } from "./dataUse";
import { isOfCommit } from "./internalNames";
import { isRecord } from "./stored";
import { User } from "./users";

interface Stored {
	/** Set in a trade's journal, like `Token` and `Entries`. */
	readonly State?: unknown;
	readonly Token?: string;
	readonly Entries?: ReadonlyMap<string, unknown>;
	/** Set while a transaction has prepared the record. `Id` is the key of its marker. */
	readonly Pending?: { readonly Id?: string };
	readonly Meta?: { readonly MessageIds?: ReadonlyArray<string> };
	/** Set by ProfileStore and ProfileService. The first element is the last message's id. */
	readonly GlobalUpdates?: ReadonlyArray<unknown>;
}

/** Counts the commits and messages that were really stored, whatever result their senders got. */
export class CommitCounter {
	private readonly commits = new Set<string>();
	/** For each journal or marker, the keys of its participants, by their place. */
	private readonly participants = new Map<string, Map<string, string>>();
	/** The user ids that are stored with each record, by its place. */
	private readonly owners = new Map<string, ReadonlyArray<number>>();
	private readonly applied = new Set<string>();
	private readonly posted = new Map<string, number>();

	public hear(store: string, scope: string, key: string, value: unknown, userIds: ReadonlyArray<number> = []): void {
		const place = `${store}/${scope}/${key}`;
		if (isOfCommit(store, key)) {
			const { State, Token, Entries } = (typeIs(value, "table") ? value : {}) as Stored;
			const commit = Token === undefined ? key : `${place} ${Token}`;
			if (value === "committed" || State === "Committed") this.commits.add(commit);
			for (const [each] of Entries ?? new Map<string, unknown>())
				this.noteParticipant(commit, `${store}/${scope}/${each}`, each);
		} else if (isRecord(value)) {
			const { Meta, GlobalUpdates, Pending } = value as Stored;
			if (!userIds.isEmpty()) this.owners.set(place, userIds);
			if (typeIs(Pending, "table") && Pending.Id !== undefined) this.noteParticipant(Pending.Id, place, key);
			const ids = typeIs(Meta, "table") ? Meta.MessageIds : undefined;
			for (const id of typeIs(ids, "table") ? ids : []) this.applied.add(`${place} ${id}`);
			const last = typeIs(GlobalUpdates, "table") ? GlobalUpdates[0] : undefined;
			if (typeIs(last, "number")) this.posted.set(place, math.max(last, this.posted.get(place) ?? 0));
		}
	}

	/** Returns the number of committed trades and transactions. */
	public trades(): number {
		return this.commits.size();
	}

	/** Returns how many of those have changed the records of two or more users, and no other record. */
	public betweenPlayers(users: ReadonlyArray<User>): number {
		// A key such as `Guild_1` looks like a user's, so keys count only in a game that stores no user ids.
		const ownerOf = ([place, key]: [string, string]): User | undefined =>
			users.find((user) =>
				this.owners.isEmpty() ? isUsersKey(user, key) : this.owners.get(place)?.[0] === user.id,
			);
		const isTrade = (commit: string): boolean => {
			const records = [...(this.participants.get(commit) ?? new Map<string, string>())];
			const owners = records.mapFiltered(ownerOf);
			// Several players' separate transactions with one shared key can have one commit.
			return owners.size() === records.size() && new Set(owners).size() > 1;
		};
		return [...this.commits].filter(isTrade).size();
	}

	public messages(): number {
		let count = this.applied.size();
		for (const [, posted] of this.posted) count += posted;
		return count;
	}

	private noteParticipant(commit: string, place: string, key: string): void {
		this.participants.set(commit, (this.participants.get(commit) ?? new Map<string, string>()).set(place, key));
	}
}
