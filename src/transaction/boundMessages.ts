import { BatonError, withPrefix } from "../errors";
import { Keeper, keepersOf } from "../message/keeper";
import { Binding } from "../message/messenger";
import { Platform } from "../platform/platform";
import { TxOutcome } from "../record/shape";
import { StoredMessage } from "../record/types";
import { err, ok } from "../result";
import { Commit } from "../session/commits/commit";
import { reasonOf } from "../util/causes";
import { invariant } from "../util/diagnostics/invariant";
import { logWarning } from "../util/diagnostics/warnings";
import { runAll } from "../util/threads/parallel";
import { Cleanup } from "./cleanup";
import { StagedSend } from "./context";
import { Participant } from "./participant";
import { firstProblem, TwoPhaseParticipant } from "./twoPhase";

/** A message of `ctx.send`, and the key of the record in which it may have been stored. */
interface Stored {
	readonly key: string;
	readonly message: StoredMessage;
	/** Set if the recipient's record rejected the message, so that `key` is the sender's record. */
	readonly keeper?: Keeper;
}

/** What {@link BoundMessages} needs from its transaction. */
interface Sending {
	readonly platform: Platform;
	/** The transaction's id, which is also the key of the marker that holds its outcome. */
	readonly id: string;
	readonly commit: Commit;
	readonly cleanup: Cleanup;
	/** Receives each send that fails, with its error. */
	readonly failures: Map<object, BatonError>;
}

/**
 * Runs the two phases of a commit for the messages of `ctx.send`. Phase one puts each message into its recipient's
 * inbox, where it has no effect until the transaction commits. That takes no lock, so the recipient is never blocked.
 *
 * Invariant (rule E11): if the recipient's record rejects a message and an abort would lose later edits, the message is
 * stored in the sender's record for later delivery. It is never stored in both.
 */
export class BoundMessages implements TwoPhaseParticipant {
	private readonly stored = new Map<StagedSend, Stored>();
	private readonly refused = new Map<StagedSend, BatonError>();

	public constructor(
		private readonly tx: Sending,
		private readonly sends: ReadonlyArray<StagedSend>,
	) {}

	public prepare = (): BatonError | undefined => {
		const { platform, commit } = this.tx;
		const problem = firstProblem(
			platform,
			commit,
			this.sends.map((send) => () => this.bind(send)),
		);
		if (problem !== undefined) return problem;
		const senders = this.sends.filter((send) => this.refused.has(send)).map(({ sender }) => sender);
		const distinct = senders.filter((sender, index) => senders.indexOf(sender) === index);
		return firstProblem(
			platform,
			commit,
			distinct.map((sender) => () => this.keep(sender)),
		);
	};

	public settle = (outcome: TxOutcome): void => {
		runAll(
			this.tx.platform,
			this.sends.map((send) => () => this.settleOne(send, outcome === "committed")),
		);
	};

	/**
	 * Call this if the transaction's outcome is unknown. Stops tracking its messages, so that whichever server finds
	 * one in an inbox looks up the outcome itself. Does not yield.
	 */
	public leave(): void {
		for (const send of this.sends) {
			const stored = this.stored.get(send);
			if (stored !== undefined) (stored.keeper ?? send).messenger.leave(stored.key, stored.message);
		}
	}

	private bind(send: StagedSend): BatonError | undefined {
		const { id, commit, failures } = this.tx;
		const { messenger, envelope } = send;
		let binding: Binding = {};
		// While an abort would lose later edits, retry a write that may have been applied. The sender may keep the
		// message only once it is known not to be in the recipient's inbox, or it could be delivered twice.
		commit.insist(() => {
			binding = messenger.bind(envelope, id, binding.message, () => commit.mustCommit());
			return binding.problem !== undefined && binding.message !== undefined ? err(binding.problem) : ok(true);
		});
		const { problem, message } = binding;
		if (message !== undefined) this.stored.set(send, { key: envelope.key, message });
		if (problem === undefined) return undefined;
		const isKept = message === undefined && commit.mustCommit();
		(isKept ? this.refused : failures).set(send, problem);
		return isKept ? undefined : problem;
	}

	private keep(sender: Participant): BatonError | undefined {
		const { platform, id, commit, failures } = this.tx;
		const { key } = sender;
		const keeper = keepersOf(platform).get(sender.context.store.place)!;
		const sends = this.sends.filter((send) => send.sender === sender && this.refused.has(send));
		invariant(
			!sends.some((send) => this.stored.has(send)),
			"a message is never stored with both its recipient and its sender (rule E11)",
		);
		const messages = sends.map(({ messenger, envelope }) => keeper.wrap(messenger.place, envelope, id));
		sends.forEach((send, index) => this.stored.set(send, { key, message: messages[index], keeper }));
		const kept = commit.insist(() => keeper.keep(key, messages));
		if (kept.success) return undefined;
		for (const send of sends) failures.set(send, kept.error);
		return kept.error;
	}

	private settleOne(send: StagedSend, isCommitted: boolean): void {
		const { platform, cleanup } = this.tx;
		const stored = this.stored.get(send);
		if (stored === undefined) return cleanup.seenClean();
		const { key, message, keeper } = stored;
		if (keeper !== undefined && isCommitted) {
			const what =
				`the message "${send.envelope.name}" to "${send.envelope.key}" cannot ` +
				`be delivered yet, so it waits with its sender "${key}"`;
			logWarning(
				platform,
				"message_held",
				withPrefix(
					`${what}. Baton forwards it automatically, so do not send it ` +
						`again. Cause: ${reasonOf(this.refused.get(send)!)}`,
				),
				{ store: this.refused.get(send)!.store, key: send.envelope.key },
			);
			keeper.meet(key, message);
		}
		// If removing the message fails, the transaction's marker must be kept, so that the server that finds the
		// message can read the outcome.
		if ((keeper ?? send).messenger.settle(key, message, isCommitted)) cleanup.seenClean();
	}
}
