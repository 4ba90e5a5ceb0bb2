import { Server } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";
import { LINES_MAP } from "../../../src/lockless/turnstile";
import { Excuse, EXCUSES } from "./excuses";

/** Seconds that no call takes unless a fault or a queue holds it up. */
const USUAL_SECONDS = { MemoryStore: 0.3, DataStore: 0.7 };
/** Seconds after which a server no longer waits for a call. */
const GIVEN_UP_SECONDS = 30;
/** From so many seconds on, a heartbeat counts as failed although it lands. */
const LATE_SECONDS = 2.9;
/** How long before it takes a lock a server has asked for its holder's tails. */
export const ASKED_SECONDS = 15;
/** Seconds from a failed call to the end of the next try. A throttled server leaves its entry alone for 12 s, and a lone player spills every 4.2 s. */
export const RETRY_SECONDS = { tails: 4, spill: 5, throttled: 16, record: 35 };

/** Whether a call was answered with no error, and within the usual latency. */
export function isPrompt({ outcome, failure, service, at, answeredAt }: TraceCall, now = math.huge): boolean {
	const seconds = service === "DataStore" ? USUAL_SECONDS.DataStore : USUAL_SECONDS.MemoryStore;
	// A call that lands after its caller has heard an error has the outcome of that landing.
	return outcome !== "failed" && failure === undefined && (answeredAt ?? now) - at <= seconds;
}

/** Whether a call has failed, or was too late to count. */
export function hasFailed(
	{ outcome, failure, at, answeredAt }: TraceCall,
	now: number,
	seconds = LATE_SECONDS,
): boolean {
	return outcome === "failed" || failure !== undefined || (answeredAt ?? now) - at >= seconds;
}

/** Something that puts a deadline off to `until`, if it has begun by that deadline. */
export interface Hold {
	readonly from: number;
	readonly until: number;
	readonly excuse: Excuse;
	/** A call that has worked in the end. */
	readonly isSlow?: boolean;
}

/** A heartbeat, a note and a generation may be under way without an edit, and then the next three have it. */
const MOST_SLOW_CALLS = 6;

/** Puts `deadline` off by one hold after the other, until it reaches `wanted`. Tells `onUsed` of each that it needs. */
export function putOff(
	deadline: number,
	holds: ReadonlyArray<Hold>,
	wanted = math.huge,
	onUsed?: (hold: Hold) => void,
): number {
	let slow = 0;
	for (const hold of [...holds].sort((a, b) => a.from < b.from)) {
		if (deadline >= wanted || hold.from > deadline) break;
		if (hold.until <= deadline) continue;
		slow = hold.isSlow === true ? slow + 1 : 0;
		if (slow > MOST_SLOW_CALLS) continue;
		deadline = hold.until;
		onUsed?.(hold);
	}
	return deadline;
}

function after({ at, answeredAt = math.huge, outcome, failure }: TraceCall, seconds: number, excuse: Excuse): Hold {
	const isSlow = outcome === "ok" && failure === undefined && answeredAt - at < LATE_SECONDS;
	return { from: at, until: math.min(answeredAt, at + GIVEN_UP_SECONDS) + seconds, excuse, isSlow };
}

/** What has held up one server, read from the trace. */
export class Holds {
	/** When it last ran: now, its end, or the start of the pause in which it ended. */
	public readonly stoppedAt: number;
	/** Whether it has closed by itself, and so could have gone on trying. */
	public readonly hasClosed: boolean;
	/** When it began to close. */
	public readonly closingAt?: number;
	public readonly calls: ReadonlyArray<TraceCall>;
	/** The reads that have checked a cancelled update (rule 0.4). */
	public readonly checks = new Set<TraceCall>();
	/** Those updates, if that read has failed or was too late to count. They tell their server nothing. */
	public readonly unchecked = new Set<TraceCall>();
	public readonly freezes = new Array<Hold>();
	/** Heartbeats and generations that failed, were slow or met a closed place, and MemoryStore's losses. */
	public readonly ofTails = new Array<Hold>();
	/** Failed and slow calls of records, journals and markers. */
	public readonly ofStores = new Array<Hold & { readonly call: TraceCall }>();
	/** The times with at most one player. */
	private readonly alone = [{ from: 0, to: math.huge }];

	public constructor(
		{ world, name, jobId, tornDown, endedAt = world.now() }: Server,
		flushes: ReadonlyArray<number>,
	) {
		let pausedAt: number | undefined;
		const players = new Set<string>();
		for (const { at, server, text } of world.trace.events) {
			if (server !== name || at > endedAt) continue;
			if (text.sub(1, 9) === "shutdown ") this.closingAt = at;
			if (text.sub(1, 5) === "join " && players.add(text.sub(6)).size() === 2)
				this.alone[this.alone.size() - 1].to = at;
			if (text.sub(1, 6) === "leave " && players.delete(text.sub(7)) && players.size() === 1)
				this.alone.push({ from: at, to: math.huge });
			if (text === "pause") pausedAt ??= at;
			if (text !== "resume" || pausedAt === undefined) continue;
			this.freezes.push({ from: pausedAt, until: at + RETRY_SECONDS.tails, excuse: EXCUSES.frozen });
			pausedAt = undefined;
		}
		this.stoppedAt = pausedAt ?? endedAt;
		this.hasClosed = tornDown && pausedAt === undefined;
		this.calls = world.trace.calls.filter(({ server, service }) => server === name && service !== "Messaging");
		for (const at of flushes)
			this.ofTails.push({ from: at, until: at + RETRY_SECONDS.tails, excuse: EXCUSES.tails });
		const lastUpdateOf = new Map<string, TraceCall>();
		const lastOf = new Map<string, TraceCall>();
		for (const call of this.calls) {
			const target = `${call.service} ${call.store} ${call.key}`;
			const [last, update] = [lastOf.get(target), lastUpdateOf.get(target)];
			lastOf.set(target, call);
			if (call.op === "UpdateAsync") lastUpdateOf.set(target, call);
			const follows = last?.answeredAt === call.at;
			if (call.op === "GetAsync" && update?.answeredAt === call.at) {
				lastUpdateOf.delete(target);
				this.checks.add(call);
				if (hasFailed(call, this.stoppedAt)) this.unchecked.add(update);
			}
			// The update has started again, and has got the older version once more.
			const isBehind = follows && call.outcome === "cancelled" && this.checks.has(last);
			const isTroubled = isBehind || !isPrompt(call, this.stoppedAt);
			if (call.key === jobId) {
				const isRead = call.op === "GetAsync" && !this.checks.has(call);
				// A spill that could not be opened is opened once it is needed, and only then written.
				const isRetry = call.service === "DataStore" && last?.failure !== undefined;
				if (isRead || !(isTroubled || isRetry || call.outcome === "cancelled")) continue;
				const isThrottled = call.service === "MemoryStore" && call.failure?.find("Throttled")[0] !== undefined;
				const place = call.service === "DataStore" ? "spill" : "tails";
				this.ofTails.push(after(call, RETRY_SECONDS[isThrottled ? "throttled" : place], EXCUSES.tails));
			} else if (isTroubled && call.service === "DataStore") {
				this.ofStores.push({ ...after(call, RETRY_SECONDS.record, EXCUSES.saves), call });
			}
		}
	}

	public ofRecord(key: string): Array<Hold> {
		return this.ofStores.filter(({ call }) => call.key === key);
	}

	/** Each look at the line, or try while it was locked, of a key of this kind, such as any guild for a guild. */
	public ofLocked(key: string, wasLocked: (call: TraceCall) => boolean): Array<Hold> {
		const kind = `^${key.match("^%a+")[0]}`;
		const isOfKind = (name: string): boolean => name.find(kind)[0] === 1;
		const isTry = (call: TraceCall): boolean =>
			call.store === LINES_MAP
				? isOfKind(call.key!.match("[^/]*$")[0] as string)
				: call.op === "UpdateAsync" && !call.wrote && isOfKind(call.key!) && wasLocked(call);
		// Each ticket of a crashed server holds the line up, whether the key is locked or not.
		return this.calls.filter(isTry).map((call) => {
			const hold = after(call, RETRY_SECONDS.record, EXCUSES.locked);
			return call.store === LINES_MAP ? { ...hold, isSlow: false } : hold;
		});
	}

	/** Whether MemoryStore has failed to tell it of `holder`, just before it took a lock from that server. */
	public wasCutOff({ jobId }: Server, takenAt: number): boolean {
		return this.calls.some((call) => {
			const isLately = call.at <= takenAt && call.at >= takenAt - ASKED_SECONDS;
			return isLately && call.service === "MemoryStore" && call.key === jobId && hasFailed(call, takenAt);
		});
	}

	/** Whether it has had at most one player at some moment of this time. */
	public wasAlone(from: number, to: number): boolean {
		return this.alone.some((span) => span.from <= to && span.to >= from);
	}

	/** Seconds for which it has run in this time. Nobody plays on a frozen server. */
	public playedBetween(from: number, to: number): number {
		return this.freezes.reduce(
			(left, each) =>
				left - math.max(0, math.min(to, each.until - RETRY_SECONDS.tails) - math.max(from, each.from)),
			to - from,
		);
	}
}
