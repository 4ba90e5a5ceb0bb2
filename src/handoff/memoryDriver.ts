import { isMemoryFull } from "../backend/robloxErrors";
import { BatonError } from "../errors";
import { HashMap, Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { healthMonitorOf } from "../util/healthMonitor";
import { Attempted, CallHooks, callService, Patience, RetryOptions } from "./serviceCall";

/** What came of one run of an update's function. */
interface TransformRun<T> {
	readonly written?: T;
	readonly thrown?: { readonly value: unknown };
	readonly refused?: string;
}

/** Errors of MemoryStoreService that no repetition mends (its table of response codes). */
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

/** Whether a failed MemoryStore call may work when tried again, by the text it threw. An unknown text may. */
function isRetryableMemoryError(reason: string): boolean {
	for (const code of FINAL_CODES) {
		const [found] = string.find(reason, code, 1, true);
		if (found !== undefined) return false;
	}
	return true;
}

/** A key is at most 128 characters, a value 32 KB as JSON, an entry lives 45 days (MemoryStore docs). */
const MAX_KEY_BYTES = 128;
const MAX_VALUE_BYTES = 32768;
const MAX_TTL_SECONDS = 3888000;

/** How a {@link MemoryDriver} behaves. */
export interface MemoryDriverOptions {
	/** After how many seconds an entry expires, if the call does not say. Default: 60. */
	readonly ttlSeconds?: number;
	/** How often a failed call is tried again. Default: 3. */
	readonly retries?: number;
	/** Seconds between the first try and the second one. Each further pause is twice as long. Default: 0.5. */
	readonly retrySeconds?: number;
	/** After how many seconds without an answer a try has failed. Default: 10. */
	readonly timeoutSeconds?: number;
}

/** What a read found. After `failed` the entry may exist or not. */
export type MemoryRead<T> =
	| { readonly status: "found"; readonly value: T }
	| { readonly status: "empty" }
	| { readonly status: "failed"; readonly error: BatonError };

/**
 * Whether the key was new (`created`) or had a value (`replaced`). `unsure`: it had a value, but an earlier try of the
 * same call may have written that value.
 */
export type MemorySet = "created" | "replaced" | "unsure";

/**
 * One hash map of `MemoryStoreService`. All servers of the experience share it. Studio has its own. Roblox may lose its
 * entries at any time.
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
		/** For Baton's own maps. */
		private readonly patience?: Patience,
	) {
		this.ttlSeconds = options.ttlSeconds ?? 60;
		this.retry = {
			retries: options.retries ?? 3,
			retrySeconds: options.retrySeconds ?? 0.5,
			timeoutSeconds: options.timeoutSeconds ?? 10,
		};
	}

	/** Reads an entry. Yields. */
	public get(key: string): MemoryRead<T> {
		const problem = keyProblem(key);
		if (problem !== undefined) return { status: "failed", error: this.refusal("read", key, problem) };
		const answer = this.call((map) => map.GetAsync(key));
		if (!answer.success) return { status: "failed", error: this.failure("read", key, answer) };
		return answer.value === undefined ? { status: "empty" } : { status: "found", value: answer.value as T };
	}

	/**
	 * Writes an entry, which expires after `ttlSeconds`. Yields. Errors: `invalid_data` (nothing was written), `roblox`
	 * (the entry may be written all the same, also later).
	 */
	public set(key: string, value: T, ttlSeconds: number = this.ttlSeconds): Result<MemorySet> {
		const problem = keyProblem(key) ?? ttlProblem(ttlSeconds) ?? this.valueProblem(value);
		if (problem !== undefined) return err(this.refusal("write", key, problem));
		const answer = this.call((map) => map.SetAsync(key, value, ttlSeconds));
		if (!answer.success) return err(this.failure("write", key, answer));
		// True means that a value was overwritten.
		if (!answer.value) return ok("created");
		return ok(answer.attempts === 1 ? "replaced" : "unsure");
	}

	/**
	 * Changes an entry. `transform` gets the value, or undefined if there is none. It returns the new value, or undefined
	 * to change nothing. It may run several times, even after its value was written. It must not yield. If it throws,
	 * `update` throws the same error. Yields. Returns what was written. Errors: as `set`.
	 */
	public update(
		key: string,
		transform: (value: T | undefined) => T | undefined,
		ttlSeconds: number = this.ttlSeconds,
	): Result<T | undefined> {
		const problem = keyProblem(key) ?? ttlProblem(ttlSeconds);
		if (problem !== undefined) return err(this.refusal("update", key, problem));
		/** The last run of `transform`, in any try. */
		let last: TransformRun<T> = {};
		const answer = this.call((map) => {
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

	/** Removes an entry, if there is one. Yields. Errors: as `set`. */
	public remove(key: string): Result<undefined> {
		const problem = keyProblem(key);
		if (problem !== undefined) return err(this.refusal("removal", key, problem));
		const answer = this.call((map) => map.RemoveAsync(key));
		return answer.success ? ok(undefined) : err(this.failure("removal", key, answer));
	}

	private call<R>(body: (map: HashMap) => R): Attempted<R> {
		const { platform, retry, patience } = this;
		// Baton's own calls act on a lack of room, which a second try's timeout must not hide. A game's try again.
		const hooks: CallHooks = { isRetryable: isRetryableMemoryError, isRefusal: patience && isMemoryFull, patience };
		const answer = callService(platform, retry, () => body(this.open()), hooks);
		// Only heartbeats and the log have `patience`. Other reads still succeed in a full MemoryStore, and would hide it.
		if (patience !== undefined) healthMonitorOf(platform).memoryStore.record(answer.success);
		return answer;
	}

	/** At first use, since `GetHashMap` throws in an unpublished place. */
	private open(): HashMap {
		this.map ??= this.platform.memoryStores.GetHashMap(this.name);
		return this.map;
	}

	private valueProblem(value: T): string | undefined {
		const [success, text] = pcall(() => this.platform.http.JSONEncode(value));
		if (!success) return `the value has no JSON form (${text})`;
		const bytes = text.size();
		return bytes > MAX_VALUE_BYTES ? `the value is ${bytes} bytes as JSON, ${MAX_VALUE_BYTES} at most` : undefined;
	}

	private refusal(what: string, key: string, problem: string): BatonError {
		return new BatonError(
			"invalid_data",
			`Baton: the ${what} of "${key}" in map ${this.name} was not tried: ${problem}.`,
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
		: `a key has 1 to ${MAX_KEY_BYTES} bytes, this one ${bytes}`;
}

function ttlProblem(seconds: number): string | undefined {
	return seconds >= 0 && seconds <= MAX_TTL_SECONDS ? undefined : `it cannot live for ${seconds} s`;
}
