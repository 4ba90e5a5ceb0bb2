import { BatonError } from "../errors";
import { err, ok, Result } from "../result";
import { noYield } from "../util/noYield";
import { settledValue } from "../util/promises";
import { stepTo } from "./check/unstorable";

/** A step that converts old data to a newer format. */
export interface Migration {
	/** Identifies the step in each record, so that it runs only once. Never change or reuse a name. */
	readonly name: string;
	/**
	 * Receives a copy of the old data, which it may modify, and returns the complete data in the new format. A field
	 * that it omits is deleted. Must not yield.
	 */
	readonly migrate: (data: unknown) => unknown;
}

/**
 * How a record's migrations stand to those of this server: the same; `behind`, the record has a beginning of them;
 * `outdated`, this server has only a beginning of the record's, so a newer version of the game wrote it; `mismatch`,
 * neither is a beginning of the other.
 */
export type MigrationState = "same" | "behind" | "outdated" | "mismatch";

/**
 * `Meta.KeepsOut` of a shared record, and the last of its stored migrations. A Baton without `shareWith` would overlook
 * the other libraries' sessions. With a migration that it does not know it answers `outdated` instead.
 */
export const SHARED = "CKShareWith";

/** Stands among a record's migrations while it has open escrow requests, and is no migration: see `record/openRequests.ts`. */
export const OPEN_REQUESTS = "CKEscrow:open";

/** The game's migrations among stored names. Pure. */
export function ownMigrations(names: ReadonlyArray<string>): ReadonlyArray<string> {
	return names.includes(OPEN_REQUESTS) ? names.filter((name) => name !== OPEN_REQUESTS) : names;
}

/** Compares by names and order. Does not yield. */
export function compareMigrations(names: ReadonlyArray<string>, mine: ReadonlyArray<string>): MigrationState {
	const stored = ownMigrations(names);
	const shared = math.min(stored.size(), mine.size());
	for (let index = 0; index < shared; index++) {
		if (stored[index] !== mine[index]) return "mismatch";
	}
	if (stored.size() === mine.size()) return "same";
	return stored.size() < mine.size() ? "behind" : "outdated";
}

/** What is wrong with a list of migration names, as a sentence, or undefined where nothing is. Does not yield. */
export function checkMigrationNames(names: ReadonlyArray<string>): string | undefined {
	const seen = new Set<string>();
	for (const name of names) {
		if (!typeIs(name, "string") || name === "") return "every migration needs a name that is not empty";
		if (seen.has(name))
			return `two migrations are named "${name}"; give each a unique name, since a name runs only once`;
		seen.add(name);
	}
	return undefined;
}

/** Who runs migrations. */
export interface MigrationWatch {
	readonly defaults: object;
	/** As in `noYield`. */
	readonly cancel?: (thread: thread) => void;
	/** Hears of a field that a migration has dropped, no later one has brought back, and `defaults` will fill in. */
	readonly onErased: (migration: Migration, path: string) => void;
}

/**
 * Runs the migrations that `stored` does not name, in order, and gives the data they made. One that throws, yields or
 * returns nothing ends it with `migration_failed`, which names it. Call it only where {@link compareMigrations} says
 * `same` or `behind`. Does not yield.
 */
export function runMigrations(
	data: unknown,
	stored: ReadonlyArray<string>,
	migrations: ReadonlyArray<Migration>,
	{ defaults, cancel, onErased }: MigrationWatch = { defaults: {}, onErased: () => {} },
): Result<unknown> {
	let current = data;
	const erased = new Array<{ readonly path: string; readonly by: Migration; readonly outline: unknown }>();
	for (let index = ownMigrations(stored).size(); index < migrations.size(); index++) {
		const { name, migrate } = migrations[index];
		const before = current;
		const outline = outlineOf(before, defaults);
		const ran = noYield(() => settledValue(migrate(before)), cancel);
		if (!ran.ok) {
			const what = ran.yielded
				? "yielded, but a migration must not yield. Remove the call that waits"
				: `threw: ${ran.message}`;
			return err(new BatonError("migration_failed", `Baton: the migration "${name}" ${what}\n${ran.traceback}`));
		}
		if (ran.value === undefined) {
			return err(
				new BatonError("migration_failed", `Baton: the migration "${name}" returned nothing; return the data`),
			);
		}
		current = ran.value;
		for (const path of removedDefaults(current, outline, defaults) ?? [])
			erased.push({ path, by: migrations[index], outline });
	}
	for (const { path, by, outline } of erased)
		if (removedDefaults(current, outline, defaults)?.includes(path) === true) onErased(by, path);
	return ok(current);
}

/** A copy of as much of `value` as `defaults` reach: a migration may change it in place. */
function outlineOf(value: unknown, defaults: unknown): unknown {
	if (!isDictionary(value) || !isDictionary(defaults)) return value;
	const outline = new Map<string, unknown>();
	for (const [key, fallback] of pairs(defaults)) outline.set(key, outlineOf(value.get(key), fallback));
	return outline;
}

function isDictionary(value: unknown): value is Map<string, unknown> {
	if (!typeIs(value, "table")) return false;
	// An empty table may be either; it is taken as a dictionary, since only those are filled.
	const [first] = next(value as Map<unknown, unknown>);
	return first === undefined || typeIs(first, "string");
}

/**
 * `value` with the fields that it lacks taken from `defaults`, in dictionaries all the way down. A field that is there
 * is never replaced, not even by one of another type, and arrays are left as they are. Where nothing is missing, the
 * answer is `value` itself; parts of `defaults` are shared, not copied, so they have to be frozen. Does not yield.
 */
export function reconcile(value: unknown, defaults: unknown): unknown {
	if (!isDictionary(value) || !isDictionary(defaults)) return value;
	let filled: Map<string, unknown> | undefined;
	for (const [key, fallback] of pairs(defaults)) {
		if (!typeIs(key, "string")) continue;
		const own = value.get(key);
		const better = own === undefined ? fallback : reconcile(own, fallback);
		if (better === own) continue;
		if (filled === undefined) filled = table.clone(value);
		filled.set(key, better);
	}
	return filled ?? value;
}

/**
 * The paths, such as `.weapons.stick`, that `before` has, `value` lacks and {@link reconcile} would fill. Undefined if
 * there are none. It runs at every update, so it enters only changed tables, and allocates nothing until it finds one.
 */
export function removedDefaults(value: unknown, before: unknown, defaults: unknown): Array<string> | undefined {
	if (!isDictionary(defaults) || !isDictionary(value) || !typeIs(before, "table")) return undefined;
	let paths: Array<string> | undefined;
	for (const [key, fallback] of pairs(defaults)) {
		const own = value.get(key);
		if (own !== undefined && !typeIs(fallback, "table")) continue;
		const earlier = (before as Map<string, unknown>).get(key);
		if (own === earlier) continue;
		const inner = own === undefined ? [""] : removedDefaults(own, earlier, fallback);
		if (inner === undefined) continue;
		paths ??= [];
		for (const rest of inner) paths.push(stepTo(key) + rest);
	}
	return paths;
}
