import { Handoff } from "../handoff/handoff";
import { PlayedWeek } from "../record/tail";
import { RecordContext } from "../recovery/context";
import { OpenTrades } from "../recovery/openTrades";
import { Tails } from "../tails/tails";

/** What a session needs of its driver. */
export interface SessionContext<T extends object> extends RecordContext<T> {
	/** The option `lockTtlSeconds`. */
	readonly ttlSeconds: number;
	readonly trades: OpenTrades;
	readonly handoff?: Pick<Handoff, "flag" | "reachesMemory">;
	/** Where sessions keep their unsaved changes, once handoff is on. Left out with `tails: false`. */
	readonly tails?: Tails;
	/** Given if records are shared with another library. */
	readonly foreign?: object;
	/** Whether an announced restart is a few seconds away. Then no trade or transaction begins. */
	readonly isRestarting: boolean;
	/** Whether the driver is closing. */
	readonly isClosing: boolean;
	/** With a weekly leaderboard: what the tail of a key has to tell whoever recovers it. Does not yield. */
	readonly playedWeek?: (key: string, userIds?: ReadonlyArray<number>) => PlayedWeek | undefined;
}
