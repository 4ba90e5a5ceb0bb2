import { StoredMessage } from "../../../src/record/types";
import { StoredJournals } from "./storedJournals";

/** The name of an inbox entry that holds a message for somebody else. */
export const KEPT = "CKKept";

/** Tracks the messages that wait in their senders' records, because the recipients' records rejected them. */
export class KeptMessages {
	/** By message: the transactions that have kept it. One that runs again may keep it again. */
	private readonly keepers = new Map<number, Set<string>>();
	/** By the sender's key: the messages that wait there now. */
	public readonly waiting = new Map<string, ReadonlyArray<number>>();
	private readonly forwardings = new Set<string>();

	public constructor(private readonly evidence: StoredJournals) {}

	/** Notes the messages that a record keeps, and returns its own. A forwarded copy counts only if it is committed. */
	public sort(key: string, inbox: ReadonlyArray<StoredMessage>): ReadonlyArray<StoredMessage> {
		this.waiting.delete(key);
		return inbox.filter(({ Name, Value, Tx }) => {
			if (Name !== KEPT) return Tx === undefined || !this.has(Value as number) || this.isCommitted(Tx);
			const { Value: id, Via } = Value as { readonly Value: number; readonly Via?: string };
			if (Via !== undefined) this.forwardings.add(Via);
			if (Tx !== undefined) this.keepers.set(id, (this.keepers.get(id) ?? new Set<string>()).add(Tx));
			this.waiting.set(key, [...(this.waiting.get(key) ?? []), id]);
			return false;
		});
	}

	/** Returns true if a message has ever been kept. */
	public has(id: number): boolean {
		return this.keepers.has(id);
	}

	/** Returns true if a committed transaction has kept the message, which must therefore arrive. */
	public isOwed(id: number): boolean {
		return [...(this.keepers.get(id) ?? new Set<string>())].some((tx) => this.isCommitted(tx));
	}

	/** Returns how many markers remain because a try to forward a message was aborted (rule E11). */
	public countAborted(): number {
		return [...this.forwardings].filter((tx) => this.evidence.marker(tx) === "aborted").size();
	}

	private isCommitted(tx: string): boolean {
		return this.evidence.decisionOf(tx) === "committed";
	}
}
