import { Server } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";

/** The guarantees that apply to the edits of one store on one server. */
export interface Terms {
	/** `lockless` edits wait for a flush. A `commit` or `message` is stored by its own call, and may fail. */
	readonly kind: "session" | "lockless" | "commit" | "message";
	readonly hasTails: boolean;
	/** The period of saves or flushes, if it is not Baton's default. */
	readonly saveSeconds?: number;
	readonly isDropIn?: boolean;
	/** For an edit that adds a large value: the size of the profile with it. */
	readonly bytes?: number;
	/** True if the edit only adds a large string, which a drop-in can leave out alone (rule S34). */
	readonly isLargeText?: boolean;
}

/** A write that has stored an edit. */
export interface Landing {
	readonly at: number;
	readonly place: "record" | "primary" | "spill" | "logged release";
	/** When the write left its server with its value: the last run of its transform. */
	readonly sentAt: number;
}

/** The write that has ended a server's lock. */
export interface Take {
	readonly at: number;
	readonly by?: Server;
	/** True if the holder has released the lock itself. */
	readonly isRelease: boolean;
	readonly isOverwrite: boolean;
	/** True if a replay of a redo record has fenced the lock. */
	readonly isFence: boolean;
	readonly call?: TraceCall;
	/** When this write's transform last ran. */
	readonly decidedAt: number;
	/** The holder's keys, including this one, whose locks could only expire at that time, and had not yet. */
	readonly young: ReadonlyArray<string>;
	/** When that server next acquired the lock. */
	regainedAt?: number;
	/** If it is a redo record's prepare: the write that has removed the fenced lock. */
	removal?: Pick<Take, "by" | "call">;
}

/** One change of one record, and the writes that have stored it. */
export interface Edit {
	/** The edit's name in the data. It is unique in its record. */
	readonly id: defined;
	readonly key: string;
	readonly server: Server;
	readonly terms: Terms;
	readonly at: number;
	/** The first write that stored it anywhere, and the first that stored it in the record. */
	landed?: Landing;
	saved?: Landing;
	/** When the record's data first had it. Until then, a message waits in the inbox. */
	appliedAt?: number;
	/** When the edit was last written to the primary log, and which logs have it now. */
	enteredAt?: number;
	isEntered?: boolean;
	isSpilled?: boolean;
	isReleaseLogged?: boolean;
	/** True if a recovering server would find the edit in one of the logs. */
	isKept?: boolean;
	/** Set if only a redo record has had it: that record's keys, and when its server withdrew it. */
	redoKeys?: ReadonlyArray<string>;
	revokedAt?: number;
	/** When the edit moved from a redo record to an ordinary tail. */
	leftRedoAt?: number;
	/** When it was first in a redo record that nobody could store, because one of its locks was gone. */
	overruledAt?: number;
	/** True if the spill log has the edit only in a redo record. */
	isSpilledInRedo?: boolean;
	/** When the primary log last got the edit in a later generation than the spill's. */
	supersededAt?: number;
	/** The first acknowledged log write that had the edit, or else the last one. */
	carrier?: TraceCall;
	/** When the edit's own server removed it from the last log that had it, before the record had it. */
	erasedAt?: number;
	/** Set once the record is no longer locked by its server. */
	take?: Take;
	/** An earlier write that ended the lock, after which its server got the lock back. */
	lapse?: Take;
	/** When a call reported that the edit is stored. */
	confirmedAt?: number;
	/** The start of a restore, erasure or offline edit that replaced the data without having read this edit. */
	overwrittenAt?: number;
	/** Whether `onLockLost` has fired for its session. */
	isLockLossReported?: boolean;
	/** True if the edit was never stored, and another holder's edit has its id. */
	isRedone?: boolean;
	/** True if a load has lacked the edit, and that loss has been checked. */
	isLost?: boolean;
}

/** A rule that was broken. */
export interface Alarm {
	readonly rule: "deadline" | "progress" | "kept" | "ahead" | "dropped" | "told";
	readonly at: number;
	readonly key: string;
	readonly text: string;
	readonly server: Server;
	readonly edit?: Edit;
}

/** Returns true if the lock ended without its holder's knowledge: through another server, or a late release. */
export function isUnawares({ take, at }: Pick<Edit, "take" | "at">): boolean {
	return take !== undefined && (!take.isRelease || (take.call ?? take).at <= at);
}

export function describe({ id, server, at, terms }: Edit): string {
	const what = terms.kind === "session" || terms.kind === "lockless" ? "edit" : terms.kind;
	return string.format("%s %s of %s, made at %.3f,", what, tostring(id), server.name, at);
}
