import { DataDriver as CoreDriver } from "../driver/dataDriver";
import { DriverOptions } from "../driver/options";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { TransactionProfile } from "../transaction/context";
import { TransactionOptions } from "../transaction/options";
import { trade as coreTrade, TradeOptions } from "../transaction/trade";
import { transaction as coreTransaction } from "../transaction/transaction";
import { checkDot } from "../util/callStyle";
import { adaptDriver, adaptProfiles, isProfile01, options01, outcome01, trade01 } from "./api01";
import { forward } from "./forward";
import { Api01, Driver01, Result01, TradeResult } from "./types01";

// The exported `DataDriver`, `trade` and `transaction`. They match the core's unless a driver has `api: "0.1"`.

type VersionedOptions<T extends object> = DriverOptions<T> & { readonly api?: unknown };
type Mutate<T extends object> = Parameters<typeof coreTrade<T>>[2];
type Process = Parameters<typeof coreTransaction>[1];

function coreOptions<T extends object>(options: VersionedOptions<T>): DriverOptions<T> {
	if (!typeIs(options, "table") || options.api === undefined) return options;
	if (options.api !== "0.1") error('Baton: DataDriver: option "api" must be "0.1", or be left out', 3);
	const rest: VersionedOptions<T> = { ...options, api: undefined };
	return options01(rest);
}

class VersionedDriver<T extends object> extends CoreDriver<T> {
	public constructor(options: VersionedOptions<T>) {
		super(coreOptions(options));
		if (options.api !== undefined) adaptDriver(this);
	}
}

/** A class as roblox-ts compiles it. */
interface CompiledClass {
	new: (options: VersionedOptions<object>) => object;
	readonly constructor: (instance: object, options: DriverOptions<object>) => void;
}

// The constructor above serves subclasses. This is the same without its stack frame, so that the error for a wrong option
// names the game's line.
(VersionedDriver as unknown as CompiledClass).new = (options) => {
	checkDot(options, "DataDriver.new");
	const driver = setmetatable({}, VersionedDriver as LuaMetatable<object>) as CoreDriver<object>;
	(CoreDriver as unknown as CompiledClass).constructor(driver, coreOptions(options));
	if (options.api !== undefined) adaptDriver(driver);
	return driver;
};

// `new DataDriver<Data>(…)` infers nothing, so only overloads can tell the two APIs apart. TypeScript lets a game extend
// such a constructor only if its type is that of a class: hence the merged declarations.
/* eslint-disable @typescript-eslint/no-unsafe-declaration-merging, @typescript-eslint/no-unused-vars */
declare class DriverConstructor<T extends object> extends CoreDriver<T> {}
interface DriverConstructor<T extends object> {
	/**
	 * Creates a driver whose trades, transactions and lockless profiles return the results that they did in version
	 * 0.1.
	 */
	new <D extends object>(options: DriverOptions<D> & { readonly api: "0.1" }): Driver01<D> & CoreDriver<D>;
	/**
	 * Creates the driver. Does not yield. Throws if an option is invalid, or the server already has a driver with this
	 * name and scope.
	 */
	new <D extends object>(options: DriverOptions<D>): CoreDriver<D>;
}
/* eslint-enable */

/** Loads and saves player data in one DataStore, with session locking. Connect to its events, then call `attach`. */
export const DataDriver = VersionedDriver as unknown as DriverConstructor<object>;
export type DataDriver<T extends object> = CoreDriver<T>;

/** Gives other profiles an arity mismatch, so that their compile errors do not mention the overloads below. */
type Options01<P> = [P] extends [Api01["_api"] | Api01] ? [options?: TradeOptions] : [never, never];

interface Trade01 {
	<T extends object, Version>(
		profileA: Profile<T> & { readonly _api?: Version },
		profileB: Profile<T>,
		mutate: Mutate<T>,
		...options: Options01<Version>
	): Result01<TradeResult>;
	// This overload serves a call that names `T`, which infers nothing.
	<T extends object, P = Api01>(
		profileA: Profile<T> & P,
		profileB: Profile<T>,
		mutate: Mutate<T>,
		...options: Options01<P>
	): Result01<TradeResult>;
}

export const trade = ((a: Profile<object>, b: Profile<object>, mutate: Mutate<object>, options?: TradeOptions) => {
	checkDot(a, "Baton.trade");
	return a instanceof OpenProfile && isProfile01(a)
		? forward(trade01<object>, a, b, mutate, options)
		: forward(coreTrade<object>, a, b, mutate, options);
}) as unknown as Trade01 & typeof coreTrade;

/** The overload for a transaction in which at least one profile has `api: "0.1"`. */
type Transaction01 = <const P extends ReadonlyArray<TransactionProfile>>(
	profiles: P & ([Extract<P[number], Api01>] extends [never] ? never : unknown),
	process: Process,
	options?: TransactionOptions,
) => Result01<boolean>;

export const transaction = ((
	profiles: ReadonlyArray<TransactionProfile>,
	process: Process,
	options?: TransactionOptions,
) => {
	checkDot(profiles, "Baton.transaction");
	const isApi01 = adaptProfiles(profiles);
	const result = forward(coreTransaction, profiles, process, options);
	return isApi01 ? outcome01(result) : result;
}) as Transaction01 & typeof coreTransaction;
