import { HolderProof } from "../handoff/holderWatch";
import { StoredLock, StoredRecord } from "../record/types";
import { ClearingContext } from "../recovery/context";
import { ForeignContext, ForeignWait } from "../sharing/foreignWait";
import { isShared } from "../sharing/translate";
import { tailFor } from "../tails/generation";
import { HANDOFF, PROOF } from "../util/timing";

/**
 * One load's wait for a server on Baton whose heartbeats tell nothing: between Studio and live servers, or while MemoryStore
 * fails. The drop-in must not keep a player out for longer than the original, so it goes by the original's rule then.
 */
export class FallbackWait {
	private met?: { readonly token: string; readonly at: number };
	private proof?: HolderProof;
	/** When a request was last left in MemoryStore, and a heartbeat was last seen. */
	private boxedAt = -math.huge;
	private aliveAt = -math.huge;

	public constructor(
		private readonly context: Pick<ClearingContext<object>, "handoff" | "observer">,
		private readonly foreign: ForeignContext,
		private readonly asking: ForeignWait,
		private readonly key: string,
	) {}

	/** What lets the next try take the lock that the last one has met; undefined if nothing does. */
	public prove(): HolderProof | undefined {
		return this.proof;
	}

	/** A try has ended, and has met this record, if any. Yields. Returns the least pause before the next, in seconds. */
	public meet(record: StoredRecord | undefined): number {
		const lock = record?.Lock;
		this.proof = undefined;
		if (lock === undefined || lock.Foreign === true || lock.Tx === true || !isShared(record)) return 0;
		const { asking } = this;
		const { handoff, observer } = this.context;
		const now = this.foreign.store.platform.clock();
		if (this.met?.token !== lock.Token) this.met = { token: lock.Token, at: now };
		const { at } = this.met;
		if (handoff !== undefined && lock.Presence !== undefined) {
			if (now - at < PROOF.whole) {
				asking.claim(record!);
				return 0;
			}
			if (observer!.isAlive(lock.JobId) === true) {
				this.aliveAt = now;
				// It lives, so it keeps its lock, but no message seems to reach it. An older release reads only the record.
				if (now - this.boxedAt >= HANDOFF.box / 3) {
					this.boxedAt = now;
					handoff.requestBox.leave(lock.JobId, { D: this.foreign.store.place, K: this.key, L: lock.Token });
				}
				asking.ask(record!, at, () => {});
				return 0;
			}
		}
		// One read that fails must not cost a living server its lock.
		const isSilent = now - this.aliveAt >= PROOF.whole;
		return asking.ask(record!, at, () => (this.proof = isSilent ? this.overdue(lock) : undefined));
	}

	/** Only reads: the holder may well be alive, and its other players need its entry and its spill. Yields. */
	private overdue({ JobId, Token, Turn, Seq, Time, Presence }: StoredLock): HolderProof {
		const proof = { jobId: JobId, token: Token, turn: Turn, seq: Seq, time: Time, isOverdue: true };
		if (Presence === undefined) return { proof, gap: "it keeps no tails" };
		const found = this.context.observer!.peers.read(JobId);
		if (!found.success) return { proof, gap: found.error.message };
		const { entry, gap } = found.value;
		return {
			proof,
			tail: tailFor(found.value, { driver: this.foreign.store.place, key: this.key }, Token),
			gap: gap ?? (entry === undefined ? "its entry in MemoryStore cannot be read" : undefined),
		};
	}
}
