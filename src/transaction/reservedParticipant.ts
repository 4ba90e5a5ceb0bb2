import { BatonError } from "../errors";
import { shapeOf } from "../record/shape";
import { packPending } from "../record/sharedPending";
import { StoredPending } from "../record/types";
import { Result } from "../result";
import { ReservedPhase } from "../session/state";
import { Cleanup } from "./cleanup";
import { Participant, AloneAnswer, Tx } from "./participant";
import { Reservable } from "./whileReserved";

/** The members that session-locked and lockless profiles both offer to a transaction. */
export interface TransactionSide extends Reservable {
	readonly key: string;
	readonly context: Participant["context"];
	secondsUntilRoom(copies: number, data?: object): number;
	awaitWrites(): void;
	hasEnded(): boolean;
}

/**
 * The common base of `SessionParticipant` and `LocklessParticipant`. It remembers which writes may have been applied,
 * so that an unknown result is never reported as an abort (invariant I5).
 */
export abstract class ReservedParticipant<P extends TransactionSide> {
	public readonly key: string;
	public readonly context: Participant["context"];
	/** True once a prepare was sent, and so may have been applied. */
	protected isPrepared = false;
	/** True if the write of `writeAlone` failed, and may still be applied. */
	protected isUnanswered = false;

	/** @param handle The object that the game holds for the profile. */
	public constructor(
		public readonly profile: P,
		public readonly handle: object,
	) {
		this.key = profile.key;
		this.context = profile.context;
	}

	public reserveError(): BatonError | undefined {
		return this.profile.reserveError();
	}

	public reserve(): boolean {
		return this.profile.reserve();
	}

	public setPhase(phase: ReservedPhase): void {
		this.profile.setPhase(phase);
	}

	public unreserve(): void {
		this.profile.unreserve();
	}

	public secondsUntilRoom(copies: number, data?: object): number {
		return this.profile.secondsUntilRoom(copies, data);
	}

	/** Yields until no write of the profile is in flight. */
	public awaitWrites(): void {
		this.profile.awaitWrites();
	}

	public hasEnded(): boolean {
		return this.profile.hasEnded();
	}

	public validate(data: unknown, by?: Callback): Result<object> {
		return this.context.gate.validate(this.key, data, this.data(), undefined, by);
	}

	public abstract data(): object;

	protected pendingOf(tx: Tx, outcome: object): StoredPending {
		const { gate, jobId } = this.context;
		return {
			Id: tx.id,
			Data: outcome,
			JobId: jobId,
			Expires: tx.ttlSeconds,
			...packPending({ migrations: gate.migrationNames, names: tx.names ?? [] }),
		};
	}

	/** Classifies a failed `writeAlone`. Set `isOver` if a response shows that the write can no longer be applied. */
	protected notWritten(problem: BatonError, isOver: boolean): AloneAnswer {
		const isRefused = isOver || (problem.retryable === false && !this.isUnanswered);
		this.isUnanswered = !isRefused;
		return { kind: isRefused ? "refused" : "unknown", problem };
	}

	/**
	 * Call this if the profile closed before a write removed the transaction's `Pending` from its record. Reads the
	 * record, and tells `cleanup` if `Pending` is gone. The lock `token`, if given, must be gone too, since a delayed
	 * prepare could still be applied under it. Yields.
	 */
	protected checkClean(tx: Tx, cleanup: Cleanup, token?: string): void {
		// Use the longest timeout, since nobody waits for this read and it may sit in Roblox's queue.
		const found = this.context.store.read(this.key, "nobody");
		if (!found.success) return;
		const shape = shapeOf(found.value?.value);
		const record = shape.kind === "record" ? shape.record : undefined;
		const isLocked = token !== undefined && record?.Lock?.Token === token;
		if (!isLocked && record?.Pending?.Id !== tx.id) cleanup.seenClean();
	}
}
