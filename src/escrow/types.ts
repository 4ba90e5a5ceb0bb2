import { DataDriver } from "../driver/dataDriver";
import { ServiceProfile, ServiceStore } from "../dropIn/serviceTypes";
import { StoreOfProfiles, StoreProfile } from "../dropIn/storeTypes";
import { Result } from "../result";
import { Draft } from "../session/editing";
import { Profile } from "../session/profile";

// In another order, Luau's new checker infers `T | nil` for a store of ProfileService.
/** Where the players' data are: a driver, or a store of `ProfileStore` or `ProfileService`. */
export type EscrowPlayers<T extends object> = DataDriver<T> | ServiceStore<T> | StoreOfProfiles<T, unknown>;

/** A player's open profile, of those. */
export type EscrowProfile<T extends object> = Profile<T> | StoreProfile<T, unknown> | ServiceProfile<T>;

/**
 * How a request has ended:
 *
 * - `committed`: the goods are given, now or at the player's next load. `answer` is what `decide` has returned, or the serial.
 * - `refused`: `decide` has declined, or the stock is sold out. Any payment is refunded.
 * - `cancelled`: `take` has declined. Nothing was changed.
 */
export type EscrowOutcome<Answer> =
	| { readonly status: "committed"; readonly answer: Answer }
	| { readonly status: "refused" | "cancelled"; readonly answer?: undefined };

/**
 * The steps of a request. Each changes its first argument in place, must not yield, and must use nothing but its arguments:
 * it may run again, or on another server. An order and an answer each hold up to 4 KB of storable data.
 */
export interface EscrowDefinition<T, Shared, Input, Order, Answer> {
	/** Takes the payment, and returns the order. If it returns nothing or false, nothing is changed. */
	readonly take: (data: Draft<T>, input: Input) => Order | false | undefined;
	/** Serves the order from the shared key, and returns the answer. If it returns nothing or false, nothing is changed. */
	readonly decide: (shared: Draft<Shared>, order: Order) => Answer | false | undefined;
	/** Gives the goods. It cannot refuse. */
	readonly give?: (data: Draft<T>, order: Order, answer: Answer) => void;
	/** Undoes `take`, and is needed if that changes the data. It cannot refuse. */
	readonly refund?: (data: Draft<T>, order: Order) => void;
}

/** A limited number of numbered units. The functions are as in {@link EscrowDefinition}. */
export interface StockDefinition<T, Input, Order> {
	/** How many units there are. Their serials are 1 to `count`. */
	readonly count: number;
	/** Over how many keys they are spread: one for every 30 servers, 500 at most. It can never change. Default: 1. */
	readonly shards?: number;
	readonly take: (data: Draft<T>, input: Input) => Order | false | undefined;
	readonly give?: (data: Draft<T>, order: Order, serial: number) => void;
	readonly refund?: (data: Draft<T>, order: Order) => void;
}

/** An exchange between a player and a shared key. */
export interface Escrow<T extends object, Input, Answer> {
	/** Runs a request whose `take` needs no input. */
	run(
		this: Escrow<T, undefined, unknown>,
		profile: EscrowProfile<T>,
		key: string,
		input?: undefined,
	): Result<EscrowOutcome<Answer>>;
	/**
	 * Takes the payment at once, has `key` decide, and gives the goods or the refund. Yields for 90 s at most. Throws what
	 * `take` throws, if that takes something and there is no `refund`, and if `profile` is none of these players'.
	 *
	 * Errors: `aborted` if the payment is refunded for the `cause`. `undecided` if nobody knows yet; Baton finds out by itself.
	 * With nothing taken: `busy` at 50 open requests, `invalid_data`, `invalid_key`, `already_loaded`, `released`,
	 * `profile_closed`, `unsupported` if only the players or only the keys are live, and the other errors of `profile.edit`.
	 */
	run(profile: EscrowProfile<T>, key: string, input: Input): Result<EscrowOutcome<Answer>>;
}

/** Sells each serial once, over all servers. */
export interface Stock<T extends object, Input> {
	/** Runs a request whose `take` needs no input. */
	run(this: Stock<T, undefined>, profile: EscrowProfile<T>, input?: undefined): Result<EscrowOutcome<number>>;
	/** As `Escrow.run`. The answer is the serial. Once this server has seen the stock sold out, it refuses at once. */
	run(profile: EscrowProfile<T>, input: Input): Result<EscrowOutcome<number>>;
	/**
	 * How many units are unsold. Reads each shard that is not known to be empty, so it yields. All stocks of a server share
	 * one read a second, or one for every six players. Beyond that, or while requests are short, it answers with what this
	 * server has last seen.
	 *
	 * Errors: `roblox`, `invalid_record`, and `invalid_data` if `shards` has changed.
	 */
	left(): Result<number>;
}
