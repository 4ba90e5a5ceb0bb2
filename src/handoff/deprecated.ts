import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { Result } from "../result";
import { Signal } from "../util/signal";
import { FoundTails, Generation, LockedKey } from "../wal/generation";
import { MemorySet } from "./memoryDriver";
import { RequestMessage } from "./wire";

// Releases up to 0.4.0 exposed Baton's internal objects through `Handoff`. These interfaces list the members that were
// released, so those keep working and later ones stay private. Never add, rename or remove a member.

type StoredLog = Generation | "none" | "failed";

interface ReleasedProof extends Omit<FoundTails, "entry"> {
	readonly tails?: Generation;
	readonly since: number;
	readonly at: number;
	readonly lag?: number;
}

/** @deprecated Internal to Baton. Use `Handoff.isAlive`, `flag` and `reachesMemory`. */
export interface ReleasedPresence {
	epoch: number;
	isFailing: boolean;
	readonly pace: {
		note(seconds: number): void;
		steadyLimit(): number;
		lastLimit(): number;
		safeLimit(): number;
		lag(): number;
	};
	beat(): MemorySet | undefined;
	settle(): boolean;
	stayWithdrawn(): void;
	flag(): boolean;
	numberOf(jobId: string): number | "none" | "failed";
	findsItself(): boolean;
	readItself(): "current" | "behind" | "doubtful";
	isShutOut(): boolean;
	probe(jobId: string): boolean;
	findsRival(): boolean;
	canJudge(): boolean;
	silenceSeconds(): number;
	stop(): void;
	remove(): void;
	isLost(): boolean;
}

/** @deprecated Internal to Baton. Use `health()` to monitor the write-ahead log. */
export interface ReleasedTails {
	readonly onCollect: Signal<[]>;
	readonly scanned: Set<string>;
	enable(usesHttp?: boolean): void;
	touch(slot: object, hasNewData: boolean): void;
	leave(slot: object, isErased?: boolean): void;
	write(hasBeaten: boolean): void;
	writeAhead(needsNew: boolean, slot?: object): boolean;
	writeAllAhead(): void;
	isCurrent(slot: object | undefined): boolean;
	hasUnscannedAhead(): boolean;
	covers(slot: object): boolean;
	catchUp(): void;
	reportSlowCommit(detail: string): void;
	isFailing(): boolean;
	reserveMark(slot: object, bytes: number): boolean;
	writeMark(slot: object): boolean;
	forget(): void;
	skip(): void;
	hurry(): () => void;
	stop(): void;
	remove(): void;
	stepAside(): void;
	hear(owner: object): void;
	goAhead(needsNew: boolean, owner?: object): boolean;
	isNewest(owner: object | undefined): boolean;
	hasRoomFor(bytes: number): boolean;
	read(jobId: string): StoredLog;
	close(jobId: string, seen: number): Generation | undefined;
}

/** @deprecated Internal to Baton. Use `driver.peek` to read a profile with its unsaved changes. */
export interface ReleasedPeers {
	readonly spills: Store;
	readEntry(jobId: string): StoredLog;
	read(jobId: string): Result<FoundTails>;
	closeEntry(jobId: string, seen: Generation): Generation | undefined;
	renew(jobId: string, seen: Generation): void;
	closeSpill(jobId: string, entry: StoredLog): Result<FoundTails>;
	discard(jobId: string, tail: LockedKey): void;
	erase(jobId: string, profile: LockedKey): Result<undefined>;
	retire(jobId: string, seen: Generation): boolean;
}

/** @deprecated Internal to Baton. Attached drivers sweep automatically. */
export interface ReleasedSweep {
	readonly finishers: Map<string, (key: string, jobId: string, tails: FoundTails, isWanted?: boolean) => boolean>;
	start(): void;
	stop(): void;
	plan(jobId: string, seconds?: number, needsClaim?: boolean): void;
	call(jobId: string): void;
}

/** @deprecated Internal to Baton. Use `Handoff.request`. */
export interface ReleasedRequestBox {
	leave(holder: string, request: Omit<RequestMessage, "T" | "R">): void;
	listen(holdsLocks: () => boolean): void;
	stop(): void;
}

/** @deprecated Internal to Baton. Use `Handoff.isAlive`. */
export interface ReleasedLifeWatch {
	death?: ReleasedProof;
	entry?: Generation;
	failure?: BatonError;
	isLooking(): boolean;
	wait(onDeath: () => void): () => void;
	verdict(seconds?: number, operation?: object): ReleasedProof | "alive" | undefined;
	graceSeconds(): number;
	stretch(seconds: number): number;
	tailsByAge(deadline: number, operation?: object): Result<FoundTails | "alive" | "cancelled">;
	isBack(silentAt: number): boolean | undefined;
	confirms(death: ReleasedProof): () => boolean;
	watchSilence(): { readonly holds: () => boolean; readonly stop: () => void };
	readEntry(): StoredLog;
	isSilent(): boolean;
	isSilentSince(moment: number): boolean;
	doubt(): void;
}
