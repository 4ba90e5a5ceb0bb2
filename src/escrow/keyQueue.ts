import { BatonError } from "../errors";
import { ResolverContext } from "../recovery/context";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { deferWithFallback } from "../util/threads/defer";
import { runRestartable } from "../util/threads/restartable";
import { BackOff, doubling, pauseAfter } from "../util/threads/retry";
import { keepWorking } from "../util/threads/worker";
import { Waiter } from "../util/waiter";
import { Archive } from "./archive";
import { crowdedOut } from "./escrowErrors";
import { escrowThreadsOf } from "./escrowThreads";
import { ANSWER_BYTES, KeyRequest, KeyUpdate, Verdict } from "./keyUpdate";
import { Batch, KeyUpdater, TrackedRequest } from "./keyUpdater";

/** How long a turn waits for requests whose payment is being saved, in seconds. */
const GATHER_SECONDS = 0.5;
/** Deletions of answers join the next write. Without one, they are sent after one to two times this delay. */
const REMOVAL_SECONDS = 60;
/** The attempts for a write that only deletes answers. After that, the archive sweep removes them. */
const REMOVAL_TRIES = 5;
/** The write conflicts allowed per update: `max`, or `stubborn` once a request has waited `afterSeconds`. */
const RUNS = { max: 3, stubborn: 10, afterSeconds: 20 };
/**
 * The backoff in seconds after a turn that leaves requests undecided. It doubles from `first` to `last`, or to `slow`
 * if only old requests remain.
 */
const PAUSE = { first: 1, last: 4, slow: 60 };

/** One request to one key. */
export interface QueuedRequest extends Pick<KeyRequest, "id" | "decide" | "needsFence"> {
	/** When to stop trying to decide the request, on the platform's clock. Only the session that made it sets this. */
	readonly deadline?: number;
	/** Whether anybody still waits for the verdict. */
	readonly isWanted: () => boolean;
	/** Called after each failure. Must not yield. */
	readonly onSetback?: (cause: BatonError) => void;
}

/** A verdict that needs no lookup in the archive. */
export type FinalVerdict = Exclude<Verdict, { readonly kind: "refused" | "forgotten" }> | { readonly kind: "refused" };

interface Asked extends TrackedRequest, Omit<QueuedRequest, "decide"> {
	decide?: KeyRequest["decide"];
	readonly since: number;
	/** Resolves to undefined if the verdict is no longer wanted. */
	readonly verdict: Waiter<Verdict | undefined>;
	/** The last failure, which is reported if the request is withdrawn. */
	cause?: BatonError;
}

/** What a queue needs of its store. Nothing here yields. */
export interface QueueParts {
	readonly context: ResolverContext<object>;
	readonly archive: Archive;
	readonly isLoadedHere: (key: string) => boolean;
	/** Yields while payments are being saved, until `deadline` at most. */
	readonly awaitPayments: (deadline: number) => void;
	/** Called with the estimated wait for a turn at `key`. */
	readonly onWait: (key: string, seconds: number) => void;
	/** The queue has nothing left to do, and must not be used again. */
	readonly onIdle: (key: string) => void;
}

/** Batches this server's requests for one shared key. Servers take turns, and each sends one update per turn. */
export class KeyQueue {
	private asks: ReadonlyArray<Asked> = [];
	private readonly settled = new Set<string>();
	private readonly archived = new Set<string>();
	/** When to send deletions on their own, and when this server's reserved turn begins, on the platform's clock. */
	private removalAt = math.huge;
	private turnAt = 0;
	/** When to retry after a turn that left work undone. */
	private retryAt = 0;
	/** The number of consecutive turns that left work undone. */
	private losses = 0;
	/** The key's `Seq`, and the time, when this server began to wait for a write. */
	private waitingFrom?: { readonly seq: number; readonly at: number };
	private isCrowded = false;
	private isArchiving = false;
	private isRunning = false;
	private readonly changes: ConditionVariable;
	private readonly call: KeyUpdater<Asked>;

	public constructor(
		private readonly parts: QueueParts,
		private readonly key: string,
	) {
		const { context } = parts;
		this.changes = new ConditionVariable(context.store.platform);
		this.call = new KeyUpdater({
			context,
			key,
			isLoadedHere: () => parts.isLoadedHere(key),
			nextBatch: () => this.nextBatch(),
			onAnswer: (batch, done, isDone) => this.onAnswer(batch, done, isDone),
			onNoRoom: (seconds) => {
				const { clock, random } = context.store.platform;
				// Add jitter, because all waiting servers compute the same time.
				this.turnAt = clock() + math.min(seconds, PAUSE.slow) + PAUSE.last * random();
			},
		});
	}

	/** Queues a request and yields until its verdict is final. Returns undefined if that is no longer wanted. */
	public ask(request: QueuedRequest): FinalVerdict | undefined {
		const { platform } = this.parts.context.store;
		const asked: Asked = { ...request, since: platform.clock(), verdict: new Waiter(platform) };
		this.asks = [...this.asks, asked];
		// An old request's long backoff must not delay a new one.
		if (this.retryAt > platform.clock() + PAUSE.last)
			this.retryAt = platform.clock() + PAUSE.first * platform.random();
		this.wake();
		if (request.deadline !== undefined) {
			asked.verdict.wait(request.deadline - platform.clock());
			this.withdraw(asked);
		}
		const verdict = asked.verdict.wait();
		if (verdict?.kind === "closed") return { kind: "closed", cause: verdict.cause ?? asked.cause };
		return verdict?.kind === "forgotten" ? this.lookUp(asked) : (verdict as FinalVerdict | undefined);
	}

	/**
	 * Schedules the deletion of an answer, once the session that made the request has saved its settlement. Does not
	 * yield.
	 */
	public forget(id: string): void {
		const { clock, random } = this.parts.context.store.platform;
		this.settled.add(id);
		const seconds = this.isCrowded ? 0 : REMOVAL_SECONDS * (1 + random());
		this.removalAt = math.min(this.removalAt, clock() + seconds);
		this.wake();
	}

	/** Stops trying to decide a request. Closes it at once, unless a grant may have been stored. Does not yield. */
	private withdraw(asked: Asked): void {
		if (asked.verdict.resolved || asked.decide === undefined) return;
		asked.decide = undefined;
		asked.cause ??= crowdedOut({ store: this.parts.context.store.name, key: this.key });
		if (asked.grantedOn === undefined) this.answer(asked, { kind: "closed" });
	}

	/**
	 * Looks up an answer that the key no longer has. Answers are archived before deletion, so none is missed. Yields.
	 */
	private lookUp(asked: Asked): FinalVerdict | undefined {
		const { context, archive } = this.parts;
		const closed: FinalVerdict = { kind: "closed", cause: asked.cause };
		if (asked.deadline !== undefined && asked.grantedOn === undefined) return closed;
		const backOff = new BackOff(doubling(PAUSE.first, PAUSE.slow));
		while (asked.isWanted()) {
			const found = archive.find(asked.id);
			if (found.success) return found.value !== undefined ? { kind: "granted", answer: found.value } : closed;
			asked.onSetback?.(found.error);
			context.store.platform.task.wait(backOff.next());
		}
		return undefined;
	}

	private answer(asked: Asked, verdict: Verdict | undefined): void {
		this.asks = this.asks.filter((other) => other !== asked);
		// Deferred, because the resumed caller may reenter this queue.
		deferWithFallback(this.parts.context.store.platform.task, () => asked.verdict.resolve(verdict));
	}

	private wake(): void {
		if (this.isRunning) return this.changes.tell();
		this.isRunning = true;
		const { platform } = this.parts.context.store;
		escrowThreadsOf(platform).start(
			() => runRestartable(platform.task, () => keepWorking(platform, () => this.turn())),
			() => this.changes.tell(),
		);
	}

	/** Takes a turn, or waits for one. Yields. Returns false once nothing is left, and the booked turn has passed. */
	private turn(): boolean {
		const { context, awaitPayments, onIdle } = this.parts;
		const { platform } = context.store;
		const threads = escrowThreadsOf(platform);
		const hasRemovals = !this.settled.isEmpty() || !this.archived.isEmpty();
		const removalAt = threads.isClosing ? 0 : this.removalAt;
		const dueAt = math.max(this.turnAt, this.retryAt, this.asks.isEmpty() && hasRemovals ? removalAt : 0);
		const hasWork = hasRemovals || !this.asks.isEmpty();
		if (dueAt > platform.clock() && (hasWork || !threads.isClosing)) this.changes.wait(dueAt - platform.clock());
		else if (hasWork) {
			// Wait a frame, so that other requests saved in this frame join the batch.
			platform.task.wait();
			awaitPayments(platform.clock() + GATHER_SECONDS);
			this.takeTurn();
		} else if (this.isArchiving) this.changes.wait();
		else {
			onIdle(this.key);
			return false;
		}
		return true;
	}

	private takeTurn(): void {
		const { clock, random } = this.parts.context.store.platform;
		for (const asked of this.asks) if (!asked.isWanted()) this.answer(asked, undefined);
		if (this.asks.isEmpty() && this.settled.isEmpty() && this.archived.isEmpty()) return;
		this.losses += 1;
		const failure = this.call.run();
		if (failure !== undefined) {
			for (const asked of this.asks) {
				asked.cause = failure.cause;
				asked.onSetback?.(failure.cause);
				if (failure.isFinal) this.withdraw(asked);
			}
		}
		if (this.losses === 0) return;
		if (this.asks.isEmpty() && this.losses >= REMOVAL_TRIES) {
			this.settled.clear();
			this.archived.clear();
		}
		const isUrgent = this.asks.some(({ since }) => clock() - since < PAUSE.slow);
		const longest = pauseAfter(doubling(PAUSE.first, isUrgent ? PAUSE.last : PAUSE.slow), this.losses);
		this.retryAt = clock() + longest * random();
	}

	private nextBatch(): Batch<Asked> {
		const { asks } = this;
		const waited = asks.isEmpty() ? 0 : this.parts.context.store.platform.clock() - asks[0].since;
		const maxRuns = waited > RUNS.afterSeconds ? RUNS.stubborn : RUNS.max;
		return { asks, settled: [...this.settled], archived: [...this.archived], maxRuns };
	}

	private onAnswer(batch: Batch<Asked>, done: KeyUpdate<Asked>, isDone: boolean): void {
		const { store } = this.parts.context;
		this.noteLoad(done, isDone);
		if (!isDone) return;
		const booked = done.write?.Meta.Escrow?.Next;
		if (booked !== undefined && store.traits.isDataStore)
			this.turnAt = store.platform.clock() + math.min(booked - (store.now() ?? booked), PAUSE.slow);
		for (const id of batch.settled) this.settled.delete(id);
		for (const id of batch.archived) this.archived.delete(id);
		if (this.settled.isEmpty() && this.archived.isEmpty()) this.removalAt = math.huge;
		if (batch.asks.every((asked) => done.verdicts.has(asked))) this.losses = 0;
		for (const asked of batch.asks) if (done.verdicts.has(asked)) this.answer(asked, done.verdicts.get(asked));
		if (done.claimed !== undefined && !this.isArchiving) this.archive(done.claimed);
	}

	/**
	 * Estimates the wait at this key. Servers whose writes always conflict reserve no turn, so also count how long
	 * other servers' writes have been overtaking this one's.
	 */
	private noteLoad({ found, answerBytes }: KeyUpdate<Asked>, isDone: boolean): void {
		const { store } = this.parts.context;
		const now = store.platform.clock();
		const from = this.waitingFrom ?? { seq: found.Seq, at: now };
		const booked = (found.Next ?? 0) - (store.now() ?? math.huge);
		if (store.traits.isDataStore)
			this.parts.onWait(this.key, math.max(booked, found.Seq > from.seq ? now - from.at : 0));
		this.waitingFrom = isDone ? undefined : from;
		this.isCrowded = answerBytes > ANSWER_BYTES / 2;
	}

	private archive(claimed: ReadonlyMap<string, defined>): void {
		this.isArchiving = true;
		this.parts.context.store.platform.task.spawn(() => {
			for (const id of this.parts.archive.keep(claimed)) this.archived.add(id);
			if (!this.archived.isEmpty()) this.removalAt = 0;
			this.isArchiving = false;
			this.changes.tell();
		});
	}
}
