import { DataDriver } from "../driver/dataDriver";
import { LoadOptions } from "../driver/options";
import { DefaultErrorType } from "../errors";
import { LocklessProfile } from "../lockless/locklessProfile";
import { Err, Ok, Result } from "../result";
import { Profile } from "../session/profile";
import { TransactionOptions } from "../transaction/options";
import { BatonSignal } from "../util/signal";

/**
 * The outcome of a trade with the driver option `api: "0.1"`. `unsettled` lists the keys that get their result at their
 * next load.
 */
export type TradeResult =
	| { readonly outcome: "committed"; readonly id: string; readonly unsettled: ReadonlyArray<string> }
	| { readonly outcome: "cancelled" };

/** @deprecated Use {@link TransactionOptions}. */
export type TransactionConfig = TransactionOptions;

/** The error types of the first release. */
export type ErrorType01 =
	| Exclude<DefaultErrorType, "aborted" | "undecided" | "inbox_full">
	| "duplicate_id"
	| "save_failed"
	| "trade_aborted"
	| "pending_recovery"
	| "tx_aborted"
	| "tx_unknown";

/**
 * Marks the type of a profile whose driver has `api: "0.1"`, as in `Profile<Data> & Api01`. It selects the result types of
 * `trade` and `transaction`. On a `BatonError` it selects the error types; for a whole game, write
 * `declare module "@rbxts/baton" { interface BatonError extends Api01 {} }`. The fields do not exist at run time.
 */
export interface Api01 {
	readonly _api: "0.1";
	readonly _errorType: ErrorType01;
}

/** A result with the error types of the first release. It is assignable to `Result<T>`. */
export type Result01<T> = Ok<T> | (Err & { readonly error: Api01 });

type Positional<T extends object> = Parameters<DataDriver<T>["transaction"]>;

/** The members of a driver whose types differ with `api: "0.1"`. */
export interface Driver01<T extends object> {
	readonly onReady: BatonSignal<[player: Player, profile: Profile<T> & Api01]>;
	load(key: number | string, options?: LoadOptions): Result<Profile<T> & Api01>;
	lockless(key: string, userIds?: ReadonlyArray<number>): Result<LocklessProfile<T> & Api01>;
	get(key: number | string): (Profile<T> & Api01) | undefined;
	profileOf(player: Player): (Profile<T> & Api01) | undefined;
	waitForProfile(player: Player): Result<Profile<T> & Api01>;
	transaction(profiles: Positional<T>[0], change: Positional<T>[1], options?: TransactionOptions): Result01<boolean>;
}
