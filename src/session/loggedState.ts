import { ProfileName } from "../editing/editedProfile";
import { settleDecided } from "../record/shape";
import { StoredTail, withTail } from "../record/tail";
import { StoredRecord } from "../record/types";
import { sameData } from "../util/sameData";
import { FoundTails, LoggedChanges, loggedChangesFor } from "../wal/generation";
import { LeaveChange } from "../wal/leaveCycle";
import { SessionContext } from "./context";
import { CONFLICT, withLeaveChanges } from "./leaveChanges";
import { Writer } from "./writes/writer";

/** What a {@link LoggedState} needs from its session. */
export interface LoggedHost {
	readonly context: Pick<SessionContext<object>, "store" | "jobId" | "gate">;
	readonly name: ProfileName;
	readonly writes: Pick<Writer<object>, "sequence" | "sender" | "unsaved">;
}

/**
 * A session's state in the stored log, to which a rewind returns it (rules T4.9 and T3.8). Each `record` still has the
 * session's lock. No method yields.
 */
export class LoggedState {
	public readonly redo: LoggedChanges["redo"];
	/** The session's tail without its redo part, which is replayed or abandoned. */
	private readonly tail: StoredTail | undefined;

	public constructor(
		private readonly host: LoggedHost,
		stored: FoundTails,
	) {
		const { context, name, writes } = host;
		const profile = { driver: context.store.place, key: name.key };
		const { tail, redo } = loggedChangesFor(context.jobId, stored, profile, writes.sequence.token());
		this.redo = redo;
		this.tail = tail && { ...tail, N: undefined };
	}

	/** Returns the record to release. It has the leave handlers' changes, `left`, unless {@link merged} refuses them. */
	public released(record: StoredRecord, left?: LeaveChange): StoredRecord {
		return (left && this.merged(record, left)) ?? this.recovered(record);
	}

	/** Returns the tail for the log from now on. It has the changes of `left` if it can, in case the release fails. */
	public nextTail(record?: StoredRecord, left?: LeaveChange): StoredTail | undefined {
		const { context, writes } = this.host;
		const merged = left && record && this.loggable(record, left);
		if (merged === undefined) return this.tail;
		const part = { data: merged.Data as object, migrations: context.gate.migrationNames, messages: this.tail?.I };
		return writes.unsaved.tailOf(part, false);
	}

	/** Returns the record with the changes of `left` for the log, or undefined if `record` is too old or refuses them. */
	public loggable(record: StoredRecord, left: LeaveChange): StoredRecord | undefined {
		return this.isCurrent(record) ? this.merged(record, left) : undefined;
	}

	/** Returns the recovered record with the changes of `left`, or undefined if those conflict or it would not load. */
	private merged(record: StoredRecord, [before, after]: LeaveChange): StoredRecord | undefined {
		const { context, name } = this.host;
		const logged = this.recovered(record);
		if (!sameData(logged.Meta.Migrations ?? [], context.gate.migrationNames)) return undefined;
		const result = { ...logged, Data: withLeaveChanges(logged.Data, before, after) };
		return result.Data !== CONFLICT && context.gate.fromRecord(name.key, result).success ? result : undefined;
	}

	/** Returns true if `record` recovers to the same data as it would with the session's last write applied. */
	public isCurrent(record: StoredRecord): boolean {
		const { sequence } = this.host.writes;
		const Data = sequence.bases[sequence.bases.size() - 1];
		const written = { ...record, Data, Lock: { ...record.Lock!, Seq: sequence.lastSent() } };
		return sameData(this.recovered(written).Data, this.recovered(record).Data);
	}

	/** Returns `record` as a crash recovery would leave it. */
	private recovered(record: StoredRecord): StoredRecord {
		return withTail(settleDecided(record, this.host.writes.sender.decisions.noted), record.Lock!, this.tail);
	}
}
