import { StepFailure } from "../lib/failure.ts";
import { type KeyInfo, KEYS_PAGE, OpenCloud, TASK_PERMISSION } from "./openCloud.ts";
import type { CloudTarget } from "./target.ts";

/** The one experience in which a key may run tasks. Throws the cure if there is none, or more. */
function universeOf({ enabled, expired, scopes = [] }: KeyInfo): string {
	if (enabled === false) throw new StepFailure(`The key is disabled. Turn on "Enable Key" at ${KEYS_PAGE}`);
	if (expired === true) throw new StepFailure(`The key has expired. Set a new date for it at ${KEYS_PAGE}`);
	// The dashboard calls this permission luau-execution-sessions.
	const permitted = scopes.filter(
		({ name = "", operations = [] }) => name.includes("luau-execution-session") && operations.includes("write"),
	);
	if (permitted.length === 0) {
		throw new StepFailure(`The key needs ${TASK_PERMISSION} for an empty experience. Add that at ${KEYS_PAGE}`);
	}
	const [only = "", ...more] = new Set(permitted.flatMap(({ universeIds = [] }) => universeIds));
	if (more.length === 0 && /^\d+$/.test(only)) return only;
	throw new StepFailure(
		`The key is not for one experience alone. Restrict it to an empty one at ${KEYS_PAGE}, or set ROBLOX_UNIVERSE_ID.`,
	);
}

/** Asks Roblox for the ids that are not given: the key's one experience, and its start place. */
export async function findTarget(given: CloudTarget, haste?: number): Promise<CloudTarget> {
	const universe = given.universe || universeOf(await new OpenCloud(given, haste).describeKey());
	const place = given.place || (await new OpenCloud({ ...given, universe }, haste).rootPlace());
	return { ...given, universe, place };
}
