import { Handoff } from "../handoff/handoff";
import { PlayedWeek } from "../record/tail";
import { RecordContext } from "../recovery/context";
import { OpenTrades } from "../recovery/openTrades";
import { WriteAheadLog } from "../wal/writeAheadLog";

/** What a session needs from its driver. */
export interface SessionContext<T extends object> extends RecordContext<T> {
	/** The option `lockTtlSeconds`. */
	readonly ttlSeconds: number;
	readonly trades: OpenTrades;
	readonly handoff?: Handoff;
	/** The server's write-ahead log. Undefined while handoff is off, and with `tails: false`. */
	readonly tails?: WriteAheadLog;
	/** Set if the records are shared with ProfileStore or ProfileService. */
	readonly foreign?: object;
	/** True in the last seconds before an announced restart, when no trade or transaction may begin. */
	readonly isRestarting: boolean;
	readonly isClosing: boolean;
	/**
	 * Returns the last week in which a key's player played, and their final scores that the weekly leaderboard may
	 * still lack. These are logged with the session's changes, so that a crash does not lose them. Does not yield.
	 */
	readonly playedWeek?: (key: string, userIds?: ReadonlyArray<number>) => PlayedWeek | undefined;
}
