import { Draft, editedTogether, EditPath, JoinedDraft, readEdit, watchingDrafts } from "../session/editing";
import { DeepReadonly } from "../data/deepReadonly";
import { warnOfEarlyReturn } from "../data/slips";
import { LocklessHandle } from "../lockless/locklessHandle";
import { LocklessProfile } from "../lockless/locklessProfile";
import { Message } from "../message/message";
import { Post } from "../message/carrier";
import { OpenMessage } from "../message/openMessage";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { BatonError } from "../errors";
import { UserLike } from "../platform/user";
import { Result } from "../result";
import { closeOpened, opened } from "../util/noYield";
import { Participant } from "./participant";
import { keptProblem } from "./txErrors";

/** Any profile that can take part in a transaction. */
export interface TransactionProfile {
	readonly key: string;
	readonly active: boolean;
	save(): Result<undefined>;
}

/** A profile of data `T` that can take part in a transaction. */
export type Transactable<T extends object> = Profile<T> | LocklessProfile<T>;

/** What the function of a transaction works with. Do not use it after that function has returned. */
export interface TransactionContext {
	/** The data of the profile, with what you have `set`. The table is frozen. */
	get<T extends object>(profile: Transactable<T>): DeepReadonly<T>;
	/** Changes the profile's data in place, as `profile.edit` does. If `change` returns false, the transaction is cancelled. */
	edit<T extends object>(profile: Transactable<T>, change: (data: Draft<T>) => defined | void, path?: EditPath): void;
	/** Sets new data for the profile. If you give the same table as before, the profile is unchanged. */
	set<T extends object>(profile: Transactable<T>, data: DeepReadonly<T> | T): void;
	/**
	 * Sends a message to a player who may be offline or on another server. The message arrives only if the transaction is
	 * committed. `to` is a user id or a key. If too many messages wait for that player, the transaction is aborted;
	 * but once edits are on top of its outcome, it commits, and the message waits with its sender.
	 */
	send<M>(message: Message<M>, to: number | string | UserLike, value: M): void;
}

/** One participant's data as the function has left them. */
export interface Staged {
	readonly participant: Participant;
	readonly data: object;
	/** Whether it counts as changed even so, since the id is to be stored with it. */
	readonly isStamped?: boolean;
}

/** A message that a transaction is to send. */
export interface StagedSend extends Post {
	/** Whose record keeps it, if the recipient's refuses it. */
	readonly sender: Participant;
}

/** Collects what the function of a transaction reads and sets. Its members throw where the game misuses them. */
export class Staging implements TransactionContext {
	/** The first data that were refused. */
	public refused?: BatonError;
	/** Whether the function of an `edit` has returned false. */
	public isCancelled = false;
	/** The messages that are to be sent. */
	public readonly sends = new Array<StagedSend>();
	private readonly staged = new Map<object, object>();
	private isOver = false;
	/** Whether the function of an `edit` has returned what no early return does, as `(data) => (data.level = 5)`. */
	private hasWholeEdit = false;

	public constructor(
		private readonly participants: ReadonlyArray<Participant>,
		private readonly process: Callback,
	) {}

	public get<T extends object>(profile: Transactable<T>): DeepReadonly<T> {
		const participant = this.find(profile, "get");
		return participant.context.gate.forGame(
			this.staged.get(participant.handle) ?? participant.data(),
		) as DeepReadonly<T>;
	}

	public edit<T extends object>(
		profile: Transactable<T>,
		change: (data: Draft<T>) => defined | void,
		path?: EditPath,
	): void {
		const { handle, key, context } = this.find(profile, "edit");
		const edit = readEdit("ctx.edit", change, path);
		// Nothing will be committed, and refused data may have a cycle.
		if (this.refused !== undefined || this.isCancelled) return;
		const staged = this.staged.get(handle);
		const call = ([draft]: Array<object>): unknown => {
			const returned = edit.change(draft);
			this.hasWholeEdit ||= returned === true || typeIs(returned, "number");
			return returned;
		};
		const openBefore = opened.size();
		const owner = OpenProfile.ownerOf(profile);
		let joined: JoinedDraft | undefined;
		const owners = [owner && watchingDrafts(owner, (draft) => (joined = draft))];
		const [fine, changed] = pcall(() =>
			editedTogether(edit, [this.get(profile)], owners, call, context.store.platform),
		);
		// The game may catch the error, and later calls must not join the discarded draft.
		closeOpened(openBefore);
		if (!fine) error(changed, 0);
		if (this.staged.get(handle) !== staged)
			error(`Baton: "${key}" was changed inside its own ctx.edit; write to the draft`, 2);
		joined?.linger();
		if (changed === false) this.isCancelled = true;
		else this.set(profile, changed[0] as T);
	}

	public set<T extends object>(profile: Transactable<T>, data: DeepReadonly<T> | T): void {
		const participant = this.find(profile, "set");
		if (data === undefined) error(`Baton: ctx.set of "${participant.key}" needs the next data`, 2);
		const admitted = participant.admit(data, this.process);
		if (!admitted.success) this.refused ??= admitted.error;
		this.staged.set(participant.handle, admitted.success ? admitted.value : (data as object));
	}

	public send<M>(message: Message<M>, to: number | string | UserLike, value: M): void {
		if (this.isOver) error("Baton: ctx.send was called after the transaction's function had returned", 2);
		if (!(message instanceof OpenMessage))
			error("Baton: ctx.send takes a message that driver.message has defined", 2);
		const { messenger, name } = message;
		if (messenger.context.markers !== this.participants[0].context.markers) {
			error(`Baton: ctx.send: the driver of "${name}" keeps the outcomes of transactions in another place`, 2);
		}
		const envelope = messenger.envelope(to, name, value);
		const sender = this.participants.find(({ isLockless }) => !isLockless) ?? this.participants[0];
		this.refused ??= keptProblem(sender);
		if (envelope.success) this.sends.push({ messenger, envelope: envelope.value, sender });
		else this.refused ??= envelope.error;
	}

	/** The function has ended. `returned` is false if it has thrown. */
	public finish(returned: unknown, hasChangedOthers: boolean): void {
		this.isOver = true;
		if (typeIs(returned, "boolean") || this.isCancelled || this.refused !== undefined || !this.sends.isEmpty())
			return;
		const { participants } = this;
		const changed = participants.filter((each) => (this.staged.get(each.handle) ?? each.data()) !== each.data());
		const deed = { returned, listed: participants.size(), changed: changed.size(), hasChangedOthers };
		warnOfEarlyReturn(participants[0].context.store.platform, this.process, deed, this.hasWholeEdit ? 0 : 1);
	}

	/**
	 * Every participant with its data as they are to be. With `isNamed` the transaction has an id, which the first record
	 * remembers even if no data are changed.
	 */
	public result(isNamed: boolean): ReadonlyArray<Staged> {
		return this.participants.map((participant, place) => ({
			participant,
			data: this.staged.get(participant.handle) ?? participant.data(),
			isStamped: isNamed && place === 0,
		}));
	}

	private find(profile: object, method: string): Participant {
		if (this.isOver) error(`Baton: ctx.${method} was called after the transaction's function had returned`, 3);
		const record: object = profile instanceof LocklessHandle ? profile.shared : profile;
		const found = this.participants.find(
			(participant) => participant.profile === record || participant.handle === record,
		);
		if (found === undefined) error(`Baton: ctx.${method} takes a profile of this transaction`, 3);
		return found;
	}
}
