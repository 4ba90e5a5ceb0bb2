import { isMemoryFull } from "../backend/robloxErrors";
import { storeWatchOf } from "../backend/storeWatch";
import { BatonError } from "../errors";
import { HashMap, Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { checkColon } from "../util/callStyle";
import { healthMonitorOf } from "../util/diagnostics/healthMonitor";
import { CallHooks, callService, Patience, RetryOptions, ServiceCallResult } from "./serviceCall";

/** The result of one run of an update's transform. */
interface TransformRun<T> {
	readonly written?: T;
	readonly thrown?: { readonly value: unknown };
	readonly refused?: string;
}

/** The MemoryStoreService error codes that a retry cannot fix, from Roblox's table of response codes. */
const FINAL_CODES = [
	"UnpublishedPlace",
	"You must publish this place",
	"InvalidClientAccess",
	"InvalidExpirationTime",
	"InvalidRequest",
	"TransformCallbackFailed",
	"AccessDenied",
	"ItemValueSizeTooLarge",
];

/** Returns true if a MemoryStore call that threw `reason` may succeed on a retry. Unknown errors count as retryable. */
function isRetryableMemoryError(reason: string): boolean {
	for (const code of FINAL_CODES) {
		const [found] = string.find(reason, code, 1, true);
		if (found !== undefined) return false;
	}
	return true;
}

/** MemoryStore's documented limits: 128 characters for a key, 32 KB of JSON for a value, and a lifetime of 45 days. */
const MAX_KEY_BYTES = 128;
const MAX_VALUE_BYTES = 32768;
const MAX_TTL_SECONDS = 3888000;

/** The options of a {@link MemoryDriver}. */
export interface MemoryDriverOptions {
	/** Seconds after which a value expires, unless the call passes its own. Default: 60. */
	readonly ttlSeconds?: number;
	/** How many times a failed call is retried. Default: 3. */
	readonly retries?: number;
	/** Seconds before the first retry. Each further pause is twice as long. Default: 0.5. */
	readonly retrySeconds?: number;
	/** Seconds after which a try times out. Default: 10. */
	readonly timeoutSeconds?: number;
}

/** The result of {@link MemoryDriver.get}. After `failed`, it is unknown whether the key exists. */
export type MemoryRead<T> =
	| { readonly status: "found"; readonly value: T }
	| { readonly status: "empty" }
	| { readonly status: "failed"; readonly error: BatonError };

/**
 * The result of {@link MemoryDriver.set}: the key was new (`created`), or had a value (`replaced`). `unsure` means it
 * had a value that an earlier try of the same call may have written.
 */
export type MemorySet = "created" | "replaced" | "unsure";

/**
 * Wraps one `MemoryStoreService` hash map with retries, timeouts and size checks. All servers of the experience share
 * the map, and Studio has its own. Roblox may lose its values at any time.
 */
export class MemoryDriver<T extends defined> {
	private readonly retry: RetryOptions;
	private readonly ttlSeconds: number;
	private map?: HashMap;

	public constructor(
		private readonly platform: Platform,
		/** The hash map's name. */
		public readonly name: string,
		options: MemoryDriverOptions = {},
		/** For Baton's own maps: makes the timeouts adapt to MemoryStore's latency. */
		private readonly patience?: Patience,
	) {
		this.ttlSeconds = options.ttlSeconds ?? 60;
		this.retry = {
			retries: options.retries ?? 3,
			retrySeconds: options.retrySeconds ?? 0.5,
			timeoutSeconds: options.timeoutSeconds ?? 10,
		};
	}

	/** Reads a key. Yields. */
	public get(key: string): MemoryRead<T> {
		checkColon(this, MemoryDriver);
		const problem = keyProblem(key);
		if (problem !== undefined) return { status: "failed", error: this.refusal("read", key, problem) };
		const answer = this.call(key, false, (map) => map.GetAsync(key));
		if (!answer.success) return { status: "failed", error: this.failure("read", key, answer) };
		return answer.value === undefined ? { status: "empty" } : { status: "found", value: answer.value as T };
	}

	/**
	 * Writes a value that expires after `ttlSeconds`. Yields. Errors: `invalid_data` (nothing was written), `roblox`
	 * (the write may still be applied).
	 */
	public set(key: string, value: T, ttlSeconds?: number): Result<MemorySet> {
		checkColon(this, MemoryDriver);
		ttlSeconds ??= this.ttlSeconds;
		const problem = keyProblem(key) ?? ttlProblem(ttlSeconds) ?? this.valueProblem(value);
		if (problem !== undefined) return err(this.refusal("write", key, problem));
		const answer = this.call(key, true, (map) => map.SetAsync(key, value, ttlSeconds));
		if (!answer.success) return err(this.failure("write", key, answer));
		// `SetAsync` returns true if it overwrote a value.
		if (!answer.value) return ok("created");
		return ok(answer.attempts === 1 ? "replaced" : "unsure");
	}

	/**
	 * Updates a key. `transform` receives the current value or undefined, and returns the new value, or undefined to
	 * cancel. It may run several times, even after its result was written, and must not yield. If it throws, `update`
	 * throws the same error. Yields. Returns the written value. Errors: as `set`.
	 */
	public update(
		key: string,
		transform: (value: T | undefined) => T | undefined,
		ttlSeconds?: number,
	): Result<T | undefined> {
		checkColon(this, MemoryDriver);
		ttlSeconds ??= this.ttlSeconds;
		const problem = keyProblem(key) ?? ttlProblem(ttlSeconds);
		if (problem !== undefined) return err(this.refusal("update", key, problem));
		/** The last run of `transform`, in any try. */
		let last: TransformRun<T> = {};
		const answer = this.call(key, true, (map) => {
			let run: TransformRun<T> = {};
			map.UpdateAsync(
				key,
				(value) => {
					const [success, result] = pcall(transform, value as T | undefined);
					const refused = success && result !== undefined ? this.valueProblem(result) : undefined;
					if (!success) run = { thrown: { value: result } };
					else run = refused !== undefined ? { refused } : { written: result };
					last = run;
					return run.written;
				},
				ttlSeconds,
			);
			return run;
		});
		const { written, thrown, refused } = answer.success ? answer.value : last;
		if (thrown !== undefined) error(thrown.value, 0);
		if (refused !== undefined) return err(this.refusal("update", key, refused));
		return answer.success ? ok(written) : err(this.failure("update", key, answer));
	}

	/** Removes a key, if it exists. Yields. Errors: as `set`. */
	public remove(key: string): Result<undefined> {
		checkColon(this, MemoryDriver);
		const problem = keyProblem(key);
		if (problem !== undefined) return err(this.refusal("removal", key, problem));
		const answer = this.call(key, true, (map) => map.RemoveAsync(key));
		return answer.success ? ok(undefined) : err(this.failure("removal", key, answer));
	}

	private call<R>(key: string, isWrite: boolean, body: (map: HashMap) => R): ServiceCallResult<R> {
		const { platform, retry, patience } = this;
		// Only Baton's heartbeat and log maps have `patience`. Their calls are not retried if MemoryStore is full,
		// since a retry that timed out would hide that error from the caller.
		const hooks: CallHooks = { isRetryable: isRetryableMemoryError, isRefusal: patience && isMemoryFull, patience };
		const answer = callService(platform, retry, () => body(this.open()), hooks);
		// Only calls on the heartbeat and log maps count for `health()`. Polls of other maps still succeed while
		// MemoryStore is full, and would make it look healthy.
		if (patience === undefined) return answer;
		healthMonitorOf(platform).memoryStore.record(answer.success);
		const access = { service: "MemoryStore", store: this.name, isWrite } as const;
		if (answer.success) storeWatchOf(platform).succeeded(access);
		// A full MemoryStore is no fault of this map, and the log then moves to the DataStore.
		else if (!isMemoryFull(answer.reason)) storeWatchOf(platform).failed(access, key, answer.reason);
		return answer;
	}

	/** Opens the map at first use, since `GetHashMap` throws in an unpublished place. */
	private open(): HashMap {
		this.map ??= this.platform.memoryStores.GetHashMap(this.name);
		return this.map;
	}

	private valueProblem(value: T): string | undefined {
		const [success, text] = pcall(() => this.platform.http.JSONEncode(value));
		if (!success) return `the value cannot be encoded as JSON (${text})`;
		const bytes = text.size();
		return bytes > MAX_VALUE_BYTES
			? `the value is ${bytes} bytes as JSON, but the limit is ${MAX_VALUE_BYTES}`
			: undefined;
	}

	private refusal(what: string, key: string, problem: string): BatonError {
		return new BatonError(
			"invalid_data",
			`Baton: the ${what} of "${key}" in map ${this.name} was not sent: ${problem}.`,
			{
				store: this.name,
				key,
			},
		);
	}

	private failure(
		what: string,
		key: string,
		answer: { readonly reason: string; readonly attempts: number },
	): BatonError {
		const message =
			`Baton: the ${what} of "${key}" in map ${this.name} failed after ${answer.attempts} attempts: ` +
			answer.reason;
		return new BatonError("roblox", message, {
			store: this.name,
			key,
			retryable: isRetryableMemoryError(answer.reason),
		});
	}
}

function keyProblem(key: string): string | undefined {
	const bytes = key.size();
	return bytes >= 1 && bytes <= MAX_KEY_BYTES
		? undefined
		: `a key must have 1 to ${MAX_KEY_BYTES} bytes, not ${bytes}`;
}

function ttlProblem(seconds: number): string | undefined {
	return seconds >= 0 && seconds <= MAX_TTL_SECONDS ? undefined : `${seconds} s is not a valid expiration`;
}
