import { Agent, request } from "node:http";
import { setImmediate } from "node:timers/promises";
import { openPostgres } from "../../server/src/postgres.ts";
import type { Database } from "../../server/src/database.ts";
import { Records } from "../../server/src/records.ts";
import { openSqlite } from "../../server/src/sqlite.ts";
import { TestPostgres } from "../host/postgres.ts";
import { initialized, newFile, ServerProcess, TOKEN } from "../host/recordServer.ts";
import type { Measured } from "./limits.ts";

/** Game servers that write at once, each as fast as it is answered. */
const GAME_SERVERS = 50;
const PLAYERS_EACH = 10;
const RECORD = JSON.stringify({ value: "x".repeat(10_000), userIds: [7] });
const WARM_SECONDS = 1;
const SECONDS = 5;

/** One way to reach the records, with the tag of each. */
interface Access {
	create(key: string): Promise<string>;
	read(key: string): Promise<string>;
	replace(key: string, tag: string): Promise<string>;
}

/** The record server over HTTP, as game servers reach it. */
function overHttp(url: string, agent: Agent): Access {
	const send = (method: string, key: string, condition: Record<string, string>): Promise<string> =>
		new Promise((resolve, reject) => {
			const headers = { authorization: `Bearer ${TOKEN}`, ...condition };
			const sent = request(`${url}/records/Bench/global/${key}`, { method, agent, headers }, (response) => {
				const { statusCode = 0, headers: answer } = response;
				if (statusCode >= 300) reject(new Error(`the record server answered ${method} with ${statusCode}`));
				response.on("error", reject).on("end", () => resolve(answer.etag ?? ""));
				response.resume();
			});
			sent.on("error", reject).end(method === "PUT" ? RECORD : undefined);
		});
	return {
		create: (key) => send("PUT", key, { "if-none-match": "*" }),
		read: (key) => send("GET", key, {}),
		replace: (key, tag) => send("PUT", key, { "if-match": tag }),
	};
}

/** The same statements without the server: what the database itself can do. */
function bare(records: Records): Access {
	const at = (key: string) => ({ store: "Bench", scope: "global", key });
	const body = { text: RECORD, userIds: [7] };
	const tagOf = (found: { readonly tag: string } | undefined): string => {
		if (found === undefined) throw new Error("the database refused a write that nothing stood in the way of");
		return found.tag;
	};
	return {
		create: async (key) => tagOf(await records.create(at(key), body)),
		read: async (key) => tagOf(await records.read(at(key))),
		replace: async (key, tag) => tagOf(await records.replace(at(key), tag, body)),
	};
}

/** Requests a second: each game server reads one of its players' records and writes it, again and again. */
async function requestsPerSecond(access: Access): Promise<number> {
	let count = 0;
	let isOver = false;
	const play = async (server: number): Promise<void> => {
		const keys = Array.from({ length: PLAYERS_EACH }, (_, player) => `Player_${server * PLAYERS_EACH + player}`);
		for (const key of keys) await access.create(key);
		for (let turn = 0; !isOver; turn++) {
			const key = keys[turn % PLAYERS_EACH]!;
			await access.replace(key, await access.read(key));
			count += 2;
			// SQLite answers at once, and timers would never come to their turn.
			await setImmediate();
		}
	};
	const playing = Promise.all(Array.from({ length: GAME_SERVERS }, (_, server) => play(server)));
	const pass = (seconds: number): Promise<unknown> =>
		Promise.race([playing, new Promise((resolve) => setTimeout(resolve, seconds * 1000))]);
	await pass(WARM_SECONDS);
	const before = count;
	const began = performance.now();
	await pass(SECONDS);
	const rate = ((count - before) / (performance.now() - began)) * 1000;
	isOver = true;
	await playing;
	return rate;
}

/** Requests a second that the record server and its bare database answer. */
interface ServerRate {
	readonly database: string;
	readonly server: number;
	readonly bare: number;
}

async function measure(
	database: string,
	newPlace: () => string | Promise<string>,
	open: (place: string) => Database | Promise<Database>,
): Promise<ServerRate> {
	const process = await ServerProcess.start(await initialized(await newPlace()), ["--max-rate", "1000000"]);
	const agent = new Agent({ keepAlive: true });
	const server = await requestsPerSecond(overHttp(process.url, agent)).finally(async () => {
		agent.destroy();
		await process.end("SIGTERM");
	});
	const records = new Records(await open(await newPlace()));
	const alone = await requestsPerSecond(bare(records)).finally(() => records.close());
	return { database, server, bare: alone };
}

/** Measures the record server on each database. Each write is on the disk before it is answered. */
export async function benchRecordServer(): Promise<Measured> {
	const postgres = new TestPostgres(true);
	await postgres.start();
	const rates = [
		await measure("SQLite", newFile, openSqlite),
		await measure(
			"PostgreSQL",
			() => postgres.newPlace(),
			(place) => openPostgres(place, () => {}),
		),
	];
	const text = (rate: number): string => Math.round(rate).toLocaleString("en");
	return {
		lines: [
			["Requests a second", ...rates.map(({ database }) => database)],
			["The record server", ...rates.map(({ server }) => text(server))],
			["The database alone", ...rates.map(({ bare }) => text(bare))],
		],
		figures: rates.map(({ database, server, bare }) => ({
			name: `The rate of ${database} alone, relative to the record server`,
			value: bare / server,
			limit: 5,
		})),
	};
}
