import { asTransform } from "../record/shape";
import { StoredTail } from "../record/tail";
import { OldCommit, prepareWill, WillDecision } from "../record/will";
import { Platform } from "../platform/platform";
import { Result } from "../result";
import { RedoRecord } from "../tails/generation";
import { retried } from "../util/operation";
import { runAll } from "../util/parallel";
import { perPlatform } from "../util/perPlatform";
import { quickFor } from "../util/retry";
import { COMMIT } from "../util/timing";
import { Waiter } from "../util/waiter";
import { logWarning } from "../util/warnings";
import { claimOf, ClearingContext } from "./context";
import { decideJournal, entryOf, isSettled, journalIn } from "./journal";
import { MarkerStore } from "./markerStore";
import { isPointer, Recovery } from "./recovery";
import { Execution, Hindrance, Takeover } from "./takeoverPlan";

/** The evidence against a will's server, and the will. */
type Case = Takeover & { readonly redo: RedoRecord };

/** Longer than the timeout of one request, so that a slow request is retried. */
const STEPS = quickFor(COMMIT.write);

/**
 * Stores the wills of stopped servers, each by one transaction (rule E18). Any number of servers may. None aborts a will: a
 * load that goes on without it changes a lock that it needs, or has its marker aborted like any other.
 */
export class Executor {
	/** This server's drivers, by their places. */
	public readonly drivers = new Map<string, ClearingContext<object>>();
	/** By id. All loads of a crashed server's players share one. */
	private readonly running = new Map<string, Waiter<Execution>>();

	public constructor(private readonly platform: Platform) {}

	/** Yields until the will is decided, or cannot be from here now. A step that fails is tried for 15 s. */
	public execute(found: Case, markers: MarkerStore): Execution {
		const { id } = found.redo;
		const shared = this.running.get(id) ?? new Waiter<Execution>(this.platform);
		if (!this.running.has(id)) {
			this.running.set(id, shared);
			this.platform.task.spawn(() => {
				const [fine, execution] = pcall(() => this.decide(found, markers));
				this.running.delete(id);
				if (!fine)
					logWarning(this.platform, "background_error", `Baton: storing the will ${id} threw: ${execution}`);
				shared.resolve(fine ? execution : "failing");
			});
		}
		return shared.wait()!;
	}

	private decide(found: Case, markers: MarkerStore): Execution {
		const { id, participants } = found.redo;
		// First, so that no record comes to depend on a store of markers that fails.
		const known = this.tried(() => markers.read(id));
		if (!known.success) return "failing";
		if (known.value !== undefined) return known.value;
		if (participants.some(({ tail }) => tail.N?.Of !== participants.size())) return "never";
		if (participants.some(({ driver }) => this.drivers.get(driver)?.markers !== markers)) return "notHere";
		const steps = new Array<Hindrance | "prepared">();
		runAll(
			this.platform,
			participants.map(
				({ driver, key, tail }) =>
					() =>
						steps.push(this.prepare(found, driver, key, tail, {})),
			),
		);
		if (steps.includes("lapsed")) return "lapsed";
		if (steps.includes("never")) return "never";
		for (const step of steps) if (typeIs(step, "table")) return step;
		if (steps.includes("failing") || steps.size() < participants.size()) return "failing";
		const decided = markers.decide(id, "committed", STEPS);
		return decided.success ? decided.value : "failing";
	}

	/** Prepares one record, after the decision of the commit that it carries. Yields. */
	private prepare(
		found: Case,
		driver: string,
		key: string,
		tail: StoredTail,
		old: OldCommit,
	): Hindrance | "prepared" {
		const context = this.drivers.get(driver)!;
		const { store, markers } = context;
		const { redo, proof, holds } = found;
		// An overdue lock proves nothing about its holder's other locks, so those must have expired.
		const isStopped = proof !== undefined && proof.isOverdue !== true;
		if (!isStopped && store.backend.hasStoreTime) store.learnTime();
		const claim = { ...claimOf(context, ""), asksPresence: true, holds };
		const { problemOf } = context.gate.rules;
		const request = {
			...old,
			id: redo.id,
			jobId: redo.jobId,
			tail,
			claim,
			isStopped,
			problemOf,
		};
		const transform = asTransform((value, heldTime): WillDecision => prepareWill(value, heldTime, request));
		const answer = this.tried(() => store.update(key, "caller", transform));
		if (!answer.success) return answer.error.kind === "rejected" ? "never" : "failing";
		const { report } = answer.value;
		if (report.write !== undefined) return "prepared";
		if (report.keep === "held") {
			// The lock may take minutes to expire, and quick retries would use up the server's request budget.
			this.platform.task.wait(COMMIT.recovery);
			return "failing";
		}
		if (report.keep === "refused") return { refusal: report.reason };
		if (report.keep !== "pending" && report.keep !== "pointer") return report.keep;
		if (report.keep === "pending") {
			const outcome = markers.decide(report.id, "aborted", STEPS);
			if (!outcome.success) return "failing";
			return this.prepare(found, driver, key, tail, { decided: [{ id: report.id, outcome: outcome.value }] });
		}
		// Rule E22.
		const { pointer } = report;
		if (!isPointer(pointer)) return "never";
		const recovery = new Recovery(store);
		const decided = this.tried(() =>
			recovery.update(pointer.Key, (value) => decideJournal(value, pointer.Token, "Aborted")),
		);
		if (!decided.success) return "failing";
		const journal = journalIn(decided.value);
		const entry = journal !== undefined ? entryOf(journal, key) : undefined;
		// Another taker may have prepared the record and removed the journal meanwhile.
		if (journal === undefined || entry === undefined)
			return this.prepare(found, driver, key, tail, { isJournalGone: true });
		const applies = journal.State === "Committed" && !isSettled(journal, key);
		const step = this.prepare(found, driver, key, tail, { trade: { pointer, entry: applies ? entry : undefined } });
		if (step === "prepared") this.platform.task.spawn(() => recovery.acknowledge(pointer.Key, pointer.Token, key));
		return step;
	}

	private tried<R>(step: () => Result<R>): Result<R> {
		return retried(this.platform, STEPS, step);
	}
}

/** The executor of a server. */
export const executorOf = perPlatform((platform) => new Executor(platform));
