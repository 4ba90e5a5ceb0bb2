import { BatonError } from "../errors";
import { ResolverContext } from "../recovery/context";
import { Changes } from "../util/changes";
import { BackOff, doubling, pauseAfter } from "../util/retry";
import { Waiter } from "../util/waiter";
import { keepWorking } from "../util/worker";
import { Archive } from "./archive";
import { crowdedOut } from "./escrowErrors";
import { Batch, KeyCall, TrackedAsk } from "./keyCall";
import { ANSWER_BYTES, Ask, Turn, Verdict } from "./turn";
import { workOf } from "./work";

/** How long a turn waits for requests whose payment is being saved, in seconds. */
const GATHER_SECONDS = 0.5;
/** Removals join the next write, or go alone after once to twice so many seconds. */
const REMOVAL_SECONDS = 60;
/** How often removals alone are tried. Then they are left to the sweep. */
const REMOVAL_TRIES = 5;
/** A call cancels after so many runs, and is more stubborn for a request that has waited so long. */
const RUNS = { max: 3, stubborn: 10, afterSeconds: 20 };
/** The longest pause after a turn that has left requests: it doubles from the first to the last. Successors have the slow one. */
const PAUSE = { first: 1, last: 4, slow: 60 };

/** One request to one key. */
export interface Question extends Pick<Ask, "id" | "decide" | "needsFence"> {
	/** Of the origin: when it stops deciding, on the platform's clock. */
	readonly deadline?: number;
	/** Whether anybody still waits for the verdict. */
	readonly isWanted: () => boolean;
	/** Hears each failure. Must not yield. */
	readonly onSetback?: (cause: BatonError) => void;
}

/** A verdict that needs no further look. */
export type FinalVerdict = Exclude<Verdict, { readonly kind: "refused" | "forgotten" }> | { readonly kind: "refused" };

interface Asked extends TrackedAsk, Omit<Question, "decide"> {
	decide?: Ask["decide"];
	readonly since: number;
	/** Undefined from it: nobody wants it any more. */
	readonly verdict: Waiter<Verdict | undefined>;
	/** The last failure, and why the origin has given up. */
	cause?: BatonError;
}

/** What a queue needs of its store. Nothing here yields. */
export interface QueueParts {
	readonly context: ResolverContext<object>;
	readonly archive: Archive;
	readonly isLoadedHere: (key: string) => boolean;
	/** Yields while payments are being saved, until `deadline` at most. */
	readonly awaitPayments: (deadline: number) => void;
	/** A server has to wait about so many seconds for a turn at this key. */
	readonly onWait: (key: string, seconds: number) => void;
	/** The queue has nothing left to do, and must not be used again. */
	readonly onIdle: (key: string) => void;
}

/** All that this server has for one shared key. It makes one call at a time, which carries everything. */
export class KeyQueue {
	private asks: ReadonlyArray<Asked> = [];
	private readonly settled = new Set<string>();
	private readonly archived = new Set<string>();
	/** On the platform's clock: when removals go alone, and when this server's booked turn comes. */
	private removalAt = math.huge;
	private turnAt = 0;
	/** When a turn follows one that has left something. */
	private retryAt = 0;
	/** Turns in a row that have left something. */
	private losses = 0;
	/** The key's `Seq`, and the time, when this server began to wait for a write. */
	private waitingFrom?: { readonly seq: number; readonly at: number };
	private isCrowded = false;
	private isArchiving = false;
	private isRunning = false;
	private readonly changes: Changes;
	private readonly call: KeyCall<Asked>;

	public constructor(
		private readonly parts: QueueParts,
		private readonly key: string,
	) {
		const { context } = parts;
		this.changes = new Changes(context.store.platform);
		this.call = new KeyCall({
			context,
			key,
			isLoadedHere: () => parts.isLoadedHere(key),
			nextBatch: () => this.nextBatch(),
			onAnswer: (batch, done, isDone) => this.onAnswer(batch, done, isDone),
			onNoRoom: (seconds) => {
				const { clock, random } = context.store.platform;
				// All servers that wait find the same moment.
				this.turnAt = clock() + math.min(seconds, PAUSE.slow) + PAUSE.last * random();
			},
		});
	}

	/** Yields until the verdict is final. Undefined once it is no longer wanted. */
	public ask(question: Question): FinalVerdict | undefined {
		const { platform } = this.parts.context.store;
		const asked: Asked = { ...question, since: platform.clock(), verdict: new Waiter(platform) };
		this.asks = [...this.asks, asked];
		// The slow pause of an old request must not hold up a new one.
		if (this.retryAt > platform.clock() + PAUSE.last)
			this.retryAt = platform.clock() + PAUSE.first * platform.random();
		this.wake();
		if (question.deadline !== undefined) {
			asked.verdict.wait(question.deadline - platform.clock());
			this.withdraw(asked);
		}
		const verdict = asked.verdict.wait();
		if (verdict?.kind === "closed") return { kind: "closed", cause: verdict.cause ?? asked.cause };
		return verdict?.kind === "forgotten" ? this.lookUp(asked) : (verdict as FinalVerdict | undefined);
	}

	/** The origin has stored a request's settlement, so the key need not keep its answer. Does not yield. */
	public forget(id: string): void {
		const { clock, random } = this.parts.context.store.platform;
		this.settled.add(id);
		const seconds = this.isCrowded ? 0 : REMOVAL_SECONDS * (1 + random());
		this.removalAt = math.min(this.removalAt, clock() + seconds);
		this.wake();
	}

	/** The origin stops deciding. Unless a run has granted the request, the key need not be asked. Does not yield. */
	private withdraw(asked: Asked): void {
		if (asked.verdict.resolved || asked.decide === undefined) return;
		asked.decide = undefined;
		asked.cause ??= crowdedOut({ store: this.parts.context.store.name, key: this.key });
		if (asked.grantedOn === undefined) this.answer(asked, { kind: "closed" });
	}

	/** Yields. The key has been read before, so an answer that it has lost is in the archive by now. */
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
		// Deferred, since the asker may come back to this queue.
		this.parts.context.store.platform.task.defer(() => asked.verdict.resolve(verdict));
	}

	private wake(): void {
		if (this.isRunning) return this.changes.tell();
		this.isRunning = true;
		workOf(this.parts.context.store.platform).start(
			() => keepWorking(this.parts.context.store.platform, () => this.turn()),
			() => this.changes.tell(),
		);
	}

	/** Takes a turn, or waits for one. Yields. Returns false once nothing is left, and the booked turn has passed. */
	private turn(): boolean {
		const { context, awaitPayments, onIdle } = this.parts;
		const { platform } = context.store;
		const work = workOf(platform);
		const hasRemovals = !this.settled.isEmpty() || !this.archived.isEmpty();
		const removalAt = work.isClosing ? 0 : this.removalAt;
		const dueAt = math.max(this.turnAt, this.retryAt, this.asks.isEmpty() && hasRemovals ? removalAt : 0);
		const hasWork = hasRemovals || !this.asks.isEmpty();
		if (dueAt > platform.clock() && (hasWork || !work.isClosing)) this.changes.wait(dueAt - platform.clock());
		else if (hasWork) {
			// Requests that are saved in this frame come along.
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
		const setback = this.call.run();
		if (setback !== undefined) {
			for (const asked of this.asks) {
				asked.cause = setback.cause;
				asked.onSetback?.(setback.cause);
				if (setback.isFinal) this.withdraw(asked);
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

	private onAnswer(batch: Batch<Asked>, done: Turn<Asked>, isDone: boolean): void {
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

	/** Servers that lose every race book no turn. They can tell the crowd only by the writes that pass them. */
	private noteLoad({ found, answerBytes }: Turn<Asked>, isDone: boolean): void {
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
