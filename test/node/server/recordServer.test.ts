import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { HOUR } from "../../../server/src/database.ts";
import { UsageError } from "../../../server/src/input.ts";
import { readCommand } from "../../../server/src/options.ts";
import { openPostgres } from "../../../server/src/postgres.ts";
import { afterPrefix, Records } from "../../../server/src/records.ts";
import { startServer } from "../../../server/src/server.ts";
import { openSqlite } from "../../../server/src/sqlite.ts";
import { readTokens } from "../../../server/src/tokens.ts";
import { databases } from "../../../tools/host/databases.ts";
import {
	initialized,
	newFile,
	newPlace,
	quietOptions,
	ServerProcess,
	sharedPostgres,
	TOKEN,
} from "../../../tools/host/recordServer.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { type Answer, AS_NEW, rootOf, send } from "../../../tools/host/serverClient.ts";

function bodyOf(n: number, userIds: ReadonlyArray<number> = []): string {
	return `{ "value": {"n":${n},"x":null,"s":"\\u0000é"}, "userIds": ${JSON.stringify(userIds)}, "metadata": {} }`;
}

for (const kind of databases) {
	test(`${kind}: of many writes with one ETag, by two servers, one is taken`, async (t) => {
		const database = await newPlace(kind);
		const servers = await Promise.all([0, 1].map(() => startServer(quietOptions(database))));
		t.after(() => Promise.all(servers.map((server) => server.close())));
		const urls = servers.map((server) => `${rootOf(server)}/records/s/g/`);
		const key = encodeURIComponent("a/b %2F?#é.");
		const race = async (headers: object, from: number): Promise<Answer> => {
			const answers = await Promise.all(
				Array.from({ length: 20 }, (_, index) =>
					send("PUT", urls[index % 2]! + key, headers, bodyOf(from + index)),
				),
			);
			const taken = answers.filter(({ status }) => status !== 412);
			assert.equal(taken.length, 1);
			const read = await send("GET", urls[0]! + key);
			assert.deepEqual([read.etag, read.text], [taken[0]!.etag, bodyOf(from + answers.indexOf(taken[0]!))]);
			return read;
		};
		const first = await race(AS_NEW, 0);
		const second = await race({ "if-match": first.etag }, 20);
		assert.equal((await send("DELETE", urls[1]! + key, { "if-match": first.etag })).status, 412);
		assert.equal((await send("GET", `${urls[0]!}?prefix=a%2F`)).text, '{"keys":["a/b %2F?#é."]}');
		assert.equal((await send("DELETE", urls[1]! + key, { "if-match": second.etag })).status, 204);
		assert.equal((await send("GET", urls[0]! + key)).status, 404);
	});

	test(`${kind}: the last write of every hour is a version for 30 days after the next one, until the user is erased`, async () => {
		const place = await newPlace(kind);
		const opened = kind === "sqlite" ? openSqlite(place) : await openPostgres(place, () => {});
		const start = Math.floor(Date.now() / HOUR) * HOUR - 1000 * HOUR;
		let now = start;
		const database = Object.defineProperty({ ...opened }, "now", { get: () => `CAST(${now} AS BIGINT)` });
		const records = new Records(database);
		const at = { store: "s", scope: "g", key: "Player_7" };
		const shared = { ...at, key: "Guild" };
		const record = (text: string, ...userIds: Array<number>) => ({ text, userIds });
		const textAt = async (hours: number) => (await records.readAt(at, start + hours * HOUR))?.body;

		let tag = (await records.create(at, record("a", 7)))!.tag;
		for (const [hours, text] of [
			[0.5, "b"],
			[1.5, "c"],
			[1.75, "d"],
			[900, "e"],
		] as const) {
			now = start + hours * HOUR;
			tag = (await records.replace(at, tag, record(text, 7)))!.tag;
		}
		assert.deepEqual(await Promise.all([-1, 0.25, 1, 1.6, 2, 950].map(textAt)), [
			undefined,
			undefined,
			"b",
			"b",
			"d",
			"e",
		]);
		const times = (await records.versions(at, 9)).map(({ createdTime }) => (createdTime * 1000 - start) / HOUR);
		assert.deepEqual(times, [900, 1.75, 0.5]);
		assert.equal((await records.versions(at, 2)).length, 2);

		// "b" was replaced 30 days ago, "d" was not.
		now = start + (1.5 + 30 * 24) * HOUR + 1;
		await records.purge();
		assert.deepEqual(await Promise.all([1, 2].map(textAt)), [undefined, "d"]);

		await records.remove(at, tag);
		assert.deepEqual(
			(await records.versions(at, 9)).map(({ deleted }) => deleted),
			[true, false, false],
		);
		assert.equal(await records.readAt(at, Date.now() + HOUR), undefined);
		assert.equal(await textAt(950), "e");

		await records.create(at, record("f", 7));
		await records.create({ ...at, key: "Player_77" }, record("g", 77));
		await records.create(shared, record("h", 77, 7));
		assert.deepEqual(await records.eraseUser(7), { records: 1, versions: 2, shared: [shared] });
		assert.deepEqual([await records.read(at), await records.versions(at, 9)], [undefined, []]);
		assert.deepEqual(await records.keys("s", "g", ""), ["Guild", "Player_77"]);
		await records.close();
	});

	test(`${kind}: a purge deletes the versions of a user and of the named keys, and no record`, async (t) => {
		const server = await startServer(quietOptions(await newPlace(kind)));
		t.after(() => server.close());
		const root = rootOf(server);
		const json = async (...request: Parameters<typeof send>) =>
			JSON.parse((await send(...request)).text) as unknown;
		const users = {
			"s/g/Player_7": [],
			"s/beta/Player_7": [],
			"t/g/Player_7": [],
			"t/g/Guild": [7, 8],
			"t/g/Pet": [7],
		};
		for (const [place, userIds] of Object.entries(users)) {
			const url = `${root}/records/${place}`;
			const { etag } = await send("PUT", url, AS_NEW, bodyOf(1, userIds));
			await send("DELETE", url, { "if-match": etag });
			if (userIds.length > 0) await send("PUT", url, AS_NEW, bodyOf(2, userIds));
		}
		const [guild, pet] = ["Guild", "Pet"].map((key) => ({ store: "t", scope: "g", key }));
		assert.deepEqual(await json("GET", `${root}/users/7`), { records: [pet], versions: [guild, pet] });

		const erased = { store: "s", scope: "g", keys: ["Player_7"] };
		for (const wrong of [
			null,
			{},
			{ ...erased, keys: "Player_7" },
			{ ...erased, keys: [7] },
			{ ...erased, scope: "\0" },
		])
			assert.equal((await send("POST", `${root}/users/7/purge`, {}, JSON.stringify(wrong))).status, 400);
		assert.equal((await send("POST", `${root}/users/7e0/purge`, {}, JSON.stringify(erased))).status, 400);
		assert.deepEqual(await json("POST", `${root}/users/7/purge`, {}, JSON.stringify(erased)), {
			versions: 3,
			own: [pet],
			shared: [guild],
		});
		const counts = Object.keys(users).map(
			async (place) =>
				((await json("GET", `${root}/records/${place}?versions=9`)) as { versions: [] }).versions.length,
		);
		assert.deepEqual(await Promise.all(counts), [0, 2, 2, 1, 1]);
	});
}

test("requests without the token, without a condition or too large are refused", async (t) => {
	const server = await startServer({ ...quietOptions(await newPlace("sqlite")), maxBodyBytes: 1000 });
	t.after(() => server.close());
	const root = rootOf(server);
	const url = `${root}/records/s/g/k`;
	const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).status;
	for (const method of ["GET", "HEAD"])
		assert.equal(await statusOf(method, `${root}/health`, { authorization: "" }), 200);
	assert.equal(await statusOf("HEAD", url, { authorization: "" }), 401);
	for (const authorization of ["", TOKEN, `Bearer ${TOKEN}x`, "Bearer "]) {
		assert.equal(await statusOf("GET", url, { authorization }), 401);
	}
	assert.equal(await statusOf("PUT", url, {}, bodyOf(1)), 428);
	assert.equal(await statusOf("DELETE", url), 428);
	assert.equal(await statusOf("PUT", url, { "if-match": "*" }, bodyOf(1)), 412);
	for (const body of ["", "{", "null", "[]", '{"userIds":[]}', '{"value":1,"userIds":["7"]}']) {
		assert.equal(await statusOf("PUT", url, AS_NEW, body), 400, body);
	}
	assert.equal(await statusOf("PUT", url, AS_NEW, `{"value":"${"x".repeat(1000)}"}`), 413);
});

test("requests above the rate limit are refused until the next second", async (t) => {
	const server = await startServer({ ...quietOptions(await newPlace("sqlite")), maxRate: 3 });
	t.after(() => server.close());
	const url = `${rootOf(server)}/records/s/g/k`;
	const clock = t.mock.method(performance, "now");
	const statusesAt = async (milliseconds: number, length: number) => {
		clock.mock.mockImplementation(() => milliseconds);
		const answers = await Promise.all(Array.from({ length }, () => send("GET", url)));
		return answers.map(({ status }) => status).sort();
	};
	assert.deepEqual(await statusesAt(1000, 5), [404, 404, 404, 429, 429]);
	assert.deepEqual(await statusesAt(1999, 1), [429]);
	assert.deepEqual(await statusesAt(2000, 4), [404, 404, 404, 429]);
});

// Windows has no signal that asks a process to stop.
test("a stop answers what has begun, and loses nothing", { skip: process.platform === "win32" }, async () => {
	const database = await initialized(await newPlace("sqlite"));
	const server = await ServerProcess.start(database);
	const puts = Array.from({ length: 50 }, (_, index) =>
		send("PUT", `${server.url}/records/s/g/${index}`, AS_NEW, bodyOf(index)).then(
			({ status }) => (status === 201 ? [String(index)] : []),
			() => [],
		),
	);
	await Promise.race(puts);
	assert.equal(await server.end("SIGTERM"), 0);
	const stored = (await Promise.all(puts)).flat().sort();
	const records = new Records(openSqlite(database));
	assert.ok(stored.length > 0);
	assert.deepEqual(await records.keys("s", "g", ""), stored);
	await records.close();
});

test(
	"a database that crashes and comes back loses no answered write",
	{ skip: !databases.includes("postgres") },
	async () => {
		const postgres = await sharedPostgres();
		const server = await startServer(quietOptions(await postgres.newPlace()));
		const url = `${rootOf(server)}/records/s/g/`;
		const answered: Array<string> = [];
		let isOver = false;
		const write = async (writer: number): Promise<void> => {
			for (let count = 0; !isOver; count++) {
				const key = `${writer}-${count}`;
				const { status } = await send("PUT", url + key, AS_NEW, bodyOf(count));
				assert.ok(status === 201 || status === 503, `HTTP ${status}`);
				if (status === 201) answered.push(key);
				else await new Promise((resolve) => setTimeout(resolve, 20));
			}
		};
		const writers = [0, 1, 2, 3].map(write);
		const more = async (): Promise<void> => {
			const wanted = answered.length + 20;
			while (answered.length < wanted) await new Promise((resolve) => setTimeout(resolve, 5));
		};
		await more();
		await postgres.crash();
		await postgres.start();
		await more();
		isOver = true;
		await Promise.all(writers);
		const { keys } = JSON.parse((await send("GET", `${url}?prefix=`)).text) as { keys: Array<string> };
		assert.deepEqual(
			answered.filter((key) => !keys.includes(key)),
			[],
		);
		await server.close();
	},
);

test("the end of a prefix is the first text after all that begin with it", () => {
	assert.deepEqual(["", "a", "a\u{10ffff}", "\ud7ff", "\u{10ffff}"].map(afterPrefix), [
		undefined,
		"b",
		"b",
		"\ue000",
		undefined,
	]);
});

test("a token that is missing or short stops the start", () => {
	const token = (text: string) => () => readTokens({}, { BATON_TOKEN: text });
	assert.throws(token("short"), UsageError);
	assert.equal(token(` ${TOKEN}\n`)().token, TOKEN);
	assert.throws(() => readCommand(["--token-file", newFile()], {}), UsageError);
	assert.throws(() => readCommand(["--port", "x"], { BATON_TOKEN: TOKEN }), UsageError);
});

test("the server's package has the version of Baton, and the libraries that are tested here", () => {
	const read = (...path: Array<string>) =>
		JSON.parse(readFileSync(fromRoot(...path), "utf8")) as {
			version: string;
			dependencies: Record<string, string>;
			devDependencies: Record<string, string>;
		};
	const [top, server] = [read("package.json"), read("server", "package.json")];
	assert.equal(server.version, top.version);
	for (const [name, version] of Object.entries(server.dependencies)) assert.equal(top.devDependencies[name], version);
});
