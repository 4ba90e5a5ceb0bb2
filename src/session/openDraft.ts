import { writableCopy } from "../data/copies";
import { draftOf, Sources, tryFold } from "../data/fold";
import { Platform } from "../platform/platform";
import { DataGate } from "../record/dataGate";
import { err, ok, Result } from "../result";
import { Checkpoint } from "../util/checkpoint";
import { gameLine } from "../util/gameLine";
import { Closable, noYield, opened, valueOf } from "../util/noYield";
import { sameData } from "../util/sameData";
import { warnOnce } from "../util/warnings";
import { Edit, warnOfResult } from "./editing";
import { FieldChange } from "./fields";
import { ProfileName } from "./profileErrors";

type Table = Map<defined, unknown>;

/**
 * Limits the cost of the `stale_read` warning, whose check compares the whole draft on each read of `profile.data`.
 * After this many tables have been compared, only reads 1, 2, 4, 8 and so on are checked.
 */
const MAX_COMPARED_TABLES = 50000;

/** What an {@link OpenDraft} needs from its profile. */
export interface DraftHost {
	readonly name: ProfileName;
	readonly gate: Pick<DataGate<object>, "preview" | "refusal" | "refusals" | "defaults">;
	readonly platform: Platform;
	/** Sends nested calls and reads of `profile.data` to this draft, or to none with `false`. */
	readonly setDraft: (draft: OpenDraft | false) => void;
}

/**
 * The writable copy of a profile's data that a running function of the game, the *outer function*, is changing. Calls
 * of the profile's `edit`, `increment` and `set` from inside that function are *nested calls*. They change the draft in
 * place, so the outer function's tables stay valid and everything is stored or discarded together. A nested call that
 * fails changes nothing. No method yields.
 */
export class OpenDraft implements Closable {
	/**
	 * True while nested `edit`, `increment` and `set` calls change this draft. False once the outer function has
	 * returned.
	 */
	public takesCalls!: boolean;
	/** Called for each nested call that changes the draft. */
	public onJoin?: () => void;
	private readonly host!: DraftHost;
	/** The draft of the same profile that was open before this one, if any. */
	private readonly outer!: OpenDraft | false;
	/**
	 * The writable copy of the data that the game's function changes. `base` is the frozen data that it was copied
	 * from, and `sources` has the original of each copied table.
	 */
	private readonly tables!: object;
	private readonly base!: object;
	private readonly sources!: Sources;
	/**
	 * What `profile.data` returns: a frozen copy of the draft, made after the last `edit`, `increment` or `set` call
	 * inside the outer function. False before the first such call.
	 */
	private snapshot!: object | false;
	private reads?: { count: number; readonly maxChecked: number };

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
			takesCalls: true,
			host,
			outer,
			tables,
			base,
			sources,
			snapshot: outer !== false && outer.snapshot,
		};
		const draft = setmetatable(fields, OpenDraft as LuaMetatable<object>) as unknown as OpenDraft;
		host.setDraft(draft);
		opened.push(draft);
		return draft;
	}

	/**
	 * Reopens a closed draft for reads of `profile.data` only, until the transaction's function returns. That function
	 * may read `profile.data` between its calls of `ctx.edit`, each of which closes its draft.
	 */
	public linger(): void {
		this.takesCalls = false;
		this.host.setDraft(this);
		opened.push(this);
	}

	public close(): void {
		this.host.setDraft(this.outer);
	}

	/**
	 * Returns the value of `profile.data` while the draft is open: `snapshot` if there is one, and otherwise `stored`.
	 * Warns if that value lacks changes that the outer function has written to the draft.
	 */
	public read(stored: object): object {
		const shown = this.snapshot || stored;
		this.reads ??= { count: 0, maxChecked: MAX_COMPARED_TABLES / this.sources.size() };
		const count = ++this.reads.count;
		const isChecked = count <= this.reads.maxChecked || (count & (count - 1)) === 0;
		if (isChecked && !sameData(shown, this.tables)) {
			const { platform, name } = this.host;
			const place = gameLine();
			const text =
				`Baton: profile.data at ${place} does not show what the running function has written to its draft of ` +
				`"${name.key}". Read the draft, or write with increment, set or a nested edit`;
			warnOnce(platform, "stale_read", text, name, `stale ${place}`);
		}
		return shown;
	}

	/** Runs a nested `increment` or `set`. Errors: `invalid_data`. */
	public changeField(change: FieldChange): Result<object> {
		const refusal = change.refusal(this.host.gate, this.host.name.key, this.tables);
		if (refusal !== undefined) return refusal;
		const old = (this.tables as Table).get(change.field);
		const write = (value: unknown): unknown => (this.tables as Table).set(change.field, value);
		const value = change.valueAfter(old);
		write(value);
		const isStorableBefore = (): boolean => {
			write(old);
			const isStorable = this.preview(this.folded()).success;
			write(value);
			return isStorable;
		};
		// Store a writable copy, since the outer function may write to the value and it may contain frozen tables.
		return this.keep(
			isStorableBefore,
			() => write(old),
			() => write(writableCopy(value)),
		);
	}

	/**
	 * Runs a nested `edit`. Errors: `invalid_data`. Throws at the caller of `profile.edit` if the function throws or
	 * yields.
	 */
	public edit(edit: Edit): Result<object> {
		const { tables, sources, snapshot } = this;
		const { platform } = this.host;
		if (edit.keys === undefined) thawAll(tables as Table, sources, new Set());
		else thawAlong(tables as Table, edit.keys, sources);
		const before = this.folded();
		const checkpoint = new Checkpoint([tables], true);
		const undo = (): void => {
			checkpoint.restore();
			this.snapshot = snapshot;
		};
		const ran = noYield(() => edit.change(tables), platform.task.cancel, true);
		if (!ran.ok) undo();
		const returned = valueOf(ran, "the function given to profile.edit", 4);
		const changed = checkpoint.changed();
		const copyAllInserted = (): void => {
			const isOwn = (value: unknown): boolean => checkpoint.has(value) || sources.has(value as object);
			for (const each of changed) if (typeIs(each, "table")) copyInserted(each as Table, isOwn);
		};
		const kept = this.keep(() => this.preview(before).success, undo, copyAllInserted);
		if (kept.success)
			warnOfResult(platform, edit.change, returned, tables, before, changed.isEmpty() ? before : kept.value);
		return kept;
	}

	/**
	 * Finishes a nested call, and calls `undo` if that made the draft unstorable. If the draft was already unstorable,
	 * such as an array that the outer function is still filling, the change stays and is validated at the end.
	 */
	private keep(isStorableBefore: () => boolean, undo: () => void, onStorable: () => void): Result<object> {
		const data = this.folded();
		const previewed = this.preview(data);
		if (previewed.success) onStorable();
		else if (isStorableBefore()) {
			undo();
			return err(this.host.gate.refusals.report(previewed.error));
		}
		this.snapshot = previewed.success ? previewed.value : data;
		this.onJoin?.();
		return ok(this.snapshot);
	}

	private folded(): object {
		return tryFold(this.tables, this.base, this.sources)[0];
	}

	private preview(data: object): Result<object> {
		return this.host.gate.preview(this.host.name.key, data, this.base);
	}
}

const isFrozen = (value: object): boolean => table.isfrozen(value);

/** Makes every table of a draft writable. Tables outside the outer function's path are still frozen. */
function thawAll(parent: Table, sources: Sources, seen: Set<object>): void {
	seen.add(parent);
	for (const [key, child] of pairs(parent)) {
		if (!typeIs(child, "table") || seen.has(child)) continue;
		if (isFrozen(child)) parent.set(key, draftOf(child, sources));
		else thawAll(child as Table, sources, seen);
	}
}

/** Makes the tables along a path writable, as far as they exist. */
function thawAlong(top: Table, keys: ReadonlyArray<defined>, sources: Sources): void {
	let parent = top;
	for (const key of keys) {
		const child = parent.get(key);
		if (!typeIs(child, "table")) return;
		if (isFrozen(child)) {
			parent.set(key, table.clone(child));
			sources.set(parent.get(key) as object, child);
		}
		parent = parent.get(key) as Table;
	}
}

/**
 * Copies the tables that the function of a nested `edit` has inserted, as a separate edit would. Otherwise a helper
 * that inserts the same template twice would make two items that share one table.
 */
function copyInserted(parent: Table, isOwn: (value: unknown) => boolean): Table {
	for (const [key, child] of parent) {
		if (isOwn(child)) continue;
		if (typeIs(child, "buffer")) parent.set(key, buffer.fromstring(buffer.tostring(child)));
		else if (typeIs(child, "table") && !isFrozen(child))
			parent.set(key, copyInserted(table.clone(child as Table), isOwn));
	}
	return parent;
}
