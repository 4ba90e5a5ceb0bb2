import { storedSize } from "../backend/throughput";
import { Validator } from "../data/check/storable";
import { detached } from "../data/copies";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { StoredRequest } from "../record/openRequests";
import { err, ok, Result } from "../result";
import { perPlatform } from "../util/perPlatform";
import { unfitValue, Where } from "./escrowErrors";
import { FinalVerdict, Question } from "./keyQueue";
import { SharedKeys } from "./sharedKeys";

/** The largest order or answer, in bytes of JSON. */
const VALUE_BYTES = 4096;

/** The game's functions on a player's data. */
export interface Steps {
	readonly take: (data: object, input: unknown) => unknown;
	readonly give?: (data: object, order: unknown, answer: unknown) => unknown;
	readonly refund?: (data: object, order: unknown) => unknown;
}

/** Who asks for one request. */
export type Asker = Pick<Question, "id" | "isWanted" | "onSetback">;

/** A verdict, and the key that has given it. */
export interface Found {
	readonly verdict: FinalVerdict;
	readonly key: string;
}

/** An escrow or a stock: what it does to a player, and how it gets a request decided. */
export interface Kind {
	readonly name: string;
	readonly steps: Steps;
	readonly keys: SharedKeys;
	/** Why this server must neither begin nor settle its requests. */
	readonly obstacle?: BatonError;
	/** Whether a stored request is of its form. */
	readonly fits: (request: StoredRequest) => boolean;
	/** For the origin, which decides until `deadline` on the platform's clock. Yields. Undefined once it is not wanted. */
	readonly decide: (request: StoredRequest, asker: Asker, deadline: number) => Found | undefined;
	/** For a successor: takes the answer, or makes sure that none comes. Yields. Undefined once it is not wanted. */
	readonly resolve: (request: StoredRequest, asker: Asker) => FinalVerdict | undefined;
}

const validatorOf = perPlatform(({ http }) => new Validator(VALUE_BYTES, (value) => storedSize(http, value)));

/**
 * A frozen copy of what `take` or `decide` has returned; undefined if that declines. Errors: `invalid_data`. Does not yield.
 */
export function validateValue(
	platform: Platform,
	at: Where,
	[name, root]: readonly [name: string, root: "order" | "answer"],
	value: unknown,
): Result<defined | undefined> {
	if (value === undefined || value === false) return ok(undefined);
	const copy = detached(value) as defined;
	const validated = validatorOf(platform).validate(copy, root);
	return validated.ok ? ok(copy) : err(unfitValue(at, name, validated.path, validated.reason));
}
