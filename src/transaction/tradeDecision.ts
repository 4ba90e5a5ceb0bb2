import { BatonError } from "../errors";
import { shapeOf, TxOutcome } from "../record/shape";
import { hasId } from "../record/transactionIds";
import { StoredPointer } from "../record/types";
import {
	commitJournal,
	createJournal,
	decideJournal,
	Journal,
	JOURNAL_KIND,
	JournalDecision,
} from "../recovery/journal";
import { changeJournal, readRecord, removeJournal, tryJournal } from "../recovery/journalStore";
import { err, ok, Result } from "../result";
import { Commit } from "../session/commits/commit";
import { SessionContext } from "../session/context";
import { retried } from "../util/threads/operation";
import { quickFor } from "../util/threads/retry";
import { COMMIT } from "../util/timing";
import { TradeParticipant } from "./tradeParticipant";
import { DecisionRecord } from "./twoPhase";
import { tradeError } from "./txErrors";

/** The state of one running trade. */
export interface RunningTrade<T extends object> {
	readonly context: Pick<SessionContext<T>, "store" | "gate" | "retry" | "trades">;
	readonly id: string;
	readonly commit: Commit;
	readonly pointer: StoredPointer;
	readonly participants: readonly [TradeParticipant<T>, TradeParticipant<T>];
}

const OPENINGS = quickFor(COMMIT.write);

/** Returns the functions with which `runTwoPhase` creates, commits or aborts a trade's journal. */
export function tradeDecision<T extends object>(trade: RunningTrade<T>): DecisionRecord {
	const first = journalOf(trade);
	let [last, tries] = [first, 0];
	const nextTry = (): Journal => {
		tries += 1;
		last = tries > 1 ? { ...first, Try: tries } : first;
		return last;
	};
	return {
		open: () => open(trade, nextTry),
		commit: () => commit(trade, last),
		abort: () => abort(trade),
	};
}

function open<T extends object>(trade: RunningTrade<T>, nextTry: () => Journal): BatonError | undefined {
	const { context, pointer, participants } = trade;
	const created = trade.commit.insist(() =>
		retried(context.store.platform, OPENINGS, () => {
			const journal = nextTry();
			return tryJournal(context.store, pointer.Key, (value) => createJournal(value, journal));
		}),
	);
	if (!created.success) {
		// No record points to the journal yet, so remove it in case the failed write was applied.
		context.trades.noteUnanswered();
		context.store.platform.task.spawn(() => removeJournal(context.store, pointer.Key));
		return created.error;
	}
	const cut = participants.find((participant) => participant.isCut());
	if (cut === undefined) return undefined;
	trade.commit.undo();
	removeJournal(context.store, pointer.Key);
	return tradeError(
		"released",
		cut.profile,
		"the server is shutting down, so nobody's data changed. Try again on the next server",
	);
}

function commit<T extends object>(trade: RunningTrade<T>, made: Journal): Result<TxOutcome> {
	const { participants } = trade;
	const decided = trade.commit.insist(() => decide(trade, (value) => commitJournal(value, made)));
	if (!decided.success) return decided;
	const decision = decided.value;
	if (decision.write === undefined && decision.keep === "missing") {
		const gone = tradeError("roblox", participants[0].profile, "its journal is missing");
		return hasCommitted(trade) ? ok("committed") : err(gone);
	}
	const { State } = decision.write ?? decision.journal;
	return ok(State === "Committed" ? "committed" : "aborted");
}

/** Stores the abort in the journal before any record is settled, since a failed prepare may still have been applied. */
function abort<T extends object>(trade: RunningTrade<T>): Result<TxOutcome> {
	const decided = trade.commit.insist(
		() => decide(trade, (value) => decideJournal(value, trade.pointer.Token, "Aborted")),
		() => trade.commit.hasEditsOnTop(),
	);
	return decided.success ? ok("aborted") : decided;
}

function decide<T extends object>(
	{ context: { store }, pointer }: RunningTrade<T>,
	change: (value: unknown) => JournalDecision,
): Result<JournalDecision> {
	return changeJournal(store, pointer.Key, change, COMMIT.decision);
}

function journalOf<T extends object>({ id, pointer, participants }: RunningTrade<T>): Journal {
	const entries: Record<string, Journal["Entries"][string]> = {};
	const userIds = new Array<number>();
	for (const participant of participants) {
		entries[participant.profile.key] = participant.entry(id);
		for (const userId of participant.profile.userIds()) userIds.push(userId);
	}
	return {
		Kind: JOURNAL_KIND,
		Token: pointer.Token,
		Id: id,
		State: "Preparing",
		Entries: entries,
		Settled: {},
		Meta: { UserIds: userIds },
	};
}

/**
 * Returns true if a participant's record has the trade's id, which only a committed trade stores. This shows the
 * outcome after another server has finished the trade and removed its journal. Yields.
 */
function hasCommitted<T extends object>({ context, id, participants }: RunningTrade<T>): boolean {
	return participants.some(({ profile }) => {
		const found = readRecord(context.store, profile.key);
		if (!found.success || found.value === undefined) return false;
		const shape = shapeOf(found.value.value);
		return shape.kind === "record" && hasId(shape.record, id);
	});
}
