import { DeepReadonly } from "../data/deepReadonly";
import { BatonError } from "../errors";
import { GatedData } from "../record/dataGate";
import { StoredMessage, StoredMeta } from "../record/types";
import { Changes } from "../util/changes";
import { ReacquireHooks } from "./adoption";
import { HeldLock } from "./ledger";
import { LiveData } from "./liveData";
import { Profile } from "./profile";
import { SessionInbox } from "./sessionInbox";
import { SessionLock } from "./sessionLock";
import { SessionState } from "./state";
import { SessionWrites } from "./writer";

/**
 * A record under this server's session lock, as its driver sees it. The game has its {@link Profile}, and commits have
 * its `CommitSide`. A method yields only if it says so.
 */
export interface Session<T extends object> {
	readonly key: string;
	readonly profile: Profile<T>;
	readonly state: SessionState;
	/** Wakes the threads that wait for this key's state to change. */
	readonly changes: Changes;
	readonly live: Pick<LiveData<DeepReadonly<T>>, "latest" | "stable" | "change">;
	readonly lock: SessionLock;
	readonly inbox: SessionInbox<T>;
	readonly writes: SessionWrites;
	/** Starts the writes that a load makes necessary. `idleSeconds`: how long the record was not written before it. */
	finishLoad(loaded: Loaded<T>, idleSeconds: number | undefined): void;
	/** Gives the profile to a player, or to a load by hand. Without `userIds`, they stay. */
	assign(player: Player | undefined, userIds?: ReadonlyArray<number>): void;
	/** Tells the game that another server asks for the record. */
	requestRelease(requester: string): void;
	/** Whether a player who is back gets this same session: it is leaving with its data, and the last try failed. */
	isRetained(): boolean;
	/** Continues a retained session under a fresh token. Yields, `seconds` at most. Returns whether it goes on. */
	adopt(seconds: number): boolean;
	/** Ends the session as soon as no commit has it. Calling it again does nothing. */
	leave(): void;
	/** The server closes, and waits no longer for the session's commit. */
	cut(): void;
	/** Why an edit is refused; undefined while none is. */
	editError(): BatonError | undefined;
	/** Why the profile is not given out any more: it is closed, or its release waits for a commit. Else undefined. */
	goneError(): BatonError | undefined;
	/** Whether edits were dropped with a commit that could not finish. */
	hasDroppedEdits(): boolean;
	/** Whether the lock is given up or lost, so that no write under it can land any more. */
	hasEnded(): boolean;
}

/** What a session tells its driver, and asks of it. Nothing here yields. */
export interface SessionOwner extends ReacquireHooks {
	/** A commit could not finish, and the session has to end. */
	readonly onBarred: () => void;
	/** The session is over; `lost` says why where it was not released. */
	readonly onEnded: (lost: BatonError | undefined) => void;
}

/** What a load has found under the lock that it took. */
export interface Loaded<T extends object> extends GatedData<T> {
	readonly key: string;
	/** User ids for every write; undefined keeps the stored ones. */
	readonly userIds?: ReadonlyArray<number>;
	readonly lock: HeldLock;
	readonly meta: StoredMeta;
	/** Waiting messages whose effect the data have already. */
	readonly taken?: ReadonlyArray<StoredMessage>;
}

/** Whether the driver's lookups return its profile. One that waits to be released may accept edits although it is not active. */
export function isInUse<T extends object>(session: Session<T>): boolean {
	return session.profile.active || session.editError() === undefined;
}
