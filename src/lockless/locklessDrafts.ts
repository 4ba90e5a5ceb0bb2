import { isInStrictCommit, running } from "../editing/functionRun";
import { ResolverContext } from "../recovery/context";
import { dataRedirectOf } from "../session/edits/dataField";
import { DraftOwner, JoinedDraft, StagedData, unownedDraft } from "../session/edits/editing";
import { warnOnce } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { openDrafts } from "../util/noYield";
import { sameData } from "../util/sameData";
import { Handle, HandleSet } from "./handleSet";

/** A check compares the whole draft, so after this many reads, only each power of two is checked. */
const MAX_CHECKED_READS = 16;

/**
 * Opens the drafts of a lockless key. Its `data` never shows them, since released games may read the old values there.
 * With `strict`, where other profiles do show their drafts, such a read warns. No method yields.
 */
export class LocklessDrafts<T extends object> implements DraftOwner {
	/** Set while reads are checked. Returns true if the running function has changed the key. */
	private hasChanges?: () => boolean;
	private reads = 0;

	public constructor(
		private readonly context: ResolverContext<T>,
		private readonly key: string,
		private readonly handles: HandleSet<T>,
	) {}

	public openDraft(tables: object, base: object): JoinedDraft {
		this.open(tables, () => !sameData(base, tables));
		const open = (staged: StagedData): void => this.open({}, () => !sameData(base, staged() ?? base));
		return {
			linger(staged: StagedData): void {
				open(staged);
			},
		};
	}

	/** Makes reads of the handle's `data` checked or fast, whichever applies now. */
	public redirect(handle: Handle<T>): void {
		const [metatable, redirect] = dataRedirectOf(handle, handle.shown, () => this.read(handle));
		metatable.__index = this.hasChanges !== undefined ? redirect : handle.shown;
	}

	private open(tables: object, hasChanges: () => boolean): void {
		const outer = this.hasChanges;
		openDrafts.push(unownedDraft(tables, () => this.watch(outer)));
		if (outer === undefined) this.reads = 0;
		if (this.context.gate.isStrict || isInStrictCommit(running.run))
			this.watch(() => outer?.() === true || hasChanges());
	}

	private watch(hasChanges: (() => boolean) | undefined): void {
		if (hasChanges === this.hasChanges) return;
		this.hasChanges = hasChanges;
		for (const handle of this.handles.all) this.redirect(handle);
	}

	private read({ shown }: Handle<T>): unknown {
		const count = ++this.reads;
		if ((count <= MAX_CHECKED_READS || (count & (count - 1)) === 0) && this.hasChanges!()) {
			const { platform, name: store } = this.context.store;
			const [place, { key }] = [gameLine(), this];
			const text =
				`Baton: the data of the lockless profile "${key}" at ${place} does not show the running ` +
				"function's changes, so a check can see coins that are already spent. " +
				"Read the draft or ctx.get, or read before you write";
			warnOnce(platform, "lockless_read", text, { store, key }, `lockless read ${place}`);
		}
		return shown.data;
	}
}
