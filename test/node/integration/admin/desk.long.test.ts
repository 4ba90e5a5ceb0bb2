import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import type * as Library from "../../../../server/src/desk/index.ts";
import { blocksOf } from "../../../../tools/docs/blocks.ts";
import { startRecordServer, TOKEN } from "../../../../tools/host/recordServer.ts";
import { type Finished, runNode } from "../../../../tools/lib/process.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { builtServer } from "../builds.ts";
import { EntriesDouble } from "./entriesDouble.ts";

const KEY = "the key of the tests";
const PLACE = "PlayerData/global/Player_7";
/** A buffer as Roblox compresses it, and a number that JSON cannot say. */
const ODD = { bag: { m: null, t: "buffer", zbase64: "KLUv/SAF" }, best: { m: null, t: "numeric", v: "inf" } };
const RECORD = {
	Data: { coins: 5, name: "Ann", story: "😀".repeat(120_000), ...ODD },
	Meta: { Turn: 3, Migrations: ["first"] },
};

interface Message {
	readonly Name: string;
	readonly Value: unknown;
}

const folder = await builtServer();

test("the admin CLI and the manual's bot send messages through Open Cloud", async () => {
	const double = new EntriesDouble(KEY);
	const url = await double.start();
	const access = { ROBLOX_OPEN_CLOUD_API_KEY: KEY, ROBLOX_UNIVERSE_ID: "1", ROBLOX_OPEN_CLOUD_URL: url };
	const env = { ...process.env, BATON_SERVER: "", ...access };
	const baton = (...args: Array<string>): Promise<Finished> =>
		runNode([join(folder, "baton.js"), ...args], { env, cwd: folder });
	const stored = () =>
		JSON.parse(double.entries.get(PLACE)!.body) as typeof RECORD & { Meta: { Inbox?: Array<Message> } };
	try {
		double.write(PLACE, JSON.stringify(RECORD), { "roblox-entry-userids": "[7]" });

		const asked = await baton("send", "7", "grant", "500");
		assert.equal(asked.code, 1, asked.output);
		assert.match(asked.output, /Sends grant 500 to Player_7.*\nA message cannot be taken back.*\n.*Add --yes/);
		assert.deepEqual(
			double.requests.filter((request) => !request.startsWith("GET")),
			[],
		);

		// Another writer comes between the first read and the write.
		let others = 1;
		double.beforeWrite = (place) => {
			if (place === PLACE && others-- > 0)
				double.write(PLACE, JSON.stringify({ ...RECORD, Data: { ...RECORD.Data, coins: 6 } }));
		};
		const sent = await baton("send", "7", "grant", '{"coins":500}', "--id", "order 1", "--yes", "--json");
		assert.equal(sent.code, 0, sent.output);
		assert.deepEqual(stored().Data, { ...RECORD.Data, coins: 6 });
		assert.deepEqual(
			stored().Meta.Inbox?.map(({ Name, Value }) => [Name, Value]),
			[["grant", { coins: 500 }]],
		);

		const before = double.requests.length;
		const oneForAll = await baton("erase", "7", "--key", "User_", "--yes");
		assert.match(oneForAll.output, /must contain \{UserId\}/);
		const tornKey = { ...env, ROBLOX_OPEN_CLOUD_API_KEY: "sec\nret" };
		const torn = await runNode([join(folder, "baton.js"), "look", "7"], { env: tornKey });
		assert.match(torn.output, /^baton: the API key is empty or has invalid characters/);
		assert.doesNotMatch(torn.output, /sec|ret/);
		assert.equal(double.requests.length, before);

		// A read may not write, but it may ask a game server to save.
		const Lock = { JobId: "holder", Token: "token", Turn: 3, Seq: 0, Time: Math.floor(Date.now() / 1000) };
		double.write("PlayerData/global/Player_8", JSON.stringify({ Data: {}, Meta: RECORD.Meta, Lock }));
		const published = double.messages.length;
		assert.match((await baton("look", "8", "--fresh")).output, /did not save on request/);
		assert.ok(double.messages.length > published);

		await checkSample(env);
		assert.deepEqual(
			stored().Meta.Inbox?.map(({ Name }) => Name),
			["grant", "grant"],
		);
	} finally {
		double.close();
	}
});

test("Desk sends, restores and erases on the record server", async () => {
	const { Desk } = (await import(pathToFileURL(join(folder, "desk.js")).href)) as typeof Library;
	const url = await startRecordServer("sqlite");
	const desk = new Desk({ store: "PlayerData", recordServer: { url, token: TOKEN }, auditLog: false });
	await desk.send(7, "grant", 1, undefined, { create: true });
	// Forms and commands give texts.
	const { kind, waiting } = await desk.look("7");
	assert.deepEqual([kind, waiting.map(({ name, value }) => [name, value])], ["nothing", [["grant", 1]]]);

	const headers = { authorization: `Bearer ${TOKEN}`, "if-none-match": "*" };
	const body = JSON.stringify({ value: RECORD, userIds: [8], metadata: {} });
	await fetch(`${url}/PlayerData/global/Player_8`, { method: "PUT", headers, body });
	const time = new Date();
	await desk.restore(8, time);
	const { data, userIds, writtenAt } = await desk.look(8);
	assert.deepEqual([data, userIds, writtenAt! >= time], [RECORD.Data, [8], true]);
	assert.equal((await desk.versions(8)).length >= 1, true);
	await desk.erase(8, { purge: false });
	await assert.rejects(desk.dataAt(8, new Date()), { type: "not_found" });
	assert.equal((await desk.sweep()).journals, 0);
	await desk.close();
});

async function checkSample(env: NodeJS.ProcessEnv): Promise<void> {
	const page = "server/admin-cli.md";
	const [sample] = blocksOf(page, readFileSync(fromRoot(page), "utf8"), "js");
	// The address of the double is not for readers.
	const code = sample!.code
		.replace('"@rbxts/baton-server"', '"./desk.js"')
		.replace("openCloud: {", "openCloud: { url: process.env.ROBLOX_OPEN_CLOUD_URL,");
	writeFileSync(join(folder, "grant.js"), code);
	const { code: exit, output } = await runNode([join(folder, "grant.js")], { env, cwd: folder });
	assert.equal(`${exit} ${output}`, "0 ");
}
