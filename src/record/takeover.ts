import { StoppedProof } from "./ownership";
import { StoredTail } from "./tail";
import { StoredLock } from "./types";

/** Why a write may take another server's lock, and what that server had not saved. */
export interface Takeover {
	/** Left out if the lock goes by its age. */
	readonly proof?: StoppedProof;
	/** Token of a lock that may go by its age, since its holder does not beat, or cannot be told to. */
	readonly silentToken?: string;
	/** Whether all this is still so. Once it is not, the holder may have a newer tail. Does not yield. */
	readonly holds: () => boolean;
	readonly tail?: StoredTail;
	/** Why a newer tail may be missing. */
	readonly gap?: string;
	/** Given if the tail is a part of one. */
	readonly will?: Will;
}

/** The latest data of all participants of a server's passed commits, as one generation has them (rule E15). */
export interface Will {
	/** Names its marker. */
	readonly id: string;
	readonly jobId: string;
	readonly heirs: ReadonlyArray<{ readonly driver: string; readonly key: string; readonly tail: StoredTail }>;
}

/** Names this very lock in a proof. Pure. */
export function proofOf({ JobId, Token, Turn, Seq, Time }: StoredLock): StoppedProof {
	return { jobId: JobId, token: Token, turn: Turn, seq: Seq, time: Time };
}
