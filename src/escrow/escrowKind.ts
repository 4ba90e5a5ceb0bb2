import { storedSize } from "../backend/throughput";
import { Validator } from "../data/check/storable";
import { detachedCopy } from "../editing/copies";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { StoredRequest } from "../record/openRequests";
import { err, ok, Result } from "../result";
import { perPlatform } from "../util/perPlatform";
import { RequestLocation, unstorableValue } from "./escrowErrors";
import { FinalVerdict, QueuedRequest } from "./keyQueue";
import { SharedKeys } from "./sharedKeys";

/** The largest order or answer, in bytes of JSON. */
const VALUE_BYTES = 4096;

/** The game's functions on a player's data. */
export interface EscrowSteps {
	readonly take: (data: object, input: unknown) => unknown;
	readonly give?: (data: object, order: unknown, answer: unknown) => unknown;
	readonly refund?: (data: object, order: unknown) => unknown;
}

/** The id and callbacks of a request that waits for its verdict. */
export type Requester = Pick<QueuedRequest, "id" | "isWanted" | "onSetback">;

/** A verdict, and the key that has given it. */
export interface KeyVerdict {
	readonly verdict: FinalVerdict;
	readonly key: string;
}

/** An escrow or a stock: what it does to a player, and how it gets a request decided. */
export interface EscrowKind {
	readonly name: string;
	readonly steps: EscrowSteps;
	readonly keys: SharedKeys;
	/** Set if this server must neither start nor settle requests of this kind. */
	readonly obstacle?: BatonError;
	/** Returns false if a stored request is a stock's while this is an escrow, or the reverse. */
	readonly fits: (request: StoredRequest) => boolean;
	/**
	 * Decides a new request, trying until `deadline` on the platform's clock. Yields. Returns undefined if the verdict
	 * is no longer wanted.
	 */
	readonly decide: (request: StoredRequest, requester: Requester, deadline: number) => KeyVerdict | undefined;
	/**
	 * Reads the answer to an earlier session's request, or fences the request so that it can never be granted. Yields.
	 * Returns undefined if the verdict is no longer wanted.
	 */
	readonly resolve: (request: StoredRequest, requester: Requester) => FinalVerdict | undefined;
}

const validatorOf = perPlatform(({ http }) => new Validator(VALUE_BYTES, (value) => storedSize(http, value)));

/**
 * Validates the result of `take` or `decide`. Returns a frozen copy, or undefined if the function declined. Errors:
 * `invalid_data`. Does not yield.
 */
export function validateValue(
	platform: Platform,
	at: RequestLocation,
	[name, root]: readonly [name: string, root: "order" | "answer"],
	value: unknown,
): Result<defined | undefined> {
	if (value === undefined) return ok(undefined);
	const copy = detachedCopy(value) as defined;
	const validated = validatorOf(platform).validate(copy, root);
	return validated.ok ? ok(copy) : err(unstorableValue(at, name, validated.path, validated.reason));
}
