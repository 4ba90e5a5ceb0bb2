import { checkName } from "../backend/limits";
import { DataDriver } from "../driver/dataDriver";
import { createRemote, shareClientModule } from "../platform/instances";
import { DeepReadonly } from "../data/deepReadonly";
import { isA, oneOf } from "../util/options";
import { checkCall } from "./follow";
import { Replicator } from "./replicator";

/** What {@link replicate} takes beside the function. */
export interface ReplicateOptions {
	/** What the client passes to `replica`, 1 to 50 bytes. Default: the name of the driver. */
	readonly name?: string;
	/**
	 * Whose clients get a player's view. Clients read one for `"everybody"` with `replicas`. It needs a `name`, and exploiters
	 * can read all of it. Default: `"owner"`.
	 */
	readonly to?: "owner" | "everybody";
	/** Whether `pick` also gets the player who owns the data. It still runs only when the data changes. Default: false. */
	readonly withPlayer?: boolean;
}

/**
 * Sends each player's client what `pick` returns of that player's data. With the option `withPlayer`, `pick` also gets that
 * player. It must not yield. Does not yield. Throws if an argument is wrong, or the name is in use.
 */
export function replicate<T extends object>(
	driver: DataDriver<T>,
	pick: (data: DeepReadonly<T>, player: Player) => object,
	options: ReplicateOptions & { readonly withPlayer: true },
): void;
/**
 * Sends each player's client what `pick` returns of that player's data, and nothing else: one snapshot, then at most one
 * patch a frame. The client reads it with `replica`. `pick` returns a table of values that could be stored, and must not
 * yield. If it fails, a warning says so and the client keeps what it has. NaN and infinity are sent too; any other value
 * that could not be stored is left out, with a warning.
 *
 * Call it before or after `driver.attach`. Does not yield. Throws if an argument is wrong, or the name is in use.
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
	checkCall("replicate", driver, options, {
		name: (value) => checkName("the name", value),
		to: oneOf("owner", "everybody"),
		withPlayer: isA("boolean"),
	});
	if (!typeIs(pick, "function")) error("Baton: replicate needs a function that returns what the client may see", 2);
	const { name = driver.name, to = "owner" } = options;
	// So that one word cannot open a private view.
	if (to === "everybody" && options.name === undefined)
		error('Baton: replicate to "everybody" needs the option "name"', 2);
	const remote = createRemote(name, to === "everybody");
	if (remote === undefined) error(`Baton: "${name}" is replicated already; give this call another "name"`, 2);
	shareClientModule();
	// A released game's function may have an optional second parameter of its own.
	const view: typeof pick = options.withPlayer === true ? pick : (data) => (pick as Callback)(data);
	// Connections end with the script whose thread has made them.
	driver.platform.task.spawn(() =>
		new Replicator(driver, view, remote, to === "everybody" ? name : undefined).start(),
	);
}
