import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { startServer } from "../../../server/src/server.ts";
import { newFile, quietOptions } from "../../../tools/host/recordServer.ts";
import { rootOf, send } from "../../../tools/host/serverClient.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

// The server of 0.14.0 wrote these files through libsql, and answered these reads just before a SIGKILL. Its last two
// writes, of Player_1 and Guild_1, are only in SQLite's write-ahead log.
const KILLED = fromRoot("test", "node", "server", "released", "killed-7c2a3f5c.db");
const PETS = Array.from({ length: 600 }, (_, index) => `pet${index}`);
const RECORDS = [
	["Player_1", "4616d1e3-abb3-4bbb-aa89-6d8c7dcf0522", { value: { coins: 2 }, userIds: [1] }],
	["Player_2", "267cb995-fa0b-4cbe-bec0-25a45027e41b", { value: { name: "Zoë 🎉", pets: PETS }, userIds: [2] }],
	["Guild_1", "36b2f145-5087-4fba-900a-d984d81ac8f1", { value: { bank: 7 }, userIds: [1, 2] }],
] as const;

test("a database on which the server of 0.14.0 was killed opens whole", async (t) => {
	const database = newFile();
	for (const ending of ["", "-wal", "-shm"]) copyFileSync(KILLED + ending, database + ending);
	const server = await startServer(quietOptions(database));
	t.after(() => server.close());
	for (const [key, tag, body] of RECORDS) {
		const url = `${rootOf(server)}/records/PlayerData/global/${key}`;
		const etag = `"${tag}"`;
		assert.deepEqual(await send("GET", url), { status: 200, etag, text: JSON.stringify(body) });
		assert.equal((await send("PUT", url, { "if-match": etag }, '{"value":0}')).status, 204);
	}
	const file = new DatabaseSync(database);
	assert.equal(file.prepare("PRAGMA integrity_check").get()?.integrity_check, "ok");
	file.close();
});
