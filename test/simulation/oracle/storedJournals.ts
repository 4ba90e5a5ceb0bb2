import { TxOutcome } from "../../../src/record/shape";
import { StoredPointer, StoredRecord } from "../../../src/record/types";
import { entryOf, isSettled, Journal } from "../../../src/recovery/journal";
import { isOutcome } from "../../../src/recovery/markerStore";
import { StoredVersion } from "../../../kit/cloud/datastore/key-history";
import { Holdings } from "../main/holdings";

/** The server that makes a trade, and when it wrote its journal. */
export interface TradeMaker {
	readonly server: string;
	readonly at: number;
}

/** The journals and markers of a simulated world, as they are stored. */
export class StoredJournals {
	private readonly markers = new Map<string, TxOutcome>();
	private readonly journals = new Map<string, Journal>();
	/** The first decision of each transaction, by its id, and of each trade, by its journal's token. */
	private readonly decided = new Map<string, TxOutcome>();
	/** Who made each trade's journal, by its token. */
	private readonly makers = new Map<string, TradeMaker>();

	/** Call this when a marker changes. Returns the earlier decision that it contradicts, if any. */
	public pushMarker(id: string, { deleted, packed }: StoredVersion): TxOutcome | undefined {
		const outcome = deleted ? undefined : packed.value;
		if (!isOutcome(outcome)) {
			this.markers.delete(id);
			return undefined;
		}
		this.markers.set(id, outcome);
		return this.decide(id, outcome);
	}

	/** Call this when a journal changes at the world's time `at`. Returns the decision that it contradicts, if any. */
	public pushJournal(key: string, { deleted, packed, writer }: StoredVersion, at: number): TxOutcome | undefined {
		if (deleted) {
			this.journals.delete(key);
			return undefined;
		}
		const journal = packed.value as Journal;
		this.journals.set(key, journal);
		const { State, Token } = journal;
		if (!this.makers.has(Token) && writer !== undefined) this.makers.set(Token, { server: writer, at });
		if (State === "Preparing") return this.decided.get(Token);
		return this.decide(Token, State === "Committed" ? "committed" : "aborted");
	}

	/** Who makes the trade whose journal has this token. */
	public makerOf(token: string): TradeMaker | undefined {
		return this.makers.get(token);
	}

	/** Returns the decision that is stored for a transaction. */
	public marker(id: string): TxOutcome | undefined {
		return this.markers.get(id);
	}

	/** Returns the first decision of a transaction, whether it is still stored or not. */
	public decisionOf(id: string): TxOutcome | undefined {
		return this.decided.get(id);
	}

	/** Returns the journal that is stored under a key. */
	public journal(key: string): Journal | undefined {
		return this.journals.get(key);
	}

	/** Returns how many journals and markers are stored. */
	public count(): { readonly journals: number; readonly markers: number } {
		return { journals: this.journals.size(), markers: this.markers.size() };
	}

	/** Returns the data that a reader finds in a record. Only a committed trade or transaction changes it. */
	public resolve(key: string, record: StoredRecord): Holdings {
		const { Pending, Data, Meta } = record;
		if (Pending !== undefined) {
			return (this.markers.get(Pending.Id) === "committed" ? Pending.Data : Data) as Holdings;
		}
		const journal = this.journalFor(Meta.PendingTransaction);
		const entry = journal?.State === "Committed" && !isSettled(journal, key) ? entryOf(journal, key) : undefined;
		return (entry?.Data ?? Data) as Holdings;
	}

	/** Returns why a record can no longer be resolved, or undefined if it can (I8). */
	public lacksFor({ Pending, Meta }: StoredRecord): string | undefined {
		const pointer = Meta.PendingTransaction;
		if (pointer !== undefined && this.journalFor(pointer) === undefined)
			return "it points at a journal that is gone";
		if (Pending === undefined) return undefined;
		const outcome = this.decided.get(Pending.Id);
		// A missing one counts as aborted, since the next reader recreates it that way.
		if (outcome !== "committed" || this.markers.get(Pending.Id) === "committed") return undefined;
		return "it waits for a marker that has committed and is gone";
	}

	private journalFor(pointer: StoredPointer | undefined): Journal | undefined {
		const journal = pointer !== undefined ? this.journals.get(pointer.Key) : undefined;
		return journal?.Token === pointer?.Token ? journal : undefined;
	}

	private decide(id: string, outcome: TxOutcome): TxOutcome | undefined {
		const before = this.decided.get(id);
		if (before === undefined) this.decided.set(id, outcome);
		return before !== outcome ? before : undefined;
	}
}
