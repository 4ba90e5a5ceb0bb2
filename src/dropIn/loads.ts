import {
	BatonError,
	ErrorType,
	FrontSession,
	hasCommit,
	holderOf,
	jsonBytes,
	LARGE_BYTES,
	RawRecord,
	sameData,
	SessionTag,
	stayOutside,
	Waiter,
	WINDOW_SECONDS,
	withFields,
	withoutSession,
} from "../frontEnd/entry";
import { storedCopy } from "./normalize";
import { Session, SessionHost } from "./session";
import { LOCK_WAIT_SECONDS, StoreDriver } from "./storeDriver";
import { Watch } from "./watches";

/** Failures that another try may cure. */
const PASSING = new Set<ErrorType>(["roblox", "already_loaded", "unresolved_transaction", "recovery_failed"]);

/** Seconds between two tries of a failing release that a load waits for. */
const RELEASE_SECONDS = 5;
/** `START_SESSION_TIMEOUT` is for failing requests. While the store answers, a load has so many seconds more for a lock. */
const LOCK_SECONDS = 60;
/** The same for a large record. Its key may take one write a minute, and the release and the load need one each. */
const QUOTA_SECONDS = 2 * WINDOW_SECONDS;

export type Takeover = "ForceLoad" | "Steal";

export interface LoadRequest<P extends SessionHost = SessionHost> {
	readonly template: object;
	/** What to do about another server's session. The function may yield and throw. */
	readonly onLocked: Takeover | ((holder: SessionTag) => Takeover | "Repeat" | "Cancel");
	/** Replaces the time limit. May throw. */
	readonly cancel?: () => boolean;
	readonly makeHost: (session: Session) => P;
}

/** One call that waits for a key. */
interface Caller extends LoadRequest {
	onLocked: LoadRequest["onLocked"];
	readonly deadline: number;
	/** Whether the record is large, measured once the time is up. */
	isLarge?: boolean;
	/** Why it has no session so far, for the metric. */
	failure: ErrorType;
	readonly thread: thread;
	readonly answer: Waiter<() => SessionHost | undefined>;
}

const nothing = (): undefined => undefined;

function giveUp(caller: Caller, failure: ErrorType): void {
	caller.failure = failure;
	caller.answer.resolve(nothing);
}

/** Starts the sessions of one store. A key has one load at a time, which serves its newest caller. */
export class Loads {
	private readonly callers = new Map<string, Caller>();

	public constructor(private readonly driver: StoreDriver) {}

	/** Yields. Undefined if the load is cancelled, superseded or fails. Throws if the key has a session here. */
	public start<P extends SessionHost>(key: string, request: LoadRequest<P>): P | undefined {
		const { library, sessions, id } = this.driver;
		const { platform, constants } = library;
		stayOutside(platform, "A load", "Load before it");
		if (library.isClosing) return undefined;
		if (sessions.get(key)?.isActive() === true) {
			error(`Baton: "${key}" in store "${id.name}" is already loaded on this server; end that session first`, 3);
		}
		const report = library.reporter(id.name, key);
		const caller: Caller = {
			...request,
			template: storedCopy(request.template, report),
			deadline: request.cancel !== undefined ? math.huge : platform.clock() + constants.START_SESSION_TIMEOUT,
			failure: "roblox",
			thread: coroutine.running(),
			answer: new Waiter(platform),
		};
		const began = platform.clock();
		const earlier = this.callers.get(key);
		this.callers.set(key, caller);
		if (earlier !== undefined) giveUp(earlier, "player_left");
		else platform.task.spawn(() => this.load(key));
		const host = caller.answer.wait()!() as P | undefined;
		const outcome = host !== undefined ? "joined" : caller.failure;
		this.driver.core.parts.context.metric("join.seconds", platform.clock() - began, { outcome });
		return host;
	}

	private load(key: string): void {
		const { core, watches, sessions } = this.driver;
		// Only the record can tell whether another server has had the player since, so an earlier session never goes on.
		while (sessions.has(key) && this.isWanted(key)) sessions.get(key)?.awaitRelease(RELEASE_SECONDS);
		const watch = watches.byKey.get(key) ?? {};
		watches.byKey.set(key, watch);
		while (this.isWanted(key)) {
			const caller = this.callers.get(key)!;
			const began = this.driver.library.platform.clock();
			watch.template = caller.template;
			const opened = core.load(key, caller.onLocked === "ForceLoad", () => this.isWanted(key));
			watch.template = undefined;
			if (opened.success) return this.begin(key, opened.value, watch);
			if (core.isGivingBack()) watches.abandoned.set(key, caller.template);
			if (this.isWanted(key) && this.callers.get(key) === caller) this.onFailed(key, caller, opened.error, began);
		}
		this.callers.delete(key);
		this.unwatch(key);
	}

	/** Answers a caller who no longer wants the key. */
	private isWanted(key: string): boolean {
		const { library } = this.driver;
		const caller = this.callers.get(key);
		if (caller === undefined || caller.answer.resolved) return false;
		const isGone = coroutine.status(caller.thread) === "dead";
		if (library.isClosing) giveUp(caller, "profile_closed");
		else if (this.isOverdue(key, caller)) caller.answer.resolve(nothing);
		else if (isGone || this.ask(caller, caller.cancel ?? nothing) === true) giveUp(caller, "player_left");
		// The answered caller may have called again.
		return this.callers.get(key)?.answer.resolved === false;
	}

	private isOverdue(key: string, caller: Caller): boolean {
		const { clock, http } = this.driver.library.platform;
		const { answeredAt = -math.huge, stored } = this.driver.watches.byKey.get(key) ?? {};
		const late = clock() - caller.deadline;
		if (late <= 0) return false;
		caller.isLarge ??= stored !== undefined ? jsonBytes(http, stored.record) >= LARGE_BYTES : undefined;
		if (caller.isLarge === true) return late > QUOTA_SECONDS;
		return late > LOCK_SECONDS || clock() - answeredAt > LOCK_SECONDS / 4;
	}

	/** Calls a function of the game. What it throws is thrown at the caller. */
	private ask<R>(caller: Caller, callback: () => R): R | undefined {
		const [fine, result] = pcall(callback);
		if (!fine) caller.answer.resolve(() => error(result, 0));
		return fine ? result : undefined;
	}

	private onFailed(key: string, caller: Caller, cause: BatonError, began: number): void {
		const { library, core, watches, id } = this.driver;
		const { onLocked } = caller;
		const { LOAD_REPEAT_PERIOD } = library.constants;
		caller.failure = cause.type;
		if (cause.type !== "profile_locked") {
			if (PASSING.has(cause.type) && cause.retryable !== false)
				return library.pause(math.max(1, LOAD_REPEAT_PERIOD));
			core.warnOfLoad(key, cause);
			library.onError.fire(cause.message, id.name, key);
			caller.answer.resolve(nothing);
		} else if (onLocked === "ForceLoad") {
			// A wait ends early only if another server has asked since: the player has moved on.
			if (library.platform.clock() - began < LOCK_WAIT_SECONDS - 10) caller.answer.resolve(nothing);
		} else if (onLocked === "Steal") {
			this.steal(key, caller);
		} else {
			const holder = holderOf(watches.byKey.get(key)?.stored?.record ?? {}) ?? [0, cause.holder?.jobId ?? ""];
			const choice = this.ask(caller, () => onLocked(holder));
			if (choice === "ForceLoad" || choice === "Steal") caller.onLocked = choice;
			else if (choice === "Repeat") library.pause(LOAD_REPEAT_PERIOD);
			else caller.answer.resolve(nothing);
		}
	}

	private steal(key: string, caller: Caller): void {
		const { driver } = this;
		const met = driver.watches.byKey.get(key)?.stored?.record ?? {};
		// The holder's other players come back with their tails, so a gift needs this one's.
		const viewed = met.Lock?.Presence !== undefined ? driver.core.view(key) : undefined;
		const newest = viewed?.success === true ? viewed.value : undefined;
		const withTail = (record: RawRecord): RawRecord =>
			newest !== undefined && sameData(newest.record.Lock, record.Lock)
				? withFields({ ...record, Data: newest.record.Data }, newest.carried ?? {})
				: record;
		// Fenced by the count, so that a late write cannot end the session that follows.
		const stolen = driver.core.rewrite(key, (record) => {
			const count = record.MetaData?.SessionLoadCount;
			const isMeant = count !== undefined && count === met.MetaData?.SessionLoadCount && !hasCommit(record);
			return isMeant ? withoutSession(withTail(record)) : undefined;
		});
		if (!stolen.success) return;
		driver.core.nudge(stolen.value.before);
		caller.onLocked = "ForceLoad";
	}

	private begin(key: string, core: FrontSession, watch: Watch): void {
		const { driver } = this;
		const { library, sessions } = driver;
		const caller = this.callers.get(key)!;
		this.callers.delete(key);
		const session: Session = new Session({
			library,
			core,
			store: driver.id.name,
			watch,
			lateFields: driver.lateFields,
			onEscrow: driver.onEscrow,
			onClosed: () => {
				if (sessions.get(key) === session) sessions.delete(key);
				this.unwatch(key);
			},
		});
		sessions.set(key, session);
		const host = caller.makeHost(session);
		session.begin(host);
		driver.hearLeavesFirst();
		caller.answer.resolve(() => host);
	}

	private unwatch(key: string): void {
		if (!this.callers.has(key) && !this.driver.sessions.has(key)) this.driver.watches.byKey.delete(key);
	}
}
