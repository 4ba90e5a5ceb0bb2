import { FinalScore, PlayedWeek } from "../record/tail";
import { Board } from "./board";
import { BoardEntry, Score } from "./boardStore";

/** An entry that this server has written, or has to write. */
export interface TrackedEntry extends BoardEntry {
	readonly board: Board;
	/** True if the entry is written or being written. */
	isSent: boolean;
	/** True for the score at the end of a week, which only an erasure replaces. */
	isFinal: boolean;
}

/** One user's entries for all of a driver's leaderboards. No method yields. */
export class UserEntries {
	/** The last week in which the user was seen on this server. */
	public playedWeek?: number;
	private entries = new Array<TrackedEntry>();

	public constructor(
		private readonly userId: number,
		private readonly boards: ReadonlyArray<Board>,
	) {}

	/** Recomputes the scores from the stored `data`, which is undefined if the record does not exist. */
	public observe(data: object | undefined): void {
		for (const board of this.boards) {
			const week = board.store.week();
			const score = data === undefined ? "erased" : board.scoreOf(this.userId, data);
			if (score !== undefined) this.put(board, week, score);
			if (score === "erased" && board.store.isWeekly) this.put(board, week - 1, score);
		}
	}

	/** Sets the final scores of `week` from `data`. */
	public endWeek(week: number, data: object, hasPlayed?: boolean): void {
		for (const board of this.boards) {
			const score = board.store.isWeekly ? board.scoreOf(this.userId, data) : undefined;
			if (score !== undefined) this.put(board, week, score, hasPlayed).isFinal = true;
		}
	}

	/** Returns what the write-ahead log needs so that another server can finish the user's week after a crash. */
	public forTail(): PlayedWeek | undefined {
		const { playedWeek } = this;
		if (playedWeek === undefined) return undefined;
		// Include this week's final scores even if written, since the game may reset the data in the last second.
		const finals = this.entries
			.filter(({ isFinal, isSent, week }) => isFinal && (!isSent || week === playedWeek))
			.map(({ board, week, score }): FinalScore => [board.store.name, week, tostring(score)]);
		return finals.isEmpty() ? [playedWeek] : [playedWeek, finals];
	}

	/** Restores a crashed server's {@link forTail} state. Pass `data` if that week has ended. */
	public fromTail([week, finals = []]: PlayedWeek, data: object | undefined): void {
		for (const [name, ended, score] of finals) {
			const board = this.boards.find(({ store }) => store.isWeekly && store.name === name);
			if (board !== undefined) this.put(board, ended, tonumber(score) ?? "none", true).isFinal = true;
		}
		if (data !== undefined) this.endWeek(week, data, true);
		this.playedWeek = math.max(this.playedWeek ?? week, week);
	}

	/** Forgets the written scores, which another server may have overwritten, so that they are written again. */
	public invalidate(): void {
		this.entries = this.entries.filter(({ isSent, isFinal }) => !isSent || isFinal);
	}

	/** Returns false once `entry` has been replaced or dropped, after which a late write of it may be wrong. */
	public has(entry: TrackedEntry): boolean {
		return this.entries.includes(entry);
	}

	/** Drops all but the final scores, because they cannot be checked against the record. */
	public abandon(): void {
		this.entries = this.entries.filter(({ isFinal }) => isFinal);
	}

	public unsent(): ReadonlyArray<TrackedEntry> {
		// Skip the week before last, whose store the current week reuses.
		return this.entries.filter(({ isSent, week, board }) => !isSent && week >= board.store.week() - 1);
	}

	private put(board: Board, week: number, score: Score, hasPlayed = this.playedWeek === week): TrackedEntry {
		const known = this.entries.find((entry) => entry.board === board && entry.week === week);
		if (known?.score === score && known.hasPlayed === hasPlayed) return known;
		if (known?.isFinal === true && score !== "erased") return known;
		const fresh = { board, week, score, hasPlayed, isSent: false, isFinal: false };
		this.entries = [...this.entries.filter((entry) => entry !== known), fresh];
		return fresh;
	}
}
