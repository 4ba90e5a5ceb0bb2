import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { Changes } from "../util/changes";
import { retried } from "../util/operation";
import { inOwnThread } from "../util/ownThread";
import { Pace } from "../util/pace";
import { USUAL_SECONDS } from "../util/timing";

/** How often a service is called, as the options of `MemoryDriver` and `MessageDriver` say it. */
export interface RetryOptions {
	/** Further attempts after the first. */
	readonly retries: number;
	/** The pause before the first further attempt, in seconds; it doubles with each. */
	readonly retrySeconds: number;
	/** A call without an answer for this many seconds counts as failed. It may still have worked, or work later. */
	readonly timeoutSeconds: number;
}

/** For a service that may be slow: a try gets as long as that has lately needed. */
export interface Patience {
	readonly pace: Pace;
	/** The seconds that a call takes at most, with all its tries. */
	readonly mostSeconds: number;
}

/** Steers the attempts of one call. */
export interface CallHooks {
	/** Runs before each attempt, outside its timeout; may yield. A reason that it returns ends the attempts. */
	readonly before?: () => string | undefined;
	/** Whether another attempt can help; by default always. */
	readonly isRetryable?: (reason: string) => boolean;
	/** Whether an error is the answer of a service that works. It ends the call, and counts for the service's latency. */
	readonly isRefusal?: (reason: string) => boolean;
	readonly patience?: Patience;
}

type Answer<T> = { readonly success: true; readonly value: T } | { readonly success: false; readonly reason: string };

/** What became of the attempts. `reason` is the service's own text. */
export type Attempted<T> = Answer<T> & { readonly attempts: number };

/**
 * Calls MemoryStore or MessagingService until it answers or the attempts are used up. An answer counts also after the next
 * attempt has begun. Yields; never throws.
 */
export function callService<T>(
	platform: Pick<Platform, "task" | "clock">,
	{ retries, retrySeconds, timeoutSeconds }: RetryOptions,
	call: () => T,
	{ before, isRetryable, isRefusal, patience }: CallHooks = {},
): Attempted<T> {
	const { clock } = platform;
	const deadline = clock() + (patience?.mostSeconds ?? math.huge);
	const changes = new Changes(platform);
	const heard: { answer?: Answer<T>; reason: string } = { reason: "" };
	let [attempts, failures] = [0, 0];
	const failed = (reason: string, retryable: boolean): Result<undefined> => {
		heard.reason = reason;
		return err(new BatonError("roblox", reason, { retryable }));
	};
	const attempt = (): Result<undefined> => {
		const obstacle = before?.();
		if (obstacle !== undefined) return failed(obstacle, false);
		const sent: { readonly at: number; reason?: string } = { at: clock() };
		attempts += 1;
		platform.task.spawn(() => {
			const [fine, value] = pcall(call);
			if (fine || isRefusal?.(tostring(value)) === true) {
				patience?.pace.note(clock() - sent.at);
				heard.answer ??= fine ? { success: true, value } : { success: false, reason: tostring(value) };
			} else [sent.reason, failures] = [tostring(value), failures + 1];
			changes.tell();
		});
		// The first try may hang, and leaves time for another.
		const stretched = patience && math.min(patience.pace.safeLimit(), patience.mostSeconds - USUAL_SECONDS - 0.1);
		const seconds = math.min(math.max(timeoutSeconds, stretched ?? 0), deadline - clock());
		const hasFailed = (): boolean => sent.reason !== undefined && (patience === undefined || failures === attempts);
		changes.until(() => heard.answer !== undefined || hasFailed(), clock() + seconds);
		if (heard.answer !== undefined) return ok(undefined);
		if (sent.reason === undefined) return failed(`no answer within ${math.round(seconds * 10) / 10} s`, true);
		return failed(sent.reason, isRetryable?.(sent.reason) ?? true);
	};
	const isCancelled = (): boolean => heard.answer !== undefined;
	inOwnThread(platform, () =>
		retried(platform, { attempts: retries + 1, base: retrySeconds }, attempt, { deadline, isCancelled, changes }),
	);
	return { ...(heard.answer ?? { success: false, reason: heard.reason }), attempts };
}
