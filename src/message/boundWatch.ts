import { StoredMessage, StoredRecord } from "../record/types";
import { ResolverContext } from "../recovery/context";
import { readShape } from "../recovery/reading";
import { runAll } from "../util/threads/parallel";
import { keepWorking } from "../util/threads/worker";
import { COMMIT, MESSAGES } from "../util/timing";

/** The `MESSAGES.poll` intervals before each check of a message. The last check aborts an undecided transaction. */
const ROUNDS = [1, 3, 7, math.ceil(COMMIT.coordinator / MESSAGES.poll) - 11];

/** The callbacks of a `BoundWatch`. */
export interface BoundWatchCallbacks {
	/** Delivers a message if its transaction committed, or else removes it. Yields. Returns true on success. */
	readonly conclude: (key: string, message: StoredMessage, isCommitted: boolean) => boolean;
	/** Called when a message in `record` no longer waits for its transaction. */
	readonly hand: (key: string, record: StoredRecord) => void;
	/** Called when a message is no longer watched. */
	readonly forget: (id: string) => void;
}

interface Watched {
	readonly message: StoredMessage;
	polls: number;
	/** Polling intervals until the next check. */
	left: number;
}

/** Whether a message is still in a record's inbox, and waits for transaction `tx` if that is given. Pure. */
export function isWaiting({ Meta }: StoredRecord, id: string, tx?: string): boolean {
	return Meta.Inbox?.some(({ Id, Tx }) => Id === id && (tx === undefined || Tx === tx)) === true;
}

/**
 * Resolves *bound* messages, which wait in an inbox for their transaction's outcome, in case their sender has crashed.
 * All messages of a record share each read, since a guild's inbox can hold dozens and many servers watch it.
 */
export class BoundWatch<T extends object> {
	private readonly byKey = new Map<string, Array<Watched>>();

	public constructor(
		private readonly context: ResolverContext<T>,
		private readonly findings: BoundWatchCallbacks,
	) {}

	/** Starts watching a message. Does not yield. */
	public add(key: string, message: StoredMessage): void {
		const running = this.byKey.get(key);
		// Wait one extra interval, since the current one may be nearly over.
		if (running !== undefined) {
			running.push({ message, polls: 0, left: ROUNDS[0] + 1 });
			return;
		}
		const all: Array<Watched> = [{ message, polls: 0, left: ROUNDS[0] }];
		this.byKey.set(key, all);
		const { platform } = this.context.store;
		platform.task.spawn(() => {
			keepWorking(platform, () => {
				this.round(key, all);
				return !all.isEmpty();
			});
			this.byKey.delete(key);
		});
	}

	private round(key: string, all: Array<Watched>): void {
		this.context.store.platform.task.wait(MESSAGES.poll);
		const due = new Array<Watched>();
		for (const watched of all) if (--watched.left <= 0) due.push(watched);
		if (due.isEmpty()) return;
		const settled = this.poll(key, due);
		for (const watched of due) {
			if (settled.has(watched) || ++watched.polls === ROUNDS.size()) {
				all.remove(all.indexOf(watched));
				this.findings.forget(watched.message.Id);
			} else watched.left = ROUNDS[watched.polls];
		}
	}

	/** Checks the `due` messages, and returns those that are now resolved. Yields. */
	private poll(key: string, due: ReadonlyArray<Watched>): Set<Watched> {
		const { store, markers } = this.context;
		const shape = readShape(store, key);
		if (shape === undefined) return new Set();
		if (shape.kind !== "record") return new Set(due);
		const settled = new Set(due.filter(({ message }) => !isWaiting(shape.record, message.Id, message.Tx)));
		if (!settled.isEmpty()) this.findings.hand(key, shape.record);
		const byTx = new Map<string, ReadonlyArray<Watched>>();
		for (const watched of due) {
			const tx = watched.message.Tx!;
			if (!settled.has(watched)) byTx.set(tx, [...(byTx.get(tx) ?? []), watched]);
		}
		const jobs = [...byTx].map(([tx, bound]) => () => {
			const isLast = bound.some(({ polls }) => polls === ROUNDS.size() - 1);
			const outcome = isLast ? markers.decide(tx, "aborted") : markers.read(tx);
			if (!outcome.success || outcome.value === undefined) return;
			for (const watched of bound) {
				if (this.findings.conclude(key, watched.message, outcome.value === "committed")) settled.add(watched);
			}
		});
		runAll(store.platform, jobs);
		return settled;
	}
}
