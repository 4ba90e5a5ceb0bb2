import { Sources, tryFold } from "../data/fold";
import { DataGate } from "../record/dataGate";
import { dataRedirectOf } from "../session/dataField";
import { DraftOwner, JoinedDraft, StagedData, unownedDraft } from "../session/editing";
import { isInStrictCommit, running } from "../util/functionRun";
import { opened } from "../util/noYield";
import { sameData } from "../util/sameData";
import { Handle, HandleSet } from "./handleSet";

/**
 * Opens the drafts of a lockless key. They take no nested calls, but with `strict`, the `data` of each handle shows
 * them. No method yields.
 */
export class LocklessDrafts<T extends object> implements DraftOwner {
	/** Returns the value of `data` while a draft is shown. */
	private read?: StagedData;

	public constructor(
		private readonly gate: Pick<DataGate<T>, "preview" | "isStrict">,
		private readonly key: string,
		private readonly handles: HandleSet<T>,
	) {}

	public openDraft(tables: object, base: object, sources: Sources): JoinedDraft {
		let shown: object | undefined;
		this.open(tables, () => {
			if (sameData(shown, tables)) return shown;
			const [data] = tryFold(tables, base, sources);
			const previewed = this.gate.preview(this.key, data, base);
			return (shown = previewed.success ? previewed.value : data);
		});
		return this;
	}

	/** Shows a transaction's changes until its function returns. */
	public linger(staged: StagedData): void {
		this.open({}, staged);
	}

	/** Makes the handle's `data` show the current draft, or the key's data if there is none. */
	public redirect(handle: Handle<T>): void {
		const { read } = this;
		const [metatable, redirect] = dataRedirectOf(handle, handle.shown, () => read!() ?? handle.shown.data);
		metatable.__index = read !== undefined ? redirect : handle.shown;
	}

	private open(tables: object, read: StagedData): void {
		const outer = this.read;
		opened.push(unownedDraft(tables, () => this.show(outer)));
		if (this.gate.isStrict || isInStrictCommit(running.run)) this.show(read);
	}

	private show(read: StagedData | undefined): void {
		if (read === this.read) return;
		this.read = read;
		for (const handle of this.handles.all) this.redirect(handle);
	}
}
