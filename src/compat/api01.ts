import { DataDriver, partsOf } from "../driver/dataDriver";
import { DriverOptions } from "../driver/options";
import { SESSION_END_MESSAGES, SessionEndReason } from "../driver/sessionEnd";
import { BatonError, ErrorDetails, ErrorType } from "../errors";
import { LocklessHandle } from "../lockless/locklessHandle";
import { Err, err, ok, Result } from "../result";
import { forPair } from "../session/edits/editing";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { SessionCommits } from "../session/sessionCommits";
import { TransactionOutcome } from "../transaction/options";
import { trade, TradeOptions } from "../transaction/trade";
import { tradeError } from "../transaction/txErrors";
import { attributeTo } from "../util/gameLine";
import { forward } from "./forward";
import { ErrorType01, TradeResult } from "./types01";

// Implements the driver option `api: "0.1"`, by translating results to those of the first release.

/** An object as Luau sees it: a method takes its receiver first, and a field of the object shadows that of its class. */
type Methods = Record<string, (receiver: object, a?: unknown, b?: unknown, c?: unknown) => Result<unknown>>;

const END_REASONS: Partial<Record<SessionEndReason, SessionEndReason>> = {
	maintenance: "handed_over",
	restored: "lock_lost",
	erased: "lock_lost",
};
/** The causes of an aborted trade that version 0.1 returned directly. */
const OWN_ERRORS: ReadonlyArray<ErrorType> = ["invalid_data", "released", "profile_closed"];
/** A time this many seconds ahead selects the newest version, also if this server's clock is a little behind. */
const AHEAD_SECONDS = 60;

/** The `context` of each driver with `api: "0.1"`. */
const contexts = new WeakSet<object>();
const adaptedProfiles = new WeakSet<object>();

/** Returns true for a profile of a driver with `api: "0.1"`. */
export function isProfile01(value: unknown): boolean {
	if (value instanceof LocklessHandle) return contexts.has(value.shared.context);
	const session = OpenProfile.commitsOf(value);
	return session !== undefined && contexts.has(session.context);
}

function renamed(problem: BatonError, kind: ErrorType01, details: ErrorDetails = problem): Err {
	return err(new BatonError(kind as ErrorType, problem.message, details));
}

/** The options for the core, whose `onSessionEnd` gets only the reasons that the first release had. */
export function options01<T extends object>(options: DriverOptions<T>): DriverOptions<T> {
	const { onSessionEnd } = options;
	if (!typeIs(onSessionEnd, "function")) return options;
	return {
		...options,
		onSessionEnd: (player, reason, message) => {
			const former = END_REASONS[reason];
			onSessionEnd(player, former ?? reason, former === undefined ? message : SESSION_END_MESSAGES[former]);
		},
	};
}

/** Wraps a new driver's methods so that they behave as in version 0.1. */
export function adaptDriver<T extends object>(driver: DataDriver<T>): void {
	contexts.add(partsOf(driver).context);
	const methods = driver as unknown as Methods;
	const { lockless, restoreAt, transaction } = methods;
	methods.lockless = (receiver, key, userIds) => {
		const opened = forward(lockless, receiver, key, userIds);
		if (!opened.success) return opened;
		// All callers share one handle, so that a single `close` closes the key.
		const handle = opened.value as LocklessHandle<T>;
		return ok(handle.shared.handles.keepOne(handle));
	};
	methods.restoreAt = (receiver, key, at, options) => {
		const isTime = typeIs(at, "number") && at < math.huge;
		const moment = isTime ? math.min(at, driver.platform.time() + AHEAD_SECONDS) : at;
		return forward(restoreAt, receiver, key, moment, options);
	};
	methods.transaction = (receiver, profiles, change, options) => {
		adaptProfiles(profiles);
		return outcome01(forward(transaction, receiver, profiles, change, options) as Result<TransactionOutcome>);
	};
}

/**
 * Wraps the methods of a transaction's `api: "0.1"` profiles to return `tx_unknown` instead of `undecided`. Returns
 * true if there are any such profiles.
 */
export function adaptProfiles(profiles: unknown): boolean {
	const own = typeIs(profiles, "table") ? (profiles as Array<Methods>).filter(isProfile01) : [];
	for (const profile of own) {
		if (adaptedProfiles.has(profile)) continue;
		adaptedProfiles.add(profile);
		for (const name of ["increment", "set", "edit", "update", "save", "release", "fetch", "close"]) {
			const method = profile[name];
			if (method === undefined) continue;
			profile[name] = (receiver, a, b, c) => {
				const result = forward(method, receiver, a, b, c);
				return !result.success && result.error.type === "undecided"
					? renamed(result.error, "tx_unknown")
					: result;
			};
		}
	}
	return !own.isEmpty();
}

/** Converts a transaction's result to version 0.1. Throws at the game's call if a profile was listed twice. */
export function outcome01(result: Result<TransactionOutcome>): Result<boolean> {
	if (result.success) return ok(result.value === "committed");
	const problem = result.error;
	if (problem.type === "same_profile") error(problem.message, 3);
	if (problem.type === "aborted") return renamed(problem, "tx_aborted");
	return problem.type === "undecided" ? renamed(problem, "tx_unknown") : result;
}

/** Runs a trade with the results of version 0.1. Yields. */
export function trade01<T extends object>(
	a: Profile<T>,
	b: Profile<T>,
	mutate: Parameters<typeof trade<T>>[2],
	options: TradeOptions = {},
): Result<TradeResult> {
	const first = OpenProfile.commitsOf<T>(a)!;
	const named = typeIs(options, "table")
		? { id: first.context.store.platform.http.GenerateGUID(false), ...options }
		: options;
	let hasRun = false;
	const watched: typeof mutate = (dataA, dataB) => {
		hasRun = true;
		const owners = [a, b].map((profile) => OpenProfile.ownerOf(profile));
		return forPair(mutate, owners, first.context.store.platform)(dataA, dataB);
	};
	const result = forward(trade<T>, a, b, typeIs(mutate, "function") ? attributeTo(mutate, watched) : mutate, named);
	if (!result.success) return tradeError01(result.error, first, hasRun);
	if (result.value === "cancelled") return ok({ outcome: "cancelled" });
	const { id } = named;
	// After a new commit, each profile has the id or is closed. An open profile without it means a duplicate id.
	const without = [first, OpenProfile.commitsOf<T>(b)!].filter((profile) => !profile.ids.includes(id));
	if (!hasRun || without.some((profile) => profile.closedError() === undefined)) {
		return err(
			tradeError(
				"duplicate_id" as ErrorType,
				first,
				`a trade with the id "${id}" has already committed, so ` +
					"nothing was changed. Use a new id for a new trade",
			),
		);
	}
	const unsettled = without.filter((profile) => profile.closedError()!.type !== "lock_lost");
	return ok({ outcome: "committed", id, unsettled: unsettled.map(({ key }) => key) });
}

function tradeError01<T extends object>(problem: BatonError, first: SessionCommits<T>, hasRun: boolean): Err {
	const { cause } = problem;
	const details = { store: first.context.store.name, key: first.key, cause };
	if (problem.type === "undecided") {
		// Before the function has run, it is an earlier transaction that is undecided.
		return hasRun ? renamed(problem, "pending_recovery", details) : renamed(problem, "tx_unknown");
	}
	if (problem.type !== "aborted") return err(problem);
	if (cause === undefined) return renamed(problem, "trade_aborted", details);
	return OWN_ERRORS.includes(cause.type) ? err(cause) : renamed(problem, "save_failed", details);
}
