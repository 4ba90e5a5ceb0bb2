import { Server } from "../../../kit/cloud/server";
import { Result } from "../../../src/result";
import { Edit } from "./edit";

/** The result of a commit's call. For a purchase, it says only whether the receipt was deferred. */
export type Answer = Result<unknown> | "put off" | undefined;

/** The interval in which the game sees the outcome of a commit that is not known to be stored. */
export interface CommitSpan {
	readonly server: Server;
	readonly keys: ReadonlyArray<string>;
	/** True if the commit has a lockless key or a message. */
	readonly reachesOut: boolean;
	readonly from: number;
	/** Infinite while the call runs, and after `undecided` until a participant's later edit is stored. */
	to: number;
	isAnswered?: boolean;
	/** The type of the error that ended the commit. */
	cause?: string;
}

/** Tracks each server's running commits, as its game sees them. Only those may delay edits. */
export class CommitSpans {
	private readonly all = new Array<CommitSpan>();
	private readonly undecided = new Set<CommitSpan>();

	/** Call this when a commit's function has returned an outcome. */
	public begin(server: Server, keys: ReadonlyArray<string>, sends = false): CommitSpan {
		const reachesOut = sends || keys.some((key) => key.sub(1, 5) === "Guild");
		const span = { server, keys, reachesOut, from: server.world.now(), to: math.huge };
		this.all.push(span);
		return span;
	}

	/** Call this when the commit's call has returned. */
	public answered(span: CommitSpan | undefined, answer: Answer): void {
		if (span?.to !== math.huge) return;
		const problem = answer !== "put off" && answer?.success === false ? answer.error : undefined;
		span.isAnswered = true;
		span.cause = answer === "put off" ? "undecided" : (problem?.cause ?? problem)?.type;
		if (answer === "put off" || problem?.type === "undecided") this.undecided.add(span);
		else span.to = span.server.world.now();
	}

	/** Ends the commits that a stored edit depends on. It depends on none whose session `isLostSince` its start. */
	public landed({ server, key, at }: Edit, isLostSince: (from: number) => boolean): void {
		for (const span of this.undecided) {
			if (span.server !== server || span.from >= at || !span.keys.includes(key) || isLostSince(span.from))
				continue;
			span.to = server.world.now();
			this.undecided.delete(span);
		}
	}

	/** The commits of a server that began by `beganBy` and were not over at `openAt`; with `key`, those of that record. */
	public during(server: Server, beganBy: number, openAt: number, key?: string): Array<CommitSpan> {
		return this.all.filter(
			({ server: of, from, to, keys }) =>
				of === server && from <= beganBy && to >= openAt && (key === undefined || keys.includes(key)),
		);
	}
}
