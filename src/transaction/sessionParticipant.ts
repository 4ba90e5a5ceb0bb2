import { DeepReadonly } from "../data/deepReadonly";
import { BatonError } from "../errors";
import { TxOutcome } from "../record/shape";
import { hasId, withAllIds } from "../record/transactionIds";
import { preparing, savingOnce, WriteDecision } from "../record/write";
import { Commit, CommitView } from "../session/commits/commit";
import { Cooldown } from "../session/commits/cooldown";
import { SessionCommits } from "../session/sessionCommits";
import { Cleanup } from "./cleanup";
import { AloneAnswer, Participant, Tx } from "./participant";
import { ReservedParticipant } from "./reservedParticipant";

/** A session-locked profile's part in one transaction. All its writes go through the session's `SessionCommits`. */
export class SessionParticipant<T extends object>
	extends ReservedParticipant<SessionCommits<T>>
	implements Participant
{
	public readonly isLockless = false;
	public readonly view: CommitView = this.profile.live;
	public readonly cooldown: Cooldown = this.profile.cooldown;

	public data(): object {
		return this.profile.live.latest;
	}

	public ids(): ReadonlyArray<string> {
		return this.profile.ids;
	}

	public keptCount(): number {
		return this.profile.keptCount();
	}

	public hasUnsaved(): boolean {
		return this.profile.hasUnsaved();
	}

	public awaitTurn(): void {
		this.profile.awaitTurn();
	}

	public finish(commit: Commit): void {
		this.profile.finish(commit);
	}

	public prepare(tx: Tx, outcome: object): BatonError | undefined {
		this.isPrepared = true;
		const part = this.profile.partOf(this.profile.live.stable);
		const body = preparing(this.pendingOf(tx, outcome), part);
		const answer = this.profile.step({ body, part }, tx.retry);
		return answer.success ? this.refusal(answer.value) : answer.error;
	}

	public confirm(tx: Tx): BatonError | undefined {
		return this.profile.confirmLock(tx.retry);
	}

	public writeAlone(tx: Tx, outcome: object): AloneAnswer {
		const { profile } = this;
		const data = outcome as DeepReadonly<T>;
		const part = profile.partOf(data);
		const body = savingOnce(tx.id, part, tx.names?.[0]);
		const answer = profile.step({ body, part, isOutcome: true }, tx.retry);
		if (!answer.success) return this.notWritten(answer.error, answer.error.type === "profile_closed");
		const decision = answer.value;
		const isStamped =
			decision.write === undefined &&
			decision.keep === "lost" &&
			decision.record !== undefined &&
			hasId(decision.record, tx.id);
		// If the record has this transaction's id, an earlier try was applied before the session lost its lock.
		if (isStamped) this.take(tx, data);
		const problem = this.refusal(decision);
		if (problem !== undefined && !isStamped) return { kind: "refused", problem };
		if (!isStamped) this.take(tx, data);
		return { kind: "committed" };
	}

	public giveBack(): void {
		// A session-locked profile takes no transaction lock, so there is nothing to release.
	}

	public settle(tx: Tx, result: TxOutcome, outcome: object, cleanup: Cleanup): void {
		if (!this.isPrepared) return cleanup.seenClean();
		const { profile } = this;
		const { task: taskLibrary } = this.context.store.platform;
		profile.noteDecided(
			{ id: tx.id, outcome: result },
			() => taskLibrary.spawn(() => cleanup.seenClean()),
			// Pass no lock token to `checkClean`: a session ends only once its lock is gone, so no delayed prepare can
			// be applied.
			() => taskLibrary.spawn(() => this.checkClean(tx, cleanup)),
		);
		if (result === "committed") {
			profile.ids = withAllIds(profile.ids, tx.names ?? []);
			// Do not change a session that has ended. Its player gets the committed data with the next load.
			if (!profile.hasEnded()) profile.take(outcome as DeepReadonly<T>, profile.ids);
		}
		profile.resume(true);
	}

	public suspend(why: BatonError): void {
		// The write of the outcome may still be applied, so a shutdown must not remove this server's heartbeat. Other
		// servers would otherwise recover too early.
		this.profile.context.trades.noteUnanswered();
		this.profile.suspend(why);
	}

	public resume(): void {
		this.profile.resume(false);
	}

	private take({ id, names = [] }: Tx, data: DeepReadonly<T>): void {
		this.profile.take(data, withAllIds(this.profile.ids, [id, ...names]));
	}

	private refusal(decision: WriteDecision): BatonError | undefined {
		if (decision.write !== undefined || decision.keep === "mine") return undefined;
		if (decision.keep === "lost") return this.profile.lose(decision);
		const { key } = this;
		const { name: store } = this.context.store;
		const message = `Baton: the record of "${key}" in store "${store}" could not join the transaction (${decision.keep})`;
		return new BatonError("unresolved_transaction", message, { store, key });
	}
}
