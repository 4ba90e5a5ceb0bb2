import { BatonError } from "../errors";
import { shapeOf } from "../record/shape";
import { packPending } from "../record/sharedPending";
import { StoredPending } from "../record/types";
import { Result } from "../result";
import { ReservedPhase } from "../session/state";
import { Cleanup } from "./cleanup";
import { Participant, AloneAnswer, Tx } from "./participant";
import { Reservable } from "./whileReserved";

/** What both kinds of open profiles have for a transaction. */
export interface TransactionSide extends Reservable {
	readonly key: string;
	readonly context: Participant["context"];
	secondsUntilRoom(copies: number, data?: object): number;
	awaitWrites(): void;
	hasEnded(): boolean;
}

/** What the two kinds of participants have in common. */
export abstract class ReservedParticipant<P extends TransactionSide> {
	public readonly key: string;
	public readonly context: Participant["context"];
	/** Whether a prepare was sent, which may have landed. */
	protected isPrepared = false;
	/** Whether a single write was sent and not answered. */
	protected isUnanswered = false;

	/** `handle`: what the game has of the profile. */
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

	/** Yields until no write of it is at the store. */
	public awaitWrites(): void {
		this.profile.awaitWrites();
	}

	public hasEnded(): boolean {
		return this.profile.hasEnded();
	}

	public admit(data: unknown, by?: Callback): Result<object> {
		return this.context.gate.admit(this.key, data, this.data(), undefined, by);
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

	/** What came of a write that is not known to have landed. `isOver`: an answer shows that it cannot land any more. */
	protected notWritten(problem: BatonError, isOver: boolean): AloneAnswer {
		const isRefused = isOver || (problem.retryable === false && !this.isUnanswered);
		this.isUnanswered = !isRefused;
		return { kind: isRefused ? "refused" : "unknown", problem };
	}

	/**
	 * The profile is closed before a write of it was seen to clear the record; somebody else may have done so. `token` is
	 * that of a lock that may be left, under which a prepare may land yet. Yields.
	 */
	protected look(tx: Tx, cleanup: Cleanup, token?: string): void {
		// Nobody waits for it, and it may stand in Roblox's queue.
		const found = this.context.store.read(this.key, "nobody");
		if (!found.success) return;
		const shape = shapeOf(found.value?.value);
		const record = shape.kind === "record" ? shape.record : undefined;
		const isLocked = token !== undefined && record?.Lock?.Token === token;
		if (!isLocked && record?.Pending?.Id !== tx.id) cleanup.seenClean();
	}
}
