import type { FastifyInstance } from "fastify";
import { readAddress } from "./address.js";
import type { Database } from "./database.js";
import { makeHttp } from "./http.js";
import type { Options } from "./options.js";
import { openPostgres } from "./postgres.js";
import { Records } from "./records.js";
import { SCHEMA_VERSION } from "./schema.js";
import { openSqlite } from "./sqlite.js";

/** Opens the database and listens. The result's `close()` waits for running requests, then closes the database. */
export async function startServer(options: Options): Promise<FastifyInstance> {
	const { database, host, port } = options;
	const { kind, shown } = readAddress(database);
	const early =
		kind === "memory"
			? ["the records are in memory, and are lost when the server stops. To keep them, pass a file to --database"]
			: [];
	let warn = (text: string): unknown => early.push(text);
	let opened: Database;
	try {
		opened = await (kind === "postgres" ? openPostgres : openSqlite)(database, (text) => warn(text));
	} catch (error) {
		const { message, code } = error as NodeJS.ErrnoException;
		throw new Error(
			`the database ${shown} cannot be used: ${message === "" ? String(code) : message}. Check --database or BATON_DATABASE`,
		);
	}
	const app = makeHttp(new Records(opened), options);
	warn = (text) => app.log.warn(text);
	const { foundSchema } = opened;
	const done = foundSchema === SCHEMA_VERSION ? "opened the database" : "migrated the database";
	app.log.info({ database: shown, schema: SCHEMA_VERSION }, foundSchema === 0 ? "made a new, empty database" : done);
	early.forEach(warn);
	try {
		await app.listen({ host, port });
	} catch (error) {
		await app.close();
		throw new Error(
			`cannot listen on ${host}:${port}: ${(error as Error).message}. Choose another --host or --port`,
		);
	}
	return app;
}
