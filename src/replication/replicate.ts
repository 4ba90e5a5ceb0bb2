import { checkName } from "../backend/limits";
import { DataDriver } from "../driver/dataDriver";
import { createRemote, shareClientModule } from "../platform/instances";
import { DeepReadonly } from "../data/deepReadonly";
import { checkDot } from "../util/callStyle";
import { isA, oneOf } from "../util/options";
import { checkCall } from "./follow";
import { Replicator } from "./replicator";

/** The options of {@link replicate}. */
export interface ReplicateOptions {
	/** The name that the client passes to `replica`, 1 to 50 bytes. Default: the driver's name. */
	readonly name?: string;
	/**
	 * Which clients receive a player's view. `"everybody"` requires `name`; clients read such a view with `replicas`,
	 * and exploiters can see all of it. Default: `"owner"`.
	 */
	readonly to?: "owner" | "everybody";
	/** Whether `pick` also receives the player. It still runs only when the data changes. Default: false. */
	readonly withPlayer?: boolean;
}

/**
 * Sends each client the part of its player's data that `pick` returns. With `withPlayer`, `pick` also receives the
 * player. `pick` must not yield. Does not yield. Throws if an argument is invalid or the name is in use.
 */
export function replicate<T extends object>(
	driver: DataDriver<T>,
	pick: (data: DeepReadonly<T>, player: Player) => object,
	options: ReplicateOptions & { readonly withPlayer: true },
): void;
/**
 * Sends each client the part of its player's data that `pick` returns: a snapshot, then at most one patch per frame.
 * The client reads it with `replica`. A client that misses a patch requests a new snapshot, and the server responds to
 * one such request every 5 s.
 *
 * `pick` returns a table of storable values and must not yield. If it throws, Baton logs a warning and the client keeps
 * its current data. NaN and infinity are sent; other values that cannot be stored are omitted with a warning.
 *
 * Does not yield. Throws if an argument is invalid or the name is in use.
 */
export function replicate<T extends object>(
	driver: DataDriver<T>,
	pick: (data: DeepReadonly<T>) => object,
	options?: ReplicateOptions,
): void;
export function replicate<T extends object>(
	driver: DataDriver<T>,
	pick: (data: DeepReadonly<T>, player: Player) => object,
	options: ReplicateOptions = {},
): void {
	checkDot(driver, "Baton.replicate");
	checkCall("replicate", driver, options, {
		name: (value) => checkName("the name", value),
		to: oneOf("owner", "everybody"),
		withPlayer: isA("boolean"),
	});
	if (!typeIs(pick, "function")) error("Baton: replicate needs a function that returns what the client may see", 2);
	const { name = driver.name, to = "owner" } = options;
	// Require a name, so that changing one option cannot expose an existing private view.
	if (to === "everybody" && options.name === undefined)
		error('Baton: replicate to "everybody" needs the option "name"', 2);
	const remote = createRemote(name, to === "everybody");
	if (remote === undefined)
		error(
			`Baton: "${name}" is replicated already. Call replicate once for all players, or give a second view its own "name"`,
			2,
		);
	shareClientModule();
	// Without `withPlayer`, the function may have an optional second parameter of its own.
	const view: typeof pick = options.withPlayer === true ? pick : (data) => (pick as Callback)(data);
	// Start in one of Baton's threads, so that the connections outlive the calling script.
	driver.platform.task.spawn(() =>
		new Replicator(driver, view, remote, to === "everybody" ? name : undefined).start(),
	);
}
