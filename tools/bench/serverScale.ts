import type { Database } from "../../server/src/database.ts";
import { openPostgres } from "../../server/src/postgres.ts";
import { Records } from "../../server/src/records.ts";
import { openSqlite } from "../../server/src/sqlite.ts";
import { TestPostgres } from "../host/postgres.ts";
import { newFile } from "../host/recordServer.ts";
import type { Limited, Measured } from "./limits.ts";

const SIZES = [20_000, 200_000];

/** How many times as long each operation may take in the larger database. Only two of them visit every record. */
const GROWTH_LIMITS = {
	"A page of 1,000 keys": 6,
	"All keys": 40,
	"Erasing a user": 6,
	"One batch of pruning": 6,
	"All pruning": 40,
};

/** Records of 1 KB, each with a kept and an expired version, and the journal of a past trade for every tenth. */
async function fill(database: Database, count: number): Promise<void> {
	const versions = (columns: string, ended: number, where = ""): string =>
		`INSERT INTO baton_versions SELECT store, scope, ${columns}, body, ${ended}, 0 FROM baton_records ${where}`;
	for (const text of [
		`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count})
			INSERT INTO baton_records SELECT 's', 'g', 'Player_' || i, 't', ${Date.now()}, i, NULL, '${"x".repeat(1000)}' FROM n`,
		versions("key, tag, 1, user_id, NULL", 2),
		versions("key, tag, 2, user_id, NULL", Date.now()),
		versions(
			"'CKTxn_' || user_id, tag, 2, NULL, ',' || user_id || ',' || (user_id + 1) || ','",
			Date.now(),
			"WHERE user_id % 10 = 0",
		),
	]) {
		await database.write({ text, values: [] });
	}
}

function median(values: Array<number>): number {
	return values.sort((a, b) => a - b)[values.length >> 1]!;
}

/** The median milliseconds of so many runs. */
async function timed(runs: number, work: (run: number) => Promise<unknown>): Promise<number> {
	const times: Array<number> = [];
	for (let run = 1; run <= runs; run++) {
		const began = performance.now();
		await work(run);
		times.push(performance.now() - began);
	}
	return median(times);
}

/** Milliseconds, in the order of {@link GROWTH_LIMITS}. */
async function measure(database: Database): Promise<ReadonlyArray<number>> {
	const records = new Records(database);
	const page = await timed(21, (run) => records.page("s", "g", "Player_", 1000, `Player_${run * 4}`));
	const all = await timed(3, () => records.keys("s", "g", "Player_"));
	const erasure = await timed(21, (run) => records.eraseUser(run * 900));
	const batches: Array<number> = [];
	const write: Database["write"] = (...statements) => {
		const began = performance.now();
		return database.write(...statements).finally(() => batches.push(performance.now() - began));
	};
	const pruning = await timed(1, () => new Records({ ...database, write }).purge());
	return [page, all, erasure, median(batches), pruning];
}

/** The table on how listing, erasing and pruning grow with the database. */
export async function benchServerScale(progress: (text: string) => void): Promise<Measured> {
	const postgres = new TestPostgres(true);
	await postgres.start();
	const lines = ["Milliseconds", ...Object.keys(GROWTH_LIMITS)].map((title) => [title]);
	const figures: Array<Limited> = [];
	for (const name of ["SQLite", "PostgreSQL"]) {
		const bySize: Array<ReadonlyArray<number>> = [];
		for (const count of SIZES) {
			const title = `${name}, ${count.toLocaleString("en")}`;
			progress(title);
			const database =
				name === "SQLite"
					? openSqlite(newFile())
					: await openPostgres(await postgres.newPlace(), () => {}, false, 600_000);
			await fill(database, count);
			// As autovacuum would have by now.
			if (name === "PostgreSQL") await database.write({ text: "VACUUM ANALYZE", values: [] });
			const times = await measure(database).finally(() => database.close());
			const cells = [title, ...times.map((time) => time.toLocaleString("en", { maximumSignificantDigits: 2 }))];
			cells.forEach((cell, row) => lines[row]!.push(cell));
			bySize.push(times);
		}
		const [small, large] = bySize;
		Object.entries(GROWTH_LIMITS).forEach(([title, limit], row) =>
			figures.push({
				name: `${title} in ${name}, large relative to small`,
				value: large![row]! / small![row]!,
				limit,
			}),
		);
	}
	return { lines, figures };
}
