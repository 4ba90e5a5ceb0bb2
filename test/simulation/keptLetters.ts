import { StoredMessage } from "../../src/record/types";
import { Evidence } from "./evidence";

/** The name of an inbox entry that holds a message for somebody else. */
export const KEPT = "CKKept";

/** The letters that wait in their senders' records, because the recipients' have refused them. */
export class KeptLetters {
	/** By letter: the transactions that have kept it. One that runs again may keep it again. */
	private readonly keepers = new Map<number, Set<string>>();
	/** By the sender's key: the letters that are there now. */
	public readonly waiting = new Map<string, ReadonlyArray<number>>();

	public constructor(private readonly evidence: Evidence) {}

	/** Notes what a record keeps, and returns its own letters. Each try to forward one binds a copy, void unless committed. */
	public sort(key: string, inbox: ReadonlyArray<StoredMessage>): ReadonlyArray<StoredMessage> {
		this.waiting.delete(key);
		return inbox.filter(({ Name, Value, Tx }) => {
			if (Name !== KEPT) return Tx === undefined || !this.has(Value as number) || this.isCommitted(Tx);
			const id = (Value as { readonly Value: number }).Value;
			if (Tx !== undefined) this.keepers.set(id, (this.keepers.get(id) ?? new Set<string>()).add(Tx));
			this.waiting.set(key, [...(this.waiting.get(key) ?? []), id]);
			return false;
		});
	}

	/** Whether a letter has ever been kept. */
	public has(id: number): boolean {
		return this.keepers.has(id);
	}

	/** Whether a committed transaction has kept it, so that it has to arrive. */
	public isOwed(id: number): boolean {
		return [...(this.keepers.get(id) ?? new Set<string>())].some((tx) => this.isCommitted(tx));
	}

	private isCommitted(tx: string): boolean {
		return this.evidence.decisionOf(tx) === "committed";
	}
}
