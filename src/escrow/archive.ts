import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { runAll } from "../util/threads/parallel";

export const ARCHIVE_STORE = "CKAnswers";
/** The number of parallel archive writes. */
const LANES = 5;

interface Archived {
	readonly Answer: defined;
}

/** Permanently stores the answers of old granted requests by request id, for players who have not returned yet. */
export class Archive {
	public constructor(private readonly store: Store) {}

	/**
	 * Archives `answers`. Returns the ids that the shared key may now delete: those that were stored, and fences
	 * (`false`), which need no archiving. Yields.
	 */
	public keep(answers: ReadonlyMap<string, defined>): Array<string> {
		const { store } = this;
		const left = [...answers];
		const kept = new Array<string>();
		const write = (): void => {
			for (let entry = left.pop(); entry !== undefined; entry = left.pop()) {
				const [id, Answer] = entry;
				if (Answer === false || this.put(id, { Answer })) kept.push(id);
			}
		};
		runAll(store.platform, new Array<() => void>(LANES, write));
		return kept;
	}

	/** Reads a request's archived answer, if any, bypassing the cache. Yields. Errors: `roblox`. */
	public find(id: string): Result<defined | undefined> {
		const found = this.store.read(id, "caller");
		if (!found.success) return found;
		const value = found.value?.value;
		return ok(typeIs(value, "table") ? (value as Archived).Answer : undefined);
	}

	private put(id: string, write: Archived): boolean {
		const { store } = this;
		// When the budget is low, leave the answer for the next sweep.
		if (store.budget?.hasPlenty() === false) return false;
		return store.update(id, "caller", () => ({ write, userIds: [], metadata: {}, report: undefined })).success;
	}
}
