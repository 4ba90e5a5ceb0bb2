import { DeepReadonly } from "../data/deepReadonly";
import { BatonError } from "../errors";
import { withId } from "../record/transactionIds";
import { StoredPointer } from "../record/types";
import { DataPart, preparingTrade, settlingTrade } from "../record/write";
import { JournalEntry } from "../recovery/journal";
import { err, ok, Result } from "../result";
import { SessionCommits } from "../session/sessionCommits";
import { SessionWrite } from "../session/writes/sender";
import { quickFor } from "../util/threads/retry";
import { COMMIT } from "../util/timing";

/** The result of a participant's write, if the store responded. */
export type ParticipantAnswer = { readonly kind: "written" } | { readonly kind: "refused"; readonly error: BatonError };

/**
 * One player's part in a trade that uses a journal.
 *
 * Invariant (rule 5.4): once {@link prepare} was sent, {@link settle} follows even after an abort. Its higher sequence
 * number keeps a delayed prepare from being applied.
 */
export class TradeParticipant<T extends object> {
	/** True once the write that points this player's record to the journal was sent. */
	public isSent = false;
	/** True once the trade's outcome has been applied to this player's record. */
	public settled = false;
	/**
	 * True if this player's session lock was lost. A server takes a lock only after finishing or abandoning the
	 * record's trade, so the record needs no further write from this session, and would accept none.
	 */
	public lost = false;
	/** True if a trade with the same id was already committed on this player's record. */
	public isDuplicate = false;
	/** The data that this player's prepare write carried, unless the store rejected that data. */
	private prepared?: DataPart;

	public constructor(
		public readonly profile: SessionCommits<T>,
		/** The participant's data after the trade. */
		public readonly outcome: DeepReadonly<T>,
	) {}

	/** Returns true if the session left the trade early, because the server is shutting down. */
	public isCut(): boolean {
		return !this.lost && this.profile.leftError() !== undefined;
	}

	/** Returns this player's entry for the journal: the data and trade ids after the trade. */
	public entry(id: string): JournalEntry {
		return { Data: this.outcome, Seen: withId(this.profile.ids, id) };
	}

	/** Stores the data from before the trade, with a pointer to the journal. Yields. */
	public prepare(pointer: StoredPointer, id: string): Result<ParticipantAnswer> {
		this.isSent = true;
		const part = this.profile.partOf(this.profile.live.stable);
		const answer = this.write({ body: preparingTrade(id, pointer, part), part });
		if (answer.success || answer.error.kind !== "rejected") this.prepared = part;
		return answer;
	}

	/** Applies the trade's outcome to the record, and removes the pointer. Yields. */
	public settle(pointer: StoredPointer, id: string, committed: boolean): Result<ParticipantAnswer> {
		const outcome = committed ? { data: this.outcome as unknown, ids: withId(this.profile.ids, id) } : undefined;
		const { migrationNames: migrations } = this.profile.context.gate;
		const part = committed ? { data: this.outcome, migrations } : this.prepared;
		const body = settlingTrade(pointer, outcome, this.prepared);
		const answer = this.write({ body, part, isOutcome: committed }, true);
		this.settled = answer.success && answer.value.kind === "written";
		if (this.settled && outcome !== undefined) this.profile.take(this.outcome, outcome.ids);
		return answer;
	}

	private write(write: SessionWrite, isLast = false): Result<ParticipantAnswer> {
		const { profile } = this;
		const answer = profile.step(write, quickFor(COMMIT.write), isLast);
		if (!answer.success) return answer;
		const decision = answer.value;
		if (decision.write !== undefined || decision.keep === "mine") return ok({ kind: "written" });
		if (decision.keep === "lost") {
			this.lost = true;
			return ok({ kind: "refused", error: profile.lose(decision) });
		}
		const { key } = profile;
		const { name: store } = profile.context.store;
		const message =
			`Baton: the record of "${key}" in store "${store}" ` + `could not join the trade (${decision.keep})`;
		const problem = new BatonError("unresolved_transaction", message, { store, key });
		if (decision.keep === "superseded") return err(problem);
		this.isDuplicate = decision.keep === "duplicate";
		return ok({ kind: "refused", error: problem });
	}
}
