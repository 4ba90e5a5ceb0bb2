import { Store } from "../backend/store";
import { ok, Result } from "../result";
import { runAll } from "../util/parallel";

export const ARCHIVE_STORE = "CKAnswers";
/** How many answers are written side by side. */
const LANES = 5;

interface Archived {
	readonly Answer: defined;
}

/** Keeps old grants for good, each under its request's id, for a player who has not come back yet. */
export class Archive {
	public constructor(private readonly store: Store) {}

	/** Yields. Returns the ids that their key may forget now: those that were stored, and the fences. */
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

	/** A request's answer, past any cache; undefined if it has none. Yields. Errors: `roblox`. */
	public find(id: string): Result<defined | undefined> {
		const found = this.store.read(id, "caller");
		if (!found.success) return found;
		const value = found.value?.value;
		return ok(typeIs(value, "table") ? (value as Archived).Answer : undefined);
	}

	private put(id: string, write: Archived): boolean {
		const { store } = this;
		// The next sweep takes what is left.
		if (store.budget?.hasPlenty() === false) return false;
		return store.update(id, "caller", () => ({ write, userIds: [], metadata: {}, report: undefined })).success;
	}
}
