import { BatonError } from "../errors";
import { DeepReadonly } from "../data/deepReadonly";
import { withId } from "../record/transactionIds";
import { StoredPointer } from "../record/types";
import { DataPart, preparingTrade, settlingTrade } from "../record/write";
import { JournalEntry } from "../recovery/journal";
import { err, ok, Result } from "../result";
import { CommitSide } from "../session/commitSide";
import { SessionWrite } from "../session/sender";
import { quickFor } from "../util/retry";
import { COMMIT } from "../util/timing";

/** How a participant's write ended: answered as written, or answered as refused. */
export type ParticipantAnswer = { readonly kind: "written" } | { readonly kind: "refused"; readonly error: BatonError };

/** One side of a trade while it runs: the reserved profile, and what the trade does to it. */
export class TradeParticipant<T extends object> {
	/** Whether its prepare was sent, so that a later write has to end it. */
	public isSent = false;
	/** Whether a write that ends the trade for it was answered. */
	public settled = false;
	/** Whether its lock was found to be gone: whoever took it has settled the trade first, and no write of it lands. */
	public lost = false;
	/** Whether its record has seen a trade of this id committed. */
	public isDuplicate = false;
	/** The data of its prepare, unless the store refuses them. */
	private prepared?: DataPart;

	public constructor(
		public readonly profile: CommitSide<T>,
		/** Its data after the trade. */
		public readonly outcome: DeepReadonly<T>,
	) {}

	/** Whether its profile was let go of before the trade was through, since the server closes. */
	public isCut(): boolean {
		return !this.lost && this.profile.leftError() !== undefined;
	}

	/** Its data after the trade and its ids, as the journal keeps them. */
	public entry(id: string): JournalEntry {
		return { Data: this.outcome, Seen: withId(this.profile.ids, id) };
	}

	/** Points its record at the journal, with the data from before the trade. Yields. */
	public prepare(pointer: StoredPointer, id: string): Result<ParticipantAnswer> {
		this.isSent = true;
		const part = this.profile.partOf(this.profile.live.stable);
		const answer = this.write({ body: preparingTrade(id, pointer, part), part });
		if (answer.success || answer.error.kind !== "rejected") this.prepared = part;
		return answer;
	}

	/** Ends the trade on its record. Yields. */
	public settle(pointer: StoredPointer, id: string, committed: boolean): Result<ParticipantAnswer> {
		const outcome = committed ? { data: this.outcome as unknown, ids: withId(this.profile.ids, id) } : undefined;
		const { migrationNames: migrations } = this.profile.context.gate;
		const part = committed ? { data: this.outcome, migrations } : this.prepared;
		const answer = this.write({ body: settlingTrade(pointer, outcome, this.prepared), part }, true);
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
		const message = `Baton: the record of "${key}" in store "${store}" takes no part in the trade (${decision.keep})`;
		const problem = new BatonError("unresolved_transaction", message, { store, key });
		if (decision.keep === "superseded") return err(problem);
		this.isDuplicate = decision.keep === "duplicate";
		return ok({ kind: "refused", error: problem });
	}
}
