import { DeepReadonly } from "../data/deepReadonly";
import { Sources } from "../data/fold";
import { BatonError } from "../errors";
import { Attachments } from "../record/payload";
import { Err, err, ok, Result } from "../result";
import { decidingOf, Decision, stayOutside } from "../util/deciding";
import { noYield, valueOf } from "../util/noYield";
import { sameData } from "../util/sameData";
import { Signal } from "../util/signal";
import { logWarning } from "../util/warnings";
import { CommitSide } from "./commitSide";
import { SessionContext } from "./context";
import { DataField, dataFieldOf, dataRedirectOf } from "./dataField";
import { Draft, DraftOwner, EditPath, readEdit, updateFor } from "./editing";
import { extrasOf } from "./extras";
import { FieldChange } from "./fields";
import { LiveData } from "./liveData";
import { DraftHost, OpenDraft } from "./openDraft";
import { Profile } from "./profile";
import { badHandler, ProfileName } from "./profileErrors";
import { SessionState } from "./state";

/** What to do in place of a method of a profile that a commit's function is given. */
export const PARTICIPANT_CURE = "Change the data that the function gets instead: they are saved with the commit";

/** What the game's profile asks of its session. */
export interface ProfileHost<T extends object> extends Pick<Profile<T>, "save" | "release" | "reacquire"> {
	readonly context: SessionContext<T>;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly live: Pick<LiveData<DeepReadonly<T>>, "latest" | "change">;
	readonly commits: CommitSide<T>;
	/** Why an edit is refused; undefined while none is. Does not yield. */
	editError(): BatonError | undefined;
}

/** The object that the game holds of a session. It checks the game's calls, and runs the game's functions. */
export class OpenProfile<T extends object> implements Profile<T>, DraftOwner {
	public readonly key: string;
	// Fields, since the game reads them. The session keeps them current.
	public readonly data!: DeepReadonly<T>;
	/** Where the session writes `data`. */
	public readonly shown: DataField<DeepReadonly<T>>;
	public active = true;
	public player?: Player;
	public readonly onChanged: Signal<[data: DeepReadonly<T>, previous: DeepReadonly<T>]>;
	public readonly onSaved: Signal<[]>;
	public readonly onReleased: Signal<[]>;
	public readonly onLockLost: Signal<[BatonError]>;
	public readonly onReleaseRequested: Signal<[requester: string]>;
	/** While the function given to `update` runs. */
	public isUpdating = false;
	/** The draft that a running function has of its data. Never undefined, which would be slow to read. */
	private draft: OpenDraft | false = false;
	private readonly drafting: DraftHost & { readonly owner: DraftOwner };
	/** The data that `onChanged` has told last. */
	private told: DeepReadonly<T>;
	private readonly deciding: { readonly now?: Decision };
	private watchers: ReadonlyArray<() => void> = [];
	private releasingHandlers: ReadonlyArray<(profile: Profile<T>) => void> = [];

	/** The session behind a profile, open or not; undefined for any other value. Does not yield. */
	public static hostOf(value: unknown): ProfileHost<object> | undefined {
		return value instanceof OpenProfile ? (value as OpenProfile<object>).session : undefined;
	}

	/** The session behind a profile, as commits may use it; undefined for any other value. Does not yield. */
	public static commitsOf<D extends object>(value: unknown): CommitSide<D> | undefined {
		return value instanceof OpenProfile ? (value as OpenProfile<D>).session.commits : undefined;
	}

	/** A locked profile as the owner of drafts; false for any other value. Does not yield. */
	public static ownerOf(value: unknown): DraftOwner | false {
		return value instanceof OpenProfile && (value as OpenProfile<object>);
	}

	/** Whether a value is a profile that a running function decides about, so that no commit can have it. Does not yield. */
	public static isInFunction(value: unknown): boolean {
		return value instanceof OpenProfile && (value.isUpdating || value.isDeciding());
	}

	/**
	 * As `onChanged`, but without a thread for each call, so `watcher` must neither yield nor throw. Returns a function
	 * that removes it. Does not yield.
	 */
	public static watch<D extends object>(profile: Profile<D>, watcher: () => void): () => void {
		const own = profile as OpenProfile<D>;
		own.watchers = [...own.watchers, watcher];
		return () => (own.watchers = own.watchers.filter((other) => other !== watcher));
	}

	/**
	 * As `update`, for the public call `what`. `attach` runs after `change`, and may return other attachments. `by` is
	 * the game's function, for warnings. Does not yield.
	 */
	public static updateWith<D extends object>(
		profile: Profile<D>,
		what: string,
		change: (data: DeepReadonly<D>) => DeepReadonly<D>,
		attach: () => Attachments | undefined,
		by: Callback,
	): Result<DeepReadonly<D>> {
		return (profile as OpenProfile<D>).apply(what, change, by, attach);
	}

	public constructor(
		private readonly session: ProfileHost<T>,
		public userIds: ReadonlyArray<number> | undefined,
	) {
		const { gate, store } = session.context;
		const { task: taskLibrary } = store.platform;
		this.key = session.name.key;
		this.shown = dataFieldOf(this, session.name, gate.forGame(session.live.latest), store.platform);
		const [metatable, redirect] = dataRedirectOf(this, this.shown, () =>
			(this.draft as OpenDraft).read(this.shown.data),
		);
		this.drafting = {
			name: session.name,
			gate,
			platform: store.platform,
			owner: this,
			setDraft: (draft) => {
				this.draft = draft;
				metatable.__index = draft !== false ? redirect : this.shown;
			},
		};
		this.told = this.data;
		this.deciding = decidingOf(store.platform);
		this.onChanged = new Signal(taskLibrary);
		this.onSaved = new Signal(taskLibrary);
		this.onReleased = new Signal(taskLibrary);
		this.onLockLost = new Signal(taskLibrary);
		this.onReleaseRequested = new Signal(taskLibrary);
	}

	public edit(change: (data: Draft<T>) => void, path?: EditPath): Result<DeepReadonly<T>> {
		const edit = readEdit("profile.edit", change, path);
		if (this.draft !== false && this.draft.takesCalls) return this.draft.edit(edit) as Result<DeepReadonly<T>>;
		return this.apply("profile.edit", updateFor(edit, this.drafting), change);
	}

	public increment(field: string, amount: number): Result<DeepReadonly<T>> {
		// Games call it many times a second for each player, so the usual case takes a short way.
		const isUsual =
			typeIs(this, "table") && typeIs(field, "string") && typeIs(amount, "number") && !this.isUpdating;
		const isFree = isUsual && !this.draft && this.deciding.now === undefined && this.session.state.kind === "open";
		if (isFree && this.session.editError() === undefined) {
			const { live, context } = this.session;
			const made = context.gate.withSum(live.latest, field, amount);
			if (made !== undefined) {
				live.change(made);
				return ok(made);
			}
		}
		return this.applyToField(new FieldChange(this, "profile.increment", field, amount));
	}

	public set(field: string, value: unknown): Result<DeepReadonly<T>> {
		return this.applyToField(new FieldChange(this, "profile.set", field, value));
	}

	public update(change: (data: DeepReadonly<T>) => DeepReadonly<T> | T): Result<DeepReadonly<T>> {
		if (!typeIs(change, "function"))
			error("Baton: profile.update needs a function that gets the data and returns the new data", 2);
		return this.apply("profile.update", change, change);
	}

	public save(): Result<undefined> {
		const { session } = this;
		this.refuseWhileDeciding("profile.save");
		if (this.staged() !== undefined || session.commits.hasUnsaved())
			stayOutside(session.context.store.platform, "profile.save", "Save afterwards");
		return this.session.save();
	}

	public release(): Result<undefined> {
		// A handler of the release calls it. Waiting would keep the rest of that handler out of the last save.
		if (this.session.state.kind === "parting") return ok(undefined);
		if (!this.session.commits.hasEnded()) stayOutside(this.session.context.store.platform, "profile.release");
		return this.session.release();
	}

	public reacquire(): Result<undefined> {
		if (!this.active) stayOutside(this.session.context.store.platform, "profile.reacquire");
		return this.session.reacquire();
	}

	public onChangeOf<V>(pick: (data: DeepReadonly<T>) => V, handler: (now: V, before: V) => void): () => void {
		if (!typeIs(pick, "function") || !typeIs(handler, "function"))
			error("Baton: profile.onChangeOf takes two functions: which part of the data, and what to do", 2);
		const connection = this.onChanged.connect((data, previous) => {
			const [now, before] = [pick(data), pick(previous)];
			if (!sameData(now, before)) handler(now, before);
		});
		return () => connection.disconnect();
	}

	public onReleasing(handler: (profile: Profile<T>) => void): () => void {
		this.releasingHandlers = [...this.releasingHandlers, handler];
		return () => {
			this.releasingHandlers = this.releasingHandlers.filter((other) => other !== handler);
		};
	}

	/** Why the public call `what` can change nothing now, reported. Throws at its caller if it is nested in another. */
	private refusal(what: string): Err | undefined {
		if (this.isUpdating) error(`Baton: ${what} was called inside the function given to profile.update or edit`, 4);
		if (this.staged() === undefined) this.refuseWhileDeciding(what, 5);
		// The result of the message's function would overwrite the change.
		if (this.draft !== false) error(`Baton: ${what} was called inside the function of a message`, 4);
		const closed = this.session.editError();
		return closed && err(this.session.context.gate.refusals.report(closed));
	}

	private applyToField(change: FieldChange): Result<DeepReadonly<T>> {
		if (this.draft !== false && this.draft.takesCalls)
			return this.draft.changeField(change) as Result<DeepReadonly<T>>;
		const { gate } = this.session.context;
		const refusal = this.refusal(change.what) ?? change.refusal(gate, this.key, this.data);
		if (refusal !== undefined) return refusal;
		const before = this.staged() ?? this.session.live.latest;
		const changed = change.appliedTo(gate.forGame(before));
		return this.take(changed === before ? ok(before) : gate.admit(this.key, changed, before), before);
	}

	private apply(
		what: string,
		change: (data: DeepReadonly<T>) => DeepReadonly<T> | T,
		by: Callback,
		attach?: () => Attachments | undefined,
	): Result<DeepReadonly<T>> {
		const { gate } = this.session.context;
		const refusal = this.refusal(what);
		if (refusal !== undefined) return refusal;
		this.isUpdating = true;
		const before = this.staged() ?? this.session.live.latest;
		// The data are checked in this thread, too: it is used again and again, so its stack is large enough already.
		const ran = noYield(
			(): Result<DeepReadonly<T>> => {
				const changed = change(gate.forGame(before));
				this.isUpdating = false;
				// What the function started may have released it meanwhile.
				const closedMeanwhile = this.session.editError();
				if (closedMeanwhile !== undefined) return err(closedMeanwhile);
				const attached = attach?.();
				return changed === before && attached === undefined
					? ok(before)
					: gate.admit(this.key, changed, before, attached, by);
			},
			this.session.context.store.platform.task.cancel,
			true,
		);
		this.isUpdating = false;
		return this.take(ran.ok ? ran.value : valueOf<never>(ran, `the function given to ${what}`, 4), before);
	}

	/** Makes admitted data the profile's. */
	private take(admitted: Result<DeepReadonly<T>>, before: DeepReadonly<T>): Result<DeepReadonly<T>> {
		const { gate } = this.session.context;
		if (!admitted.success) return err(gate.refusals.report(admitted.error));
		if (admitted.value === before) return ok(this.data);
		gate.noteUpdate(admitted.value, before);
		this.change(admitted.value, before);
		const shown = gate.forGame(admitted.value);
		return shown === admitted.value ? admitted : ok(shown);
	}

	/** Inside the function of a commit, the change goes with that commit. */
	private change(data: DeepReadonly<T>, before: DeepReadonly<T>): void {
		const { live, context } = this.session;
		const extras = this.deciding.now && extrasOf(context.store.platform);
		if (extras === undefined) return live.change(data);
		const side = this.side();
		if (extras.admits(side))
			return extras.stage(
				side,
				data,
				(shown) => (this.shown.data = context.gate.forGame(shown as DeepReadonly<T>)),
			);
		// No marker can decide for both.
		extras.onUndo(() => this.session.editError() ?? live.change(before));
		live.change(data);
	}

	/** What the running function of a commit, or an earlier one, has made of a profile that is not in its list. */
	private staged(): DeepReadonly<T> | undefined {
		const extras = this.deciding.now && extrasOf(this.session.context.store.platform);
		return extras?.guestOf(this.side())?.data as DeepReadonly<T> | undefined;
	}

	private side(): CommitSide<object> {
		return this.session.commits as unknown as CommitSide<object>;
	}

	private isDeciding(): boolean {
		const { state } = this.session;
		return state.kind === "reserved" && state.phase === "deciding";
	}

	private refuseWhileDeciding(what: string, level = 3): void {
		if (!this.isDeciding()) return;
		error(`Baton: ${what} was called inside the function of a trade or transaction. ${PARTICIPANT_CURE}`, level);
	}

	// What the session has it do. None of these yields.

	public openDraft(tables: object, base: object, sources: Sources): OpenDraft {
		return OpenDraft.open(this.drafting, this.draft, tables, base, sources);
	}

	/** Fires `onChanged` if the data have changed since it last fired. */
	public announce(): void {
		// Not `this.data`, which shows an open draft.
		const { data } = this.shown;
		const { told } = this;
		this.told = data;
		if (data === told) return;
		// The game's handlers may read the leaderstats.
		for (const watcher of this.watchers) watcher();
		if (this.onChanged.isHeard()) this.onChanged.fire(data, told);
	}

	public runReleasingHandlers(): void {
		const { platform } = this.session.context.store;
		for (const handler of this.releasingHandlers) {
			const ran = noYield(() => handler(this), platform.task.cancel);
			if (ran.ok) continue;
			const what = ran.yielded ? "yielded, which it may not, and was ended there" : `threw: ${ran.message}`;
			logWarning(
				platform,
				"callback_failed",
				badHandler(this.session.name, `${what}\n${ran.traceback}`),
				this.session.name,
			);
		}
	}
}
