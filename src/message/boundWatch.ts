import { StoredMessage, StoredRecord } from "../record/types";
import { ResolverContext } from "../recovery/context";
import { readShape } from "../recovery/reading";
import { runAll } from "../util/parallel";
import { COMMIT, MESSAGES } from "../util/timing";
import { keepWorking } from "../util/worker";

/** So many of those pass before each look for a message. At the last, its transaction is aborted if it is undecided. */
const ROUNDS = [1, 3, 7, math.ceil(COMMIT.coordinator / MESSAGES.poll) - 11];

/** What a watch does with what it finds. */
export interface Findings {
	/** Frees or takes back a message of a decided transaction. Yields. Returns whether that is done. */
	readonly conclude: (key: string, message: StoredMessage, isCommitted: boolean) => boolean;
	/** A message of this record waits for its transaction no more. */
	readonly hand: (key: string, record: StoredRecord) => void;
	/** The watch of this message is over. */
	readonly forget: (id: string) => void;
}

interface Watched {
	readonly message: StoredMessage;
	polls: number;
	/** Rounds until its next look. */
	left: number;
}

/** Whether a message is still in a record's inbox, and waits for transaction `tx` if that is given. Pure. */
export function isWaiting({ Meta }: StoredRecord, id: string, tx?: string): boolean {
	return Meta.Inbox?.some(({ Id, Tx }) => Id === id && (tx === undefined || Tx === tx)) === true;
}

/**
 * Sees to messages whose senders may have crashed in the middle of their transactions. All those of a record share its
 * reads: a guild's inbox can hold dozens, and every server that has the guild meets them.
 */
export class BoundWatch<T extends object> {
	private readonly byKey = new Map<string, Set<Watched>>();

	public constructor(
		private readonly context: ResolverContext<T>,
		private readonly findings: Findings,
	) {}

	/** Does not yield. */
	public add(key: string, message: StoredMessage): void {
		const running = this.byKey.get(key);
		// The round that is under way may be nearly over.
		if (running !== undefined) {
			running.add({ message, polls: 0, left: ROUNDS[0] + 1 });
			return;
		}
		const all = new Set<Watched>([{ message, polls: 0, left: ROUNDS[0] }]);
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

	private round(key: string, all: Set<Watched>): void {
		this.context.store.platform.task.wait(MESSAGES.poll);
		const due = new Array<Watched>();
		for (const watched of all) if (--watched.left <= 0) due.push(watched);
		if (due.isEmpty()) return;
		const settled = this.poll(key, due);
		for (const watched of due) {
			if (settled.has(watched) || ++watched.polls === ROUNDS.size()) {
				all.delete(watched);
				this.findings.forget(watched.message.Id);
			} else watched.left = ROUNDS[watched.polls];
		}
	}

	/** Returns those that wait for their transactions no more. Yields. */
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
