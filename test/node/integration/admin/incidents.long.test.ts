import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { builtServer } from "../builds.ts";

const built = await builtServer();

test("the admin CLI cleans up after an exploit, with a list from a spreadsheet", () =>
	DeskScene.during(built, async (scene) => {
		const ids = await scene.exploit(60);
		const file = (name: string): string => join(scene.folder, name);
		const holds = async (pattern: RegExp): Promise<void> => {
			for (const id of ids) assert.match(await scene.read(`Player_${id}`), pattern);
		};
		const bulk = async (...args: Array<string>) => {
			const { output } = await scene.baton(...args, "--from", "players.csv", "--yes", "--json");
			return JSON.parse(/^\{.*/m.exec(output)![0]) as {
				id: string;
				counts: Record<string, number>;
				error?: { message: string };
			};
		};
		const list = `\ufeffExploit;\r\n\r\nName;User ID\r\n${[...ids, 1001, 404].map((id) => `Ann; ${id} \r\n`).join("")}`;

		scene.save("players.csv", `${list}Bob;1,23457E+09\r\n`);
		assert.match((await bulk("erase", "--purge", "--id", "erasure")).error!.message, /row 66: "1,23457E\+09"/);
		scene.save("players.csv", list);
		const time = scene.before.toISOString();
		const { output: preview } = await scene.baton("restore", "--from", "players.csv", time);
		assert.match(preview, /5 days ago. coins: 999999 becomes 10\n[^]*60 to do; 1 named twice; 1 cannot be done/);
		assert.match((await scene.baton("look", "1001", "--at", time, "--json")).output, /"coins":\s*10\b/);
		assert.match((await scene.baton("restore", "1001", time, "--id", "T1")).output, /counts once as "T1"/);
		const { output: erasing } = await scene.baton("erase", "1001", "--purge", "--id", "T1");
		assert.match(erasing, /Player_1001/);
		assert.doesNotMatch(erasing, /counts once/);
		assert.ok(!existsSync(file("baton-audit.jsonl")));

		const { id, counts } = await bulk("restore", time, "--out", "results.csv");
		assert.deepEqual(counts, { done: 60, duplicate: 1, failed: 1 });
		assert.ok(
			readFileSync(file("results.csv"), "utf8").includes(
				`4,1001,"done","Restored the version of ${scene.honestAt.toISOString()}`,
			),
		);
		await holds(/"coins":10,/);
		await bulk("undo", "--id", id);
		// From another computer, which lacks the log.
		assert.deepEqual((await bulk("restore", time, "--audit-log", "other.jsonl")).counts, {
			failed: 61,
			duplicate: 1,
		});
		await holds(/"coins":999999,/);

		const fine = ["send", "grant", "-500", "--id", "fine"];
		const args = [join(scene.built, "baton.js"), ...fine, "--from", "players.csv", "--yes"];
		const broken = spawn(process.execPath, args, { cwd: scene.folder, env: {}, stdio: "ignore" });
		let writes = 0;
		scene.server.server.on("request", ({ method, url }: IncomingMessage) => {
			if (method === "PUT" && decodeURIComponent(url!).includes("Player_") && ++writes === 10)
				broken.kill("SIGKILL");
		});
		assert.notEqual((await once(broken, "exit"))[1], null, "the run was not broken off");
		const { done = 0, repeated = 0, failed } = (await bulk(...fine)).counts;
		assert.deepEqual([done > 0, repeated > 0, done + repeated, failed], [true, true, 60, 1]);
		await holds(/"Inbox":\[\{[^{]*"Value":-500[^{]*\}\]/);

		assert.deepEqual((await bulk("erase", "--purge", "--id", "erasure")).counts, {
			done: 60,
			duplicate: 1,
			nothing: 1,
		});
		assert.equal(await scene.read("?prefix=Player_"), '{"keys":[]}');
		assert.match((await scene.baton("look", "1001", "--at", time)).output, /no version exists/);
		// As after a backup: the log knows the erasure, and the record is there.
		await scene.player(1001, '{"coins":1}');
		await scene.sql(`UPDATE baton_records SET written = ${scene.before.getTime()} WHERE key = 'Player_1001'`);
		assert.deepEqual((await bulk("erase", "--purge", "--id", "erasure")).counts, {
			done: 1,
			repeated: 60,
			duplicate: 1,
		});
		assert.equal(await scene.read("Player_1001"), "");

		const log = readFileSync(file("baton-audit.jsonl"), "utf8");
		for (const state of ["begun", "done"])
			assert.equal(log.match(new RegExp(`"${state}".*"action":"undo"`, "g"))?.length, 60);
		assert.doesNotMatch(log, /coins/);

		scene.save("players.csv", "key\n=1+1\n");
		await bulk("send", "grant", "--id", "formula", "--out", "results.csv");
		assert.match(readFileSync(file("results.csv"), "utf8"), /^2,"'=1\+1","failed"/m);
	}));

/** What Luau's JSON would change, and what a terminal would obey. */
const ODD_DATA =
	'{"v":[1,null,3],"none":{},"n":12345678901234567890,"m":null,"pet":"a\x7f\\ud83d\u009b2J\u202e", "\\u001b":1.0}';

test("Desk rejects invalid arguments, and preserves unusual stored values", () =>
	DeskScene.during(built, async (scene) => {
		const desk = await scene.desk();
		await scene.player(9, ODD_DATA, ',"Inbox":[{"Id":"1700000000=\\u001b[2J\\nforged","Name":"gift"}]');
		for (const value of ["hi 😀".slice(0, 4), 5n, NaN, [1, undefined], new Map(), () => 1, "x".repeat(300_000)]) {
			await assert.rejects(desk.send(9, "note", value), { name: "DeskError", type: "invalid_data" });
		}
		await assert.rejects(desk.look("\ud83d"), { name: "DeskError" });
		assert.equal((await desk.send("\ufeff 9\r", "grant", 5)).key, "Player_9");
		await desk.restore(9, new Date());
		await desk.undo(9);
		assert.ok((await scene.read("Player_9")).includes(ODD_DATA));
		const { output } = await scene.baton("look", "9");
		assert.match(output, /\\u009b2J\\u202e[^]*\\u001b\[2J\\u000aforged/);
		assert.doesNotMatch(output, /[^\n -~]/);

		// A server has crashed after the commit of a trade.
		const entries = {
			Player_4: { Data: { item: "coin" }, Seen: ["t1"] },
			Player_5: { Data: { item: "sword" }, Seen: ["t1"] },
		};
		const journal = { Kind: "CKTransaction", Token: "t", Id: "t1", State: "Committed", Entries: entries };
		await scene.put(
			"CKTxn_a",
			JSON.stringify({ ...journal, Settled: { Player_5: true }, Meta: { UserIds: [4, 5] } }),
			4,
			5,
		);
		await scene.player(4, '{"item":"sword"}', ',"PendingTransaction":{"Key":"CKTxn_a","Token":"t"}');
		for (const copies of [1, 0]) assert.equal((await desk.erase(5, { purge: false })).copies, copies);
		for (const options of [{}, { at: new Date() }])
			assert.deepEqual((await desk.look(4, options)).data, { item: "coin" });
		await desk.restore(4, new Date());
		assert.match(await scene.read("Player_4"), /"Data":\{"item":"coin"\}/);

		// An undecided transaction keeps ProfileStore out of a shared record.
		const Migrations = ["CKShareWith"];
		const closed = {
			Pending: { Id: "t2", Data: { item: "none" }, Migrations, JobId: "crashed" },
			Meta: { Turn: 1, Migrations, KeepsOut: "CKShareWith" },
			MetaData: { ActiveSession: "Baton", SessionLoadCount: 1 },
			GlobalUpdates: [1, [[1, { coins: 5 }]]],
		};
		await scene.put("Player_6", `{"Data":${ODD_DATA},${JSON.stringify(closed).slice(1)}`, 6);
		assert.match((await scene.baton("reopen", "6", "--yes")).output, /Player_6 is open to ProfileStore/);
		const reopened = await scene.read("Player_6");
		assert.ok(reopened.includes(ODD_DATA) && reopened.includes(JSON.stringify(closed.GlobalUpdates)));
		assert.doesNotMatch(reopened, /ActiveSession|Pending/);
		assert.deepEqual([(await desk.reopen(6)).state, (await desk.reopen(4)).state], ["open", "unshared"]);

		await desk["thread"].end();
		const sends = [1, 2, 3].map((count) => desk.send(7, "grant", count, undefined, { create: true }));
		assert.equal(await desk.close(), true);
		await Promise.all(sends);
		assert.match(await scene.read("Player_7"), /"Value":1.*"Value":2.*"Value":3/);
		await assert.rejects(desk.look(7), { type: "closed" });

		const unlogged = await scene.desk(scene.folder);
		await assert.rejects(unlogged.send(8, "grant", 1, undefined, { create: true }), /audit log/);
		await unlogged.close();
		assert.equal(await scene.read("Player_8"), "");
	}));
