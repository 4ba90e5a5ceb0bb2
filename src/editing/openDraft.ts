import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { Checkpoint } from "../util/checkpoint";
import { gameLine } from "../util/gameLine";
import { isUndoable, noYield, valueOf } from "../util/noYield";
import { sameData } from "../util/sameData";
import { callGame, checkEditResult } from "./answers";
import { applyToDraft, pairTables } from "./applyToDraft";
import { BlindUpdates, isBlind } from "./blindUpdates";
import { writableCopy } from "./copies";
import { DataField } from "./dataField";
import { Closable, openDrafts, Savepoint } from "./draftStack";
import { EditGate, ProfileName } from "./editedProfile";
import { Edit, StagedData } from "./editing";
import { editTimeOf } from "./editTime";
import { FieldChange } from "./fields";
import { fold, Sources, tryFold } from "./fold";
import { currentRun, findRun, FunctionRun, hasSucceeded, runFunction, running } from "./functionRun";
import { DraftRun, noteStored, checkReverted, unwatchReplaced, watchReplaced } from "./lostWrites";
import { deliverPending } from "./pendingEvents";
import { resultOf } from "./promises";
import { copyInserted, thawAll, thawAlong } from "./thaw";

type Table = Map<defined, unknown>;

/** What an {@link OpenDraft} needs from its profile. */
export interface DraftHost {
	readonly name: ProfileName;
	readonly gate: EditGate;
	/** The value of `profile.data` without any draft. */
	readonly shown: DataField<object>;
	readonly blindUpdates: BlindUpdates;
	readonly platform: Platform;
	/** Sends nested calls and reads of `profile.data` to this draft, or to none with `false`. */
	readonly setDraft: (draft: OpenDraft | false) => void;
}

/**
 * The writable copy of a profile's data that a running function of the game, the *outer function*, is changing. Calls
 * of the profile's `edit`, `update`, `increment` and `set` from inside that function are *nested calls*. They change
 * the draft in place, so that everything is stored or discarded together. A nested call that fails changes nothing.
 * No method yields.
 */
export class OpenDraft implements Closable {
	/** True while writes and nested calls change this draft. False once the outer function has returned. */
	public takesWrites!: boolean;
	/** Called for each nested call that changes the draft. */
	public onJoin?: () => void;
	private readonly host!: DraftHost;
	/** The run of the outer function. */
	private readonly run!: DraftRun;
	/** The draft of the same profile that was open before this one, if any. */
	private readonly outer!: OpenDraft | false;
	/**
	 * The writable copy of the data that the game's function changes. `base` is the frozen data that it was copied
	 * from, and `sources` has the original of each copied table.
	 */
	public readonly tables!: object;
	private readonly base!: object;
	private readonly sources!: Sources;
	/** A frozen copy of the draft, made after the last nested call. False before the first one. */
	private snapshot!: object | false;
	/** What a read of `profile.data` has returned since the last nested call, if anything. */
	private lastRead?: object;
	/** True if the function itself, not a listener, has read `profile.data` since the last nested call. */
	private hasRead?: boolean;
	/** Set by {@link linger}. */
	private staged?: StagedData;
	/**
	 * Extends `sources` with the tables that the game was last shown. Unchanged items thus keep their identity,
	 * which a helper needs to find an item of `profile.data` in the argument of `update`.
	 */
	private snapshotSources?: Sources;
	/** The result of the last nested `update` without parameters. */
	private blindResult?: object;
	/** True if the game wrote directly to the draft before its last nested call. */
	private hasDirectWrites?: boolean;
	/** True while the function of a nested `update` runs. Its result would overwrite further nested calls. */
	private isUpdating?: boolean;

	/**
	 * Creates a draft, and sends the profile's calls to it until {@link close}. It builds a table literal, because
	 * every edit calls this and `new` is much slower.
	 */
	public static open(
		host: DraftHost,
		outer: OpenDraft | false,
		tables: object,
		base: object,
		sources: Sources,
	): OpenDraft {
		const fields = {
			takesWrites: true,
			host,
			run: running.run,
			outer,
			tables,
			base,
			sources,
			snapshot: outer !== false && outer.snapshot,
		};
		const draft = setmetatable(fields, OpenDraft as LuaMetatable<object>) as unknown as OpenDraft;
		// List it first, so that it is closed even after a script timeout.
		openDrafts.push(draft);
		host.setDraft(draft);
		return draft;
	}

	/**
	 * Reopens a closed draft for reads of `profile.data` only, until the transaction's function returns. That function
	 * may read `profile.data` between its calls of `ctx.edit`, each of which closes its draft.
	 */
	public linger(staged: StagedData): void {
		this.staged = staged;
		this.takesWrites = false;
		openDrafts.push(this);
		this.host.setDraft(this);
	}

	public close(): void {
		this.host.setDraft(this.outer);
	}

	public savepoint(): Savepoint {
		const { snapshot, lastRead, hasRead, hasDirectWrites, blindResult, run } = this;
		const watched = run.replaced?.size() ?? 0;
		const tables = new Checkpoint([this.tables], true);
		const restore = (): void => {
			tables.restore();
			this.setSnapshot(snapshot, lastRead);
			this.hasRead = hasRead;
			this.blindResult = blindResult;
			this.hasDirectWrites = hasDirectWrites;
			unwatchReplaced(run, watched);
		};
		return { tables, restore };
	}

	/** Returns true if the draft differs from the profile's data. */
	public hasChanges(): boolean {
		return !sameData(this.host.shown.data, this.tables);
	}

	/** Returns the value of `profile.data` while the draft is open: a frozen copy of the draft. */
	public read(): object {
		const { host, staged } = this;
		this.hasRead ||= isUndoable();
		if (staged !== undefined) return staged() ?? host.shown.data;
		const began = host.platform.clock();
		this.lastRead ??= this.snapshot || host.shown.data;
		const data = this.folded();
		if (!sameData(this.lastRead, data)) {
			const previewed = this.preview(data);
			this.setSnapshot(this.snapshot, previewed.success ? previewed.value : data);
		}
		editTimeOf(host.platform).noteNested(this.run, began, "dataReads");
		return this.lastRead;
	}

	/** Runs a nested `increment` or `set`. Errors: `invalid_data`. */
	public changeField(change: FieldChange): Result<object> {
		const began = this.join(change.what);
		const refusal = change.refusal(this.host.gate, this.host.name.key, this.tables);
		if (refusal !== undefined) return refusal;
		const old = (this.tables as Table).get(change.field);
		const write = (value: unknown): unknown => (this.tables as Table).set(change.field, value);
		const value = change.valueAfter(old);
		write(value);
		const data = this.folded();
		this.noteDirectWrites(table.clone(data as Table).set(change.field, old));
		const isStorableBefore = (): boolean => {
			write(old);
			const isStorable = this.preview(this.folded()).success;
			write(value);
			return isStorable;
		};
		let stored = value;
		// Store a writable copy, since the outer function may write to the value and it may contain frozen tables.
		const kept = this.keep(data, isStorableBefore, () => write((stored = writableCopy(value))));
		if (!kept.success) write(old);
		else if (typeIs(old, "table") || typeIs(old, "buffer")) watchReplaced(this.run, this.host.name, [old], stored);
		editTimeOf(this.host.platform).noteNested(this.run, began);
		return kept;
	}

	/**
	 * Runs a nested `edit`. Errors: `invalid_data`. Throws at the caller of `profile.edit` if the function throws or
	 * yields.
	 */
	public edit({ change: by, keys }: Edit): Result<object> {
		const { tables, sources } = this;
		const began = this.join("profile.edit");
		if (keys === undefined) thawAll(tables as Table, sources, new Set());
		else thawAlong(tables as Table, keys, sources);
		const before = this.folded();
		this.noteDirectWrites(before);
		return this.runNested("profile.edit", by, began, (_, checkpoint) => {
			const returned = callGame(by, tables);
			const changed = checkpoint.changed();
			noteStored(tables);
			const copyAllInserted = (): void => {
				const isOwn = (value: unknown): boolean => checkpoint.has(value) || sources.has(value as object);
				// Skip the tables that a deeper call has replaced, since changing them would look like a lost write.
				const attached = this.run.replaced !== undefined ? new Checkpoint([tables], true) : checkpoint;
				for (const each of changed)
					if (typeIs(each, "table") && attached.has(each)) copyInserted(each as Table, isOwn);
			};
			const kept = this.keep(this.folded(), () => this.preview(before).success, copyAllInserted);
			if (kept.success) checkEditResult({ by, returned, before, after: changed.isEmpty() ? before : kept.value });
			return kept;
		});
	}

	/** Runs a nested `update`. Fails and throws like {@link edit}, and throws if it would overwrite direct writes. */
	public update(change: (data: object) => unknown): Result<object> {
		const { name, gate, platform } = this.host;
		const began = this.join("profile.update");
		const before = this.folded();
		this.noteDirectWrites(before);
		if (isBlind(change) && this.wasWrittenDirectly()) {
			const text =
				`Baton: profile.update was called inside a function that has written to its draft of "${name.key}", and ` +
				`would overwrite that. Build the new data from the parameter of update's function`;
			error(text, 3);
		}
		const given = this.preview(before);
		if (!given.success) return err(gate.refusals.report(given.error));
		return this.runNested("profile.update", change, began, (run) => {
			this.snapshot = given.value;
			this.isUpdating = true;
			const result = noYield(() => resultOf(change, change(given.value)), platform.task.cancel, true);
			this.isUpdating = false;
			const returned = valueOf(result, "the function given to profile.update", 0);
			noteStored(returned);
			// Fold the result, since it may contain tables of a draft, which validation would freeze.
			const after = typeIs(returned, "table") ? fold(returned, before, new Map()) : returned;
			const previewed = this.preview(after);
			if (!previewed.success) return err(gate.refusals.report(previewed.error));
			if (isBlind(change)) this.checkBlindUpdate(run, before, previewed.value);
			applyToDraft(this.tables, before, after as object);
			return this.show(previewed.value);
		});
	}

	/** Reports what a nested `update` without parameters overwrites by replacing `before` with `after`. */
	private checkBlindUpdate(run: FunctionRun, before: object, after: object): void {
		const { name, shown, blindUpdates } = this.host;
		checkReverted(run, name, { old: this.blindResult ?? shown.data, before, after, hasRead: this.hasRead });
		this.blindResult = after;
		// The earlier nested calls of a commit or message are a part of its change.
		blindUpdates.isOutdated ||= findRun(run, ({ role }) => role !== "edit") !== undefined;
		blindUpdates.note(run.by, before, after);
	}

	/** Begins the nested call `what`, and returns the time on the platform's clock. */
	private join(what: string): number {
		if (this.isUpdating)
			error(
				`Baton: ${what} was called inside the function given to profile.update, at ` +
					`${gameLine()}. Make that change in the data that the function returns`,
				0,
			);
		this.run.hasNestedCalls = true;
		return this.host.platform.clock();
	}

	/** Call this with the draft's contents before a nested call. Folded data compares quickly, as it shares tables. */
	private noteDirectWrites(before: object): void {
		this.hasDirectWrites ||= !sameData(this.shown(), before);
	}

	private wasWrittenDirectly(): boolean {
		return this.hasDirectWrites === true || (this.outer !== false && this.outer.wasWrittenDirectly());
	}

	/** Runs `body`, which calls the game's function `by`. If it fails, all drafts and profiles are rolled back. */
	private runNested(
		what: string,
		by: Callback,
		began: number,
		body: (run: FunctionRun, checkpoint: Checkpoint) => Result<object>,
	): Result<object> {
		const { platform, name } = this.host;
		const call = runFunction(platform, { role: "edit", by, keeps: hasSucceeded }, () => {
			const run = currentRun();
			run.hasNestedCalls = true;
			run.joined = this;
			const checkpoint = run.savepoints!.get(this)!.tables;
			const result = body(run, checkpoint);
			if (run.rejection !== undefined) return err(run.rejection);
			if (result.success) watchReplaced(this.run, name, checkpoint.replaced());
			return result;
		});
		editTimeOf(platform).noteNested(this.run, began);
		deliverPending();
		return valueOf(call, `the function given to ${what}`, 5);
	}

	/**
	 * Finishes a nested call, after which the draft folds to `data`. Returns an error if the call made it unstorable, and
	 * the caller must then undo it. If the draft was already unstorable, such as an array that the outer function is
	 * still filling, the change stays and is validated at the end.
	 */
	private keep(data: object, isStorableBefore: () => boolean, onStorable: () => void): Result<object> {
		const previewed = this.preview(data);
		if (previewed.success) onStorable();
		else if (isStorableBefore()) return err(this.host.gate.refusals.report(previewed.error));
		return this.show(previewed.success ? previewed.value : data);
	}

	private show(snapshot: object): Result<object> {
		this.setSnapshot(snapshot);
		this.hasRead = false;
		this.onJoin?.();
		return ok(snapshot);
	}

	private setSnapshot(snapshot: object | false, lastRead?: object): void {
		this.snapshot = snapshot;
		this.lastRead = lastRead;
		this.snapshotSources ??= setmetatable(new Map<object, object>(), { __index: this.sources as never });
		// A snapshot that is not frozen is unstorable, and may have a cycle.
		const frozen = lastRead ?? (snapshot || this.base);
		if (table.isfrozen(frozen)) pairTables(this.tables, frozen, this.snapshotSources);
	}

	private shown(): object {
		return this.snapshot || this.host.shown.data;
	}

	private folded(): object {
		const sources = this.snapshotSources ?? this.sources;
		return tryFold(this.tables, sources.get(this.tables), sources)[0];
	}

	private preview(data: unknown): Result<object> {
		return this.host.gate.preview(this.host.name.key, data, this.base);
	}
}
