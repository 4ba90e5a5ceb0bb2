import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { ok } from "../result";
import { backlogOf } from "../session/backlog";
import { Extras } from "../session/extras";
import { ReservedPhase } from "../session/state";
import { StagedSend, Staging } from "./context";
import { Coordinator, isChanged, Share } from "./coordinator";
import { LocklessParticipant } from "./locklessParticipant";
import { Tx } from "./participant";
import { roomProblem } from "./recordSize";
import { failWith, Reply, TxRequest } from "./request";
import { aborted, behindStuck, busy, undecided } from "./txErrors";
import { giveAllBack } from "./txLocks";
import { mayBeStored, whileDeciding } from "./whileReserved";

/** What each member of a commit is told. One without an entry may run again; with `solo`, in a commit of its own. */
export type Replies = ReadonlyMap<TxRequest, Reply | "solo">;

/** A member whose function has agreed to commit. */
interface Writer {
	readonly request: TxRequest;
	readonly sends: ReadonlyArray<StagedSend>;
}

const COMMITTED: Reply = () => ok("committed");
const CANCELLED: Reply = () => ok("cancelled");

function setPhase({ sessions }: TxRequest, phase: ReservedPhase): void {
	for (const session of sessions) session.setPhase(phase);
}

/**
 * Group commit: runs the functions of one or more transactions under the same locks, each on the data that the one
 * before has left, and stores the result as one transaction. Nobody gets an answer that rests on uncommitted data.
 */
export class SharedCommit {
	/** What each record is to get, in the order of first use. */
	private readonly shares = new Array<Share>();
	private readonly writers = new Array<Writer>();
	private readonly replies = new Map<TxRequest, Reply | "solo">();
	/** Replies that hold only if the commit succeeds, since their functions have seen its data. */
	private readonly provisional = new Map<TxRequest, Reply>();

	/** @param keys The lockless participants, locked. */
	public constructor(
		private readonly platform: Platform,
		private readonly tx: Tx,
		private readonly keys: ReadonlyArray<LocklessParticipant<object>>,
		private readonly extras: Extras,
	) {}

	/** Ends the locks in every case. Yields. */
	public run(members: ReadonlyArray<TxRequest>): Replies {
		for (const member of members) {
			this.admit(member);
			// A later member's function must not edit a profile whose outcome is staged.
			setPhase(member, this.writers.some(({ request }) => request === member) ? "deciding" : "shared");
		}
		for (const { request } of this.writers) setPhase(request, "frozen");
		if (this.writers.isEmpty()) giveAllBack(this.platform, this.tx, this.keys);
		else this.commit();
		return this.replies;
	}

	private admit(member: TxRequest): void {
		const { once } = member.settings;
		const closed = member.closedError();
		if (closed !== undefined) {
			this.replies.set(member, failWith(closed));
		} else if (once !== undefined && member.participants.some((each) => each.ids().includes(once))) {
			this.replies.set(member, COMMITTED);
		} else if (this.keys.isEmpty() && backlogOf(this.platform).isStuck()) {
			// With a lockless key, its lock has just shown that the store answers.
			this.replies.set(member, failWith(behindStuck(member.participants[0])));
		} else {
			const reply = this.stage(member);
			this.extras.undoLast();
			if (this.writers.isEmpty()) this.replies.set(member, reply);
			else this.provisional.set(member, reply);
		}
	}

	/** Runs a member's function. What it sets counts only once it has returned. Does not yield. */
	private stage(member: TxRequest): Reply {
		const { participants, settings, process } = member;
		const { once } = settings;
		for (const view of member.lockless) {
			const share = this.shares.find(({ participant }) => participant.profile === view.profile);
			if (once !== undefined && share?.names?.includes(once) === true) return COMMITTED;
			view.staged = share?.data;
		}
		member.hasRun = true;
		const staging = new Staging(participants, process);
		const [fine, decided] = pcall(() =>
			whileDeciding(this.extras, participants, { what: "the function of a transaction", by: process }, () =>
				process(staging),
			),
		);
		staging.finish(fine && decided, this.extras.hasChangedOthers);
		if (!fine) return () => error(decided, 0);
		if (decided === false || staging.isCancelled) return CANCELLED;
		// It has waited for the room of one write only, or saves have gone on while the locks were taken.
		const needsRoom = !staging.sends.isEmpty() || !this.keys.isEmpty();
		if (needsRoom) staging.refused ??= roomProblem(member.sessions.map(({ profile }) => profile));
		staging.refused ??= this.extras.collect();
		const shares = staging.result(once !== undefined);
		// Nobody has waited for a guest's quota, and its lack must not fail the other members.
		if (this.extras.hasChangedOthers)
			staging.refused ??= new Coordinator(
				this.platform,
				this.tx,
				shares,
				this.extras,
				staging.sends,
			).roomProblem();
		if (staging.refused !== undefined) return failWith(aborted(participants, staging.refused));
		const taken = this.extras.join();
		if (taken !== undefined) return failWith(busy(taken));
		for (const staged of shares) {
			this.merge(staged, once !== undefined && isChanged(staged) ? [once] : []);
		}
		this.writers.push({ request: member, sends: staging.sends });
		return COMMITTED;
	}

	private merge({ participant: own, data }: Share, added: ReadonlyArray<string>): void {
		const participant = this.keys.find(({ profile }) => profile === own.profile) ?? own;
		const index = this.shares.findIndex((share) => share.participant === participant);
		const names = index === -1 ? added : [...this.shares[index].names!, ...added];
		const share: Share = { participant, data, names, isStamped: !names.isEmpty() };
		if (index === -1) this.shares.push(share);
		else this.shares[index] = share;
	}

	private commit(): void {
		const { platform, tx, writers, replies } = this;
		const sends = new Array<StagedSend>();
		for (const writer of writers) for (const send of writer.sends) sends.push(send);
		const coordinator = new Coordinator(platform, tx, this.shares, this.extras, sends);
		if (writers.size() > 1 && coordinator.sizeProblem() !== undefined) {
			this.extras.undoAll();
			// Some of them may fit by themselves.
			for (const { request } of writers) replies.set(request, "solo");
			return giveAllBack(platform, tx, this.keys);
		}
		const result = coordinator.run();
		this.extras.end(mayBeStored(result));
		if (!result.success) return this.fail(result.error, coordinator.failures);
		for (const [member, reply] of this.provisional) replies.set(member, reply);
	}

	/** If the commit was aborted because of some members' own profiles or messages, only those members fail. */
	private fail({ type: kind, cause }: BatonError, failures: ReadonlyMap<object, BatonError>): void {
		const causeOf = ({ request, sends }: Writer): BatonError | undefined =>
			[...request.sessions, ...sends].mapFiltered((part) => failures.get(part))[0];
		const hasCulprit = this.writers.some((writer) => causeOf(writer) !== undefined);
		// A member's step that was being retried gives up once a lockless key has failed, and is not the cause.
		const isOwnFirst = this.writers.some((writer) => causeOf(writer) === cause);
		for (const writer of this.writers) {
			const { request } = writer;
			const own = causeOf(writer);
			if (kind === "undecided") {
				this.replies.set(request, failWith(undecided(request.participants, cause!)));
			} else if (own !== undefined || !hasCulprit) {
				this.replies.set(request, failWith(aborted(request.participants, isOwnFirst ? own : cause)));
			}
		}
	}
}
