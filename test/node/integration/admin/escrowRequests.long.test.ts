import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { builtServer } from "../builds.ts";

const MADE_AT = new Date("2025-01-01T00:00:00Z");
const ID = `${(MADE_AT.getTime() / 1000).toString(16)}0123456789`;
/** With what Luau would spoil, and what a terminal would obey. */
const ORDER = '{"note":"\\u001b[2J\\u009b\\u202e","big":12345678901234567890,"none":null,"empty":{}}';
const ENVELOPE = `{"Kind":"CKEscrow","Open":{"${ID}":{"Name":"buy","Key":"Stall\\u001b\\n7","Order":${ORDER}}}}`;
const OWN = '"coins":70,"bag":{}';
const FENCED = ["first", "CKEscrow:open"];

const built = await builtServer();

test("the admin CLI handles a player with an open escrow request, and a key with answers", () =>
	DeskScene.during(built, async (scene) => {
		const meta = `{"Turn":1,"Migrations":${JSON.stringify(FENCED)}}`;
		await scene.put("Player_9", `{"Data":{${OWN},"CKEscrow":${ENVELOPE}},"Meta":${meta}}`, 9);
		const desk = await scene.desk();
		const data = { coins: 70, bag: {} };
		const requests = [
			{ id: ID, name: "buy", key: "Stall\x1b\n7", madeAt: MADE_AT, order: JSON.parse(ORDER) as unknown },
		];

		const look = await desk.look(9);
		assert.deepEqual([look.data, look.migrations, look.requests], [data, ["first"], requests]);
		assert.deepEqual(await desk.dataAt(9, new Date()), data);
		const preview = await desk.previewRestore(9, new Date());
		assert.deepEqual([preview.data, preview.requests, preview.now.requests], [data, requests, requests]);

		const { output } = await scene.baton("look", "9");
		assert.match(
			output,
			/1 request is paid for and still open:\n {2}buy on Stall\\u001b\\u000a7 \{"note".*, made \d+ days ago/,
		);
		assert.doesNotMatch(output, /[^\n -~]|CKEscrow/);
		const { output: json } = await scene.baton("look", "9", "--json");
		assert.match(json, /"madeAt":\s*"2025-01-01T00:00:00.000Z"/);
		assert.doesNotMatch(json, /CKEscrow/);

		for (const write of [() => desk.send(9, "grant", 5), () => desk.restore(9, new Date()), () => desk.undo(9)]) {
			assert.doesNotMatch(JSON.stringify(await write()), /CKEscrow/);
			const text = await scene.read("Player_9");
			for (const part of [OWN, ORDER, JSON.stringify(FENCED)])
				assert.ok(text.includes(part), `${part} is not in ${text}`);
		}

		const escrow = `"Escrow":{"Seq":2,"Floor":0,"Answers":{"${ID}":{"item":"sword"},"${ID.slice(0, -1)}a":false}}`;
		await scene.put("Stall_7", `{"Data":{"till":30},"Meta":{"Turn":0,"Migrations":[],${escrow}}}`);
		assert.match((await scene.baton("look", "Stall_7")).output, /It holds 2 answers to escrow requests\./);
		await desk.close();
	}));

test("restore and erase handle players who have paid since, and a shard that has sold since", () =>
	DeskScene.during(built, async (scene) => {
		const said = async (...args: Array<string>): Promise<string> => (await scene.baton(...args)).output;
		const meta = (answers: string): string =>
			`"Meta":{"Turn":0,"Migrations":[],"Escrow":{"Seq":1,"Floor":0,"Answers":{${answers}}}}`;
		await scene.put("Crown%2F1", `{"Data":{"Sold":0,"Shards":4},${meta("")}}`);
		await scene.put("Crown%2F2", `{"Data":{"Sold":1},${meta("")}}`);
		const ids = await scene.exploit(12);
		const stock = `"${ID}b":{"Name":"Crown","Key":"Crown","Order":"gold","Shards":4,"Count":99}`;
		const open = `"CKEscrow":{"Kind":"CKEscrow","Open":{"${ID}":{"Name":"deposit","Key":"Guild_1","Order":${ORDER}},${stock}}}`;
		await scene.sql(
			`UPDATE baton_records SET body = replace(body, '"coins":999999', '"coins":70,${open}') WHERE key = 'Player_1012';
		UPDATE baton_records SET body = replace(replace(body, '"Sold":1', '"Sold":3'), '"Answers":{', '"Answers":{"${ID}b":10,"no":false') WHERE key = 'Crown/2';
		UPDATE baton_records SET store = 'CKStock' WHERE key LIKE 'Crown%';
		UPDATE baton_versions SET store = 'CKStock' WHERE key LIKE 'Crown%'`,
		);
		const named =
			/deposit on Guild_1 \{.{1,2}note[^]*Crown "+gold"+, made \d+ days ago, which was granted serial 10/;
		const time = scene.before.toISOString();

		scene.save("list.csv", ids.join("\n"));
		const list = ["--from", "list.csv", "--out", "out.csv", "--id", "x"];
		const preview = await said("restore", time, ...list);
		assert.match(preview, named);
		assert.match(preview, /12 to do; 1 with dropped escrow requests\./);
		for (const log of ["baton-audit.jsonl", "baton-audit.jsonl", "other.jsonl"]) {
			const output = await said("restore", time, ...list, "--yes", "--audit-log", log);
			assert.match(output, /^1 with dropped escrow requests\. The detail/m);
			assert.match(readFileSync(join(scene.folder, "out.csv"), "utf8"), named);
		}
		const [undoing, undone] = (await said("undo", "1012", "--yes")).split("Restored the version");
		for (const output of [undoing!, undone!]) assert.match(output, new RegExp(`open again[^]*${named.source}`));

		await scene.put(
			"Player_1012_slot2",
			`{"Data":{"CKEscrow":${ENVELOPE}},"Meta":{"Turn":1,"Migrations":[]}}`,
			1012,
		);
		const [erasing, erased] = (await said("erase", "1012", "--keep-versions", "--yes")).split("Erased ");
		for (const output of [erasing!, erased!])
			assert.match(output, new RegExp(`dropped[^]*${named.source}\n {2}buy on Stall`));
		assert.doesNotMatch(readFileSync(join(scene.folder, "baton-audit.jsonl"), "utf8"), /gold|note/);

		const shard = ["restore", "Crown/2", time, "--store", "CKStock", "--id", "y", "--yes"];
		const serials = new RegExp(
			`1 granted request: ${ID}b\\.\nThe stock Crown will sell 2 serials a second time: 6 to 10, in steps of 4\\.`,
			"g",
		);
		assert.equal((await said(...shard)).match(serials)?.length, 2, "in the preview and in the result");
		assert.equal((await said(...shard)).match(serials)?.length, 1, "in the result of the first run");
	}));
