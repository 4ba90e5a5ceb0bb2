import { DelayStage, Fault, FaultPoint, Faults } from "./faults";
import { drawLegs, LatencyProfile, Legs, ServiceName } from "./latency";
import { Moments } from "./moments";
import { SeededRandom } from "./random";
import { Scheduler } from "./scheduler";
import { Runner, sleepForever } from "./tasks";
import { Trace, TraceCall } from "./trace";

/** The kind of an injected or network failure, which selects its error message. */
export type FailureKind = "failed" | "answerLost" | "throttled" | "unreachable";

/** Describes a service call to the request pipeline. */
export interface CallDescriptor {
	readonly service: ServiceName;
	readonly op: string;
	/** Data store, topic or map. */
	readonly store?: string;
	readonly key?: string;
	/** The error text of a failure. */
	readonly failureText: (kind: FailureKind) => string;
	/**
	 * Lets the call through at once or later (a queue), or refuses it with an error text. Runs when the call is made.
	 */
	readonly admit?: (proceed: () => void, refuse: (text: string) => void) => void;
	/** Runs just before the call returns or throws, even if its thread has been cancelled. */
	readonly onEnd?: () => void;
	/** Runs when the request reaches the service, unless a fault has stopped it. Throwing fails the call. */
	readonly arrive?: () => void;
	/** Returns true if the next stage runs a transform, which cannot happen while the server is paused or dead. */
	readonly needsServer?: () => boolean;
	/** Returns true if the call currently intends to write. Default: true for operations that always write. */
	readonly writes?: () => boolean;
	/** For an update whose conflicts cost time. */
	readonly race?: Race;
	/** True if the call has read from the server's cache, and so skips the `arrive` latency. */
	readonly isRead?: boolean;
	/** True if the call reads a missing key, which is slower. */
	readonly isMiss?: boolean;
}

/** Handles an update's write conflicts. If either function throws, the call fails. */
export interface Race {
	/** True if a conflict repeats the whole round trip, and false if only the part between the read and the write. */
	readonly goesBack: boolean;
	/** Called when the write is due. Returns true if another write came first. */
	readonly isLost: () => boolean;
	/** Runs the transform on what is stored now. */
	readonly readAgain: () => void;
}

const WRITING_OPS = new Set(["SetAsync", "IncrementAsync", "RemoveAsync"]);

/** What is known while a call is applied. */
export interface ApplyContext {
	/** 1 on the first run. Later attempts must recompute their result. */
	readonly attempt: number;
	/** A cached read shows what was stored that many seconds ago. */
	readonly staleSeconds?: number;
	/** The call's line in the trace. */
	readonly call: TraceCall;
}

/**
 * The result of applying a call. Throwing instead fails the call.
 *
 * - `answer`: the response of a call that changes nothing.
 * - `commit`: makes the change and returns the response. `valid` checks that a delayed commit needs no rerun.
 * - `waitSeconds`: retries the call after that delay.
 */
export type ApplyOutcome<T> =
	| { readonly answer: T; readonly commit?: undefined; readonly waitSeconds?: undefined }
	| { readonly commit: () => T; readonly valid?: () => boolean; readonly waitSeconds?: undefined }
	| { readonly waitSeconds: number; readonly commit?: undefined };

/** A server as the pipeline sees it. */
export interface CallingServer {
	readonly name: string;
	readonly runner: Runner;
	/** Whether its calls of this service reach the cloud. */
	reaches(service: ServiceName): boolean;
	crash(): void;
}

/** The dependencies of the request pipeline. */
export interface RequestSetting {
	readonly scheduler: Scheduler;
	readonly moments: Moments;
	/** Returns the random stream for a call's latency. `of` names its server, store and key. */
	readonly randomOf: (of: string) => SeededRandom;
	readonly latency: LatencyProfile;
	readonly faults: Faults;
	readonly trace: Trace;
}

type Reply<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly text: string };

/** The pipeline of every service call: it arrives, is applied and returns. Each stage has its latency and faults. */
export class Requests {
	public constructor(public readonly setting: RequestSetting) {}

	/** Makes a call. Yields the calling thread until it is answered; throws the error text when it fails. */
	public call<T>(
		server: CallingServer,
		descriptor: CallDescriptor,
		apply: (context: ApplyContext) => ApplyOutcome<T>,
	): T {
		if (!server.runner.alive) sleepForever();
		const thread = server.runner.waitingThread();
		const flight = new Flight<T>(this.setting, server, descriptor, apply, (reply) =>
			server.runner.resume(thread, reply),
		);
		server.runner.uncounted(() => flight.send());
		const [reply] = coroutine.yield() as LuaTuple<[Reply<T>]>;
		if (!reply.ok) error(reply.text, 0);
		return reply.value;
	}

	/** Notes a call that never left its server, and throws `text`. */
	public refuse(server: CallingServer, descriptor: CallDescriptor, text: string): never {
		const { service, op, store, key } = descriptor;
		const call = this.setting.trace.begin(server.name, service, op, store, key);
		call.outcome = "failed";
		call.failure = text;
		error(text, 0);
	}
}

/** One call under way. */
class Flight<T> {
	private readonly entry: TraceCall;
	private readonly legs: Legs;
	private fault: Fault | undefined;
	private attempt = 0;
	private settled = false;

	public constructor(
		private readonly setting: RequestSetting,
		private readonly server: CallingServer,
		private readonly descriptor: CallDescriptor,
		private readonly apply: (context: ApplyContext) => ApplyOutcome<T>,
		private readonly deliver: (reply: Reply<T>) => void,
	) {
		const { service, op, store, key } = descriptor;
		this.entry = setting.trace.begin(server.name, service, op, store, key);
		const random = setting.randomOf(`${server.name} ${store} ${key}`);
		this.legs = drawLegs(setting.latency, service, random, descriptor.race !== undefined ? 0.5 : undefined);
	}

	public send(): void {
		this.fault = this.match(false);
		const admit = this.descriptor.admit;
		if (admit === undefined) this.depart();
		else
			admit(
				() => this.depart(),
				(text) => this.fail(text, 0),
			);
	}

	private depart(): void {
		// The request queue is on the calling server, so it pauses and dies with that server.
		this.server.runner.act(() => {
			const { isRead, isMiss } = this.descriptor;
			const missing = isMiss === true ? (this.setting.latency.missing ?? 0) : 0;
			this.moment(
				"arrive",
				(isRead === true ? 0 : this.legs.arrive + missing) + this.delayAt("arrive", "arrive"),
				() => this.whenServerCan(() => this.arrive()),
			);
		});
	}

	private arrive(): void {
		if (!this.server.reaches(this.descriptor.service)) return this.failAs("unreachable");
		const effect = this.fault?.effect;
		if (effect === "failBefore" || effect === "drop") return this.failAs("failed");
		if (effect === "throttle") return this.failAs("throttled");
		const arrive = this.descriptor.arrive;
		if (arrive !== undefined) {
			const [success, cause] = pcall(arrive);
			if (!success) return this.fail(tostring(cause), this.legs.respond);
		}
		this.applyAfter(this.legs.apply + this.delayAt("apply", "arrive"));
	}

	private applyAfter(seconds: number): void {
		this.moment("apply", seconds + this.halfWrite(), () => this.whenServerCan(() => this.applyNow()));
	}

	private halfWrite(): number {
		const { writes, op } = this.descriptor;
		return (writes?.() ?? WRITING_OPS.has(op)) ? this.legs.write / 2 : 0;
	}

	private startOver(race: Race): void {
		const again = (): void => {
			const [success, cause] = pcall(race.readAgain);
			if (!success) return this.fail(tostring(cause), this.legs.respond);
			if (this.descriptor.writes!()) this.applyAfter(this.legs.apply);
			else this.applyNow();
		};
		const { respond, arrive, write } = this.legs;
		if (race.goesBack) this.moment("apply", write / 2 + respond + arrive, () => this.server.runner.act(again));
		else again();
	}

	private applyNow(): void {
		const { race } = this.descriptor;
		if (race !== undefined) {
			const [success, isLost] = pcall(race.isLost);
			if (!success) return this.fail(tostring(isLost), this.legs.respond);
			if (isLost) return this.startOver(race);
		}
		let outcome = this.decide();
		if (outcome === undefined) return;
		if (outcome.waitSeconds !== undefined) {
			this.applyLater(outcome.waitSeconds);
			return;
		}
		if (this.fault === undefined && outcome.commit !== undefined) {
			this.fault = this.match(true);
			const delay = this.delayAt("apply", "apply");
			if (delay > 0) {
				this.applyLater(delay);
				return;
			}
		}
		const fault = this.fault;
		const effect = fault?.effect;
		if (fault !== undefined && (effect === "conflict" || effect === "rerun")) {
			for (let run = 0; run < (fault.times ?? 1); run++) {
				outcome = this.decide();
				if (outcome === undefined) return;
			}
		}
		if (effect === "failBefore" || effect === "drop") return this.failAs("failed");
		if (effect === "throttle") return this.failAs("throttled");
		if (effect === "crashBefore") return this.server.crash();
		if (fault !== undefined && effect === "landLate") {
			const late = outcome;
			this.landLater(fault, 5, () => this.land(late));
			return this.failAs("answerLost");
		}
		if (fault !== undefined && effect === "hang" && fault.lands !== true) return;
		let value = this.commit(outcome);
		if (effect === "hang") return;
		if (effect === "crashAfter") return this.server.crash();
		if (effect === "loseAnswer") return this.failAs("answerLost");
		if (effect === "loseCommit") {
			const again = this.decide();
			if (again === undefined) return;
			value = this.commit(again);
		}
		if (fault !== undefined && effect === "duplicate") this.landLater(fault, 1, () => this.land(undefined));
		this.answer(value, this.legs.respond + this.halfWrite() + this.delayAt("respond", "arrive"));
	}

	private landLater({ seconds, afterWrites }: Fault, usual: number, land: () => void): void {
		if (afterWrites === undefined) this.after(seconds ?? usual, land);
		for (const writes of afterWrites ?? []) {
			// Schedule it, so that it does not run inside the write that triggers it.
			this.setting.faults.afterWrites(this.descriptor.store, writes, () => this.after(0, land));
		}
	}

	private applyLater(seconds: number): void {
		// Keep the transform's result, unless another write intervenes.
		this.attempt = 0;
		this.after(seconds, () => this.whenServerCan(() => this.applyNow()));
	}

	/** Returns the seconds that a `delay` fault adds to `stage`. `usual` is the default for a fault without a stage. */
	private delayAt(stage: DelayStage, usual: DelayStage): number {
		const fault = this.fault;
		if (fault === undefined || fault.effect !== "delay" || (fault.stage ?? usual) !== stage) return 0;
		return fault.seconds ?? 10;
	}

	/**
	 * Applies a call after it has returned. Reruns its transform if the server is alive, and else commits `decided`.
	 */
	private land(decided: ApplyOutcome<T> | undefined): void {
		const needsServer = this.descriptor.needsServer !== undefined;
		if (needsServer && !this.server.runner.alive) {
			if (decided?.commit !== undefined && (decided.valid === undefined || decided.valid())) this.commit(decided);
			return;
		}
		const applyAgain = (): void => {
			const outcome = this.decide();
			if (outcome !== undefined) this.commit(outcome);
		};
		if (needsServer) this.server.runner.act(applyAgain);
		else applyAgain();
	}

	private decide(): ApplyOutcome<T> | undefined {
		this.attempt += 1;
		const stale = this.fault?.effect === "stale" ? (this.fault.seconds ?? 4) : undefined;
		const context: ApplyContext = { attempt: this.attempt, staleSeconds: stale, call: this.entry };
		const [success, outcome] = pcall(() => this.apply(context));
		if (success) return outcome;
		this.fail(tostring(outcome), this.legs.respond);
		return undefined;
	}

	private commit(outcome: ApplyOutcome<T>): T {
		this.entry.appliedAt = this.setting.scheduler.now;
		if (outcome.commit === undefined) return outcome.waitSeconds === undefined ? outcome.answer : (undefined as T);
		const value = outcome.commit();
		this.entry.wrote = true;
		this.entry.writes += 1;
		this.setting.faults.noteWrite(this.descriptor.store);
		return value;
	}

	private match(durable: boolean): Fault | undefined {
		const { service, op, store, key } = this.descriptor;
		const point: FaultPoint = { service, op, store, key, server: this.server.name, durable };
		const fault = this.setting.faults.match(point);
		if (fault !== undefined) this.entry.fault = fault.effect;
		return fault;
	}

	private whenServerCan(action: () => void): void {
		if (this.descriptor.needsServer?.() === true) this.server.runner.act(action);
		else action();
	}

	private answer(value: T, seconds: number): void {
		this.respond({ ok: true, value }, seconds);
	}

	private failAs(kind: FailureKind): void {
		this.fail(this.fault?.message ?? this.descriptor.failureText(kind), this.legs.respond);
	}

	private fail(text: string, seconds: number): void {
		this.respond({ ok: false, text }, seconds);
	}

	private respond(reply: Reply<T>, seconds: number): void {
		if (this.settled) return;
		this.settled = true;
		this.moment("respond", seconds, () => {
			const heard: Reply<T> = this.server.reaches(this.descriptor.service)
				? reply
				: { ok: false, text: this.descriptor.failureText("unreachable") };
			this.server.runner.act(() => {
				const entry = this.entry;
				entry.answeredAt = this.setting.scheduler.now;
				if (!heard.ok) {
					entry.outcome = "failed";
					entry.failure = heard.text;
				} else if (entry.outcome === "pending") entry.outcome = "ok";
				this.descriptor.onEnd?.();
				this.deliver(heard);
			});
		});
	}

	private moment(stage: DelayStage, seconds: number, action: () => void): void {
		this.setting.moments.after(this.entry, stage, seconds, action);
	}

	private after(seconds: number, action: () => void): void {
		this.setting.scheduler.after(seconds, action);
	}
}
