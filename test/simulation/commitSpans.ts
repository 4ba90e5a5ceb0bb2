import { Server } from "../../kit/cloud/server";
import { Result } from "../../src/result";
import { hasWarned } from "./notices";

/** What a commit's call has returned. A receipt tells only whether it is put off. */
export type Answer = Result<unknown> | "put off" | undefined;

/**
 * The errors with which a commit may end although edits are on top. `unresolved_transaction`: whoever took the
 * partner's lock has fenced the trade. `busy`: the others in a shared commit.
 */
const OVERRULED = ["aborted", "lock_lost", "tx_lock_lost", "unresolved_transaction", "busy"];

/** The time in which the outcome of a trade, transaction or purchase is shown, and not known to be durable. */
export interface CommitSpan {
	readonly server: Server;
	readonly keys: ReadonlyArray<string>;
	readonly from: number;
	/** Infinite while the call runs, and after `undecided` until a participant's later edit is stored. */
	to: number;
	/** False once its answer rules out a lost lock, an abort by another server, and a shutdown. */
	mayDrop?: boolean;
}

/** When each server had commits under way: its backlog may hold changes back only then. */
export class CommitSpans {
	private readonly all = new Array<CommitSpan>();
	private readonly undecided = new Set<CommitSpan>();

	/** A commit's function has returned an outcome. */
	public begin(server: Server, keys: ReadonlyArray<string>): CommitSpan {
		const span = { server, keys, from: server.world.now(), to: math.huge };
		this.all.push(span);
		return span;
	}

	/** Its call has answered. */
	public answered(span: CommitSpan | undefined, answer: Answer): void {
		if (span?.to !== math.huge) return;
		const problem = answer !== "put off" && answer?.success === false ? answer.error : undefined;
		const isDecided = answer !== "put off" && problem?.type !== "undecided";
		// With `rerun`, a member of a failed shared commit hears only that its session has ended since.
		const isRerun = problem?.type === "released";
		span.mayDrop =
			!isDecided || isRerun || span.server.closing || OVERRULED.includes((problem?.cause ?? problem)?.type ?? "");
		if (isDecided) span.to = span.server.world.now();
		else this.undecided.add(span);
	}

	/** A living server has stored an edit that was made at `madeAt`, so the commits below it are over. */
	public stored(server: Server, key: string, madeAt: number): void {
		for (const span of this.undecided) {
			if (span.server !== server || span.from >= madeAt || !span.keys.includes(key)) continue;
			span.to = server.world.now();
			this.undecided.delete(span);
		}
	}

	/** Whether an edit lay on top of a commit that was overruled or cut short, and its server has said that it is dropped. */
	public hasDropped({
		server,
		key,
		at,
	}: {
		readonly server: Server;
		readonly key: string;
		readonly at: number;
	}): boolean {
		const isUnfinished = this.all.some((span) => isBelow(span, server, at, at, key) && span.mayDrop !== false);
		return isUnfinished && hasWarned(server, at, `"${key}"`, "edits are dropped");
	}

	/** The first commit that began by `madeAt` and was not over at `at`; with `key`, the first of that participant. */
	public below(server: Server, madeAt: number, at: number, key?: string): CommitSpan | undefined {
		return this.all.find((span) => isBelow(span, server, madeAt, at, key));
	}
}

function isBelow(span: CommitSpan, server: Server, madeAt: number, at: number, key?: string): boolean {
	return (
		span.server === server && span.from <= madeAt && span.to >= at && (key === undefined || span.keys.includes(key))
	);
}
