import { draftOf, Sources, tryFold } from "../data/fold";
import { Platform } from "../platform/platform";
import { DataGate } from "../record/dataGate";
import { err, Result } from "../result";
import { Checkpoint } from "../util/checkpoint";
import { gameLine } from "../util/gameLine";
import { Closable, noYield, valueOf } from "../util/noYield";
import { sameData } from "../util/sameData";
import { warnOnce } from "../util/warnings";
import { Edit, warnOfResult } from "./editing";
import { FieldChange } from "./fields";
import { ProfileName } from "./profileErrors";

type Table = Map<defined, unknown>;

/** Each check of a read compares the whole draft. After this many reads, only the 32nd, the 64th and so on are checked. */
const CHECKED_READS = 16;

/** What an {@link OpenDraft} needs of its profile. */
export interface DraftHost {
	readonly name: ProfileName;
	readonly gate: Pick<DataGate<object>, "preview" | "refusal" | "refusals" | "defaults">;
	readonly platform: Platform;
	/** Makes nested calls and reads of `profile.data` go to this draft, or with `false` to none. */
	readonly setDraft: (draft: OpenDraft | false) => void;
}

/**
 * The draft that a running function has of a profile. Nested calls of `edit`, `increment` and `set` change its tables in
 * place, so the tables that the outer function holds stay valid, and the outer call stores or discards everything. A nested
 * call that fails leaves the tables as they were. Nothing here yields.
 */
export class OpenDraft implements Closable {
	/** The draft as of the last nested call. */
	private snapshot: object | false = false;
	private reads = 0;

	/** `tables` is a draft of `base`. `outer` is the draft of the same profile that was open before. */
	public constructor(
		private readonly host: DraftHost,
		private readonly outer: OpenDraft | false,
		private readonly tables: object,
		private readonly base: object,
		private readonly sources: Sources,
	) {}

	public close(): void {
		this.host.setDraft(this.outer);
	}

	/** Returns what `profile.data` shows, which is `stored` before the first nested call. Warns if the draft is newer. */
	public read(stored: object): object {
		const shown = this.snapshot || stored;
		this.reads += 1;
		const isChecked = this.reads <= CHECKED_READS || (this.reads & (this.reads - 1)) === 0;
		if (isChecked && !sameData(shown, this.tables)) {
			const { platform, name } = this.host;
			const text =
				`Baton: profile.data at ${gameLine()} does not show what the running function has written to its draft of ` +
				`"${name.key}". Read the draft, or write with increment, set or a nested edit`;
			warnOnce(platform, "stale_read", text, name, `stale ${gameLine()}`);
		}
		return shown;
	}

	/** A nested `increment` or `set`. Errors: `invalid_data`. */
	public changeField(change: FieldChange): Result<object> {
		const refusal = change.refusal(this.host.gate, this.host.name.key, this.tables);
		if (refusal !== undefined) return refusal;
		const undo = change.writeTo(this.tables);
		return this.keepOr(undo);
	}

	/** A nested `edit`. Errors: `invalid_data`. Throws, at the caller of `profile.edit`, if its function throws or yields. */
	public edit(edit: Edit): Result<object> {
		const { tables, base, sources, snapshot } = this;
		const { platform } = this.host;
		if (edit.keys === undefined) thawAll(tables as Table, sources, new Set());
		else thawAlong(tables as Table, edit.keys, sources);
		const [before] = tryFold(tables, base, sources);
		const checkpoint = new Checkpoint([tables], true);
		const undo = (): void => {
			checkpoint.restore();
			this.snapshot = snapshot;
		};
		const ran = noYield(() => edit.change(tables), platform.task.cancel, true);
		if (!ran.ok) undo();
		const returned = valueOf(ran, "the function given to profile.edit", 4);
		const kept = this.keepOr(undo);
		if (!kept.success) return kept;
		const changed = checkpoint.changed();
		for (const each of changed) if (typeIs(each, "table")) copyInserted(each as Table, checkpoint);
		warnOfResult(platform, edit.change, returned, tables, before, changed.isEmpty() ? before : kept.value);
		return kept;
	}

	/** Shows the draft in `profile.data` from now on. If it cannot be stored, calls `undo` instead. */
	private keepOr(undo: () => void): Result<object> {
		const { gate, name } = this.host;
		const previewed = gate.preview(name.key, tryFold(this.tables, this.base, this.sources)[0], this.base);
		if (previewed.success) {
			this.snapshot = previewed.value;
			return previewed;
		}
		undo();
		return err(gate.refusals.report(previewed.error));
	}
}

const isFrozen = (value: object): boolean => table.isfrozen(value);

/** Makes every table of a draft writable. Those off the outer function's path are still frozen. */
function thawAll(parent: Table, sources: Sources, seen: Set<object>): void {
	seen.add(parent);
	for (const [key, child] of pairs(parent)) {
		if (!typeIs(child, "table") || seen.has(child)) continue;
		if (isFrozen(child)) parent.set(key, draftOf(child, sources));
		else thawAll(child as Table, sources, seen);
	}
}

/** The same for the tables along a path, as far as they exist. */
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
 * Replaces what a nested function has inserted by copies, as an edit of its own would. Otherwise a helper that inserts the same
 * template twice would make two items of one table.
 */
function copyInserted(parent: Table, known: Checkpoint): Table {
	for (const [key, child] of parent) {
		if (known.has(child)) continue;
		if (typeIs(child, "buffer")) parent.set(key, buffer.fromstring(buffer.tostring(child)));
		else if (typeIs(child, "table") && !isFrozen(child))
			parent.set(key, copyInserted(table.clone(child as Table), known));
	}
	return parent;
}
