import { Server } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";

/** What a game has been promised for the edits of one store on one server. */
export interface Terms {
	/** `lockless` edits wait for a flush. A `commit` or `message` is stored by its own call, and may fail. */
	readonly kind: "session" | "lockless" | "commit" | "message";
	readonly hasTails: boolean;
	/** The period of saves or flushes, if it is not left to Baton. */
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
	/** The holder has given it back itself. */
	readonly isRelease: boolean;
	readonly isOverwrite: boolean;
	readonly call?: TraceCall;
	/** When its transform last ran. */
	readonly decidedAt: number;
	/** The holder's keys, this one too, whose locks had to go by their age then, and were too young for that. */
	readonly young: ReadonlyArray<string>;
	/** When that server has next had the lock. */
	regainedAt?: number;
	/** If it is a redo record's prepare: the write that has removed the fenced lock. */
	removal?: Pick<Take, "by" | "call">;
}

/** One change of one record, and what the cloud has seen of it. */
export interface Edit {
	/** As the data name it. Unique in its record. */
	readonly id: defined;
	readonly key: string;
	readonly server: Server;
	readonly terms: Terms;
	readonly at: number;
	/** Its first landing anywhere, and its first in the record. */
	landed?: Landing;
	saved?: Landing;
	/** When its record's data first had it. A message waits beside them before. */
	appliedAt?: number;
	/** When it last landed in the primary log, and which places have it now. */
	enteredAt?: number;
	isEntered?: boolean;
	isSpilled?: boolean;
	isReleaseLogged?: boolean;
	/** Whether a taker would find it in one of them. */
	isKept?: boolean;
	/** If only a redo record has had it: that one's keys, and when its server has taken it back. */
	redoKeys?: ReadonlyArray<string>;
	revokedAt?: number;
	/** When an ordinary tail has taken it over from a redo record. */
	leftRedoAt?: number;
	/** When it was first in a redo record that nobody could store, because one of its locks was gone. */
	overruledAt?: number;
	/** Whether the spill has it only in a redo record. */
	isSpilledInRedo?: boolean;
	/** The first answered write of tails that had it, or else the last one. */
	carrier?: TraceCall;
	/** When its own server took it out of the last place that had it, before the record had it. */
	erasedAt?: number;
	/** Set once the record is no longer locked by its server. */
	take?: Take;
	/** An earlier such write, after which its server has got the lock back. */
	lapse?: Take;
	/** When a call has told that it is stored. */
	confirmedAt?: number;
	/** When the restore, erasure or offline edit began that has replaced the data without knowing of it. */
	overwrittenAt?: number;
	/** Whether `onLockLost` has fired for its session. */
	isLockLossReported?: boolean;
	/** It never landed, and another holder's edit has its id. */
	isRedone?: boolean;
	/** A load has lacked it, and that is judged. */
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

/** Whether the lock has ended behind its holder's back: by another, or by a release from before the profile went on. */
export function isUnawares({ take, at }: Pick<Edit, "take" | "at">): boolean {
	return take !== undefined && (!take.isRelease || (take.call ?? take).at <= at);
}

export function describe({ id, server, at, terms }: Edit): string {
	const what = terms.kind === "session" || terms.kind === "lockless" ? "edit" : terms.kind;
	return string.format("%s %s of %s, made at %.3f,", what, tostring(id), server.name, at);
}
