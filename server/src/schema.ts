/** Schema 1 has no table `baton_schema`. Schema 2 only adds to it, so servers of both can share a database. */
export const SCHEMA_VERSION = 2;

/** Returns the columns that records and versions have in common. Keys are compared byte by byte. */
function commonColumns(text: string): string {
	return `store ${text} NOT NULL, scope ${text} NOT NULL, key ${text} NOT NULL, tag TEXT NOT NULL,
		written BIGINT NOT NULL, user_id BIGINT, several_users TEXT, body TEXT NOT NULL`;
}

export const COMMON = ["store", "scope", "key", "tag", "written", "user_id", "several_users", "body"];

/** Returns the tables and indexes of schema 1. `text` is the type of texts that are compared byte by byte. */
export function tables(text: string): ReadonlyArray<string> {
	return [
		`CREATE TABLE baton_records (${commonColumns(text)}, PRIMARY KEY (store, scope, key))`,
		"CREATE INDEX baton_records_user ON baton_records (user_id) WHERE user_id IS NOT NULL",
		"CREATE INDEX baton_records_users ON baton_records (store, scope, key) WHERE several_users IS NOT NULL",
		`CREATE TABLE baton_versions (${commonColumns(text)}, ended BIGINT NOT NULL, removed INTEGER NOT NULL,
			PRIMARY KEY (store, scope, key, written, tag))`,
		"CREATE INDEX baton_versions_ended ON baton_versions (ended)",
		"CREATE INDEX baton_versions_user ON baton_versions (user_id) WHERE user_id IS NOT NULL",
		"CREATE INDEX baton_versions_users ON baton_versions (store, scope, key) WHERE several_users IS NOT NULL",
	];
}

/** Returns the statement of a trigger that keeps the record as it was before the write. */
export function keepOld(ended: string, removed: 0 | 1): string {
	const old = COMMON.map((name) => `OLD.${name}`).join(", ");
	return `INSERT INTO baton_versions (${COMMON.join(", ")}, ended, removed) VALUES (${old}, ${ended}, ${removed});`;
}

export const NO_DATABASE =
	"it is missing or empty, so every player would start over. If it is lost, restore a backup. Only if this is a new game, run the same command once with --init";

export const VERSION_TABLE = [
	"CREATE TABLE baton_schema (version INTEGER NOT NULL)",
	"INSERT INTO baton_schema (version) VALUES (2)",
];

/**
 * Returns the statements that bring schema `found` (0 for none) up to date; `steps[n]` leads from schema n to n + 1.
 * The last ones fail if a column is missing. Throws if the schema is newer than this server.
 */
export function migration(found: number, steps: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> {
	if (!(found <= SCHEMA_VERSION)) {
		throw new Error(
			`it has schema ${found}, and this server supports only up to ${SCHEMA_VERSION}. Update @rbxts/baton-server`,
		);
	}
	return [
		...steps.slice(found).flat(),
		`SELECT ${COMMON.join(", ")} FROM baton_records LIMIT 0`,
		`SELECT ${COMMON.join(", ")}, ended, removed FROM baton_versions LIMIT 0`,
	];
}
