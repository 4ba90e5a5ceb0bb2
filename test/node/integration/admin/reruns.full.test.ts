import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { HOUR } from "../../../../server/src/database.ts";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { builtServer } from "../builds.ts";

const built = await builtServer();

test("a list can run again, with the audit log and without it", () =>
	DeskScene.during(built, async (scene) => {
		const ids = await scene.exploit(3);
		await scene.sql(
			`UPDATE baton_records SET body = replace(body, '"Turn":1', '"Turn":1,"TransactionIds":["bought by ' || key || '"]')`,
		);
		const run = async (...args: Array<string>): Promise<string> => {
			const { code, output } = await scene.baton(...args, "--from", "list.csv", "--out", "out.csv", "--yes");
			assert.equal(code, 0, output);
			return readFileSync(join(scene.folder, "out.csv"), "utf8");
		};
		const restore = ["restore", scene.before.toISOString()];
		scene.save("list.csv", `${ids[0]!}\n`);
		await run(...restore);
		scene.save("list.csv", `user id,coins\n${ids.map((id) => `${id},${id - 1000}`).join("\n")}`);
		for (const log of ["baton-audit.jsonl", "baton-audit.jsonl", "other.jsonl", "other.jsonl"]) {
			const results = await run(...restore, "--audit-log", log);
			for (const id of ids) assert.match(results, new RegExp(`${id},.*bought by Player_${id}`), log);
			assert.equal(results.split(`version of ${scene.honestAt.toISOString()}`).length - 1, ids.length, results);
		}

		const grant = ["send", "grant", "--value-column", "coins", "--id", "grant"];
		await run(...grant);
		assert.match(await run(...grant), /1002,"repeated".*The value is 2/);
		scene.save("changed.csv", "user id,coins\n1002,20");
		const changed = await scene.baton(...grant, "--from", "changed.csv", "--yes");
		assert.match(changed.output, /got 2 under this id, so 20 is not sent/);
		const bare = await scene.baton("send", "grant", "--from", "changed.csv", "--id", "bare");
		assert.match(bare.output, /has the column "coins".*--value-column/);
		await run("send", "give", "item=sword", "--field-column", "coins", "--id", "swords");
		const desk = await scene.desk();
		const { waiting } = await desk.look(1003);
		assert.deepEqual(
			waiting.map(({ value }) => value),
			[3, { item: "sword", coins: 3 }],
		);
		await desk.close();

		assert.match((await scene.baton("sweep", "--undo-days", "1", "--yes")).output, /0 copies for undo/);
		assert.match((await scene.baton("sweep", "--undo-days", "0", "--yes")).output, /Removed: 3 copies for undo/);
		assert.doesNotMatch(await scene.read("?prefix=Player_"), /CKUndo/);

		const outcome = async (id: string, ...args: Array<string>): Promise<string> => {
			const { code, output } = await scene.baton(...args, "--id", id, "--from", "changed.csv", "--yes");
			return `${code} ${output}`;
		};
		await outcome("outage", "send", "grant", "500");
		assert.match(await outcome("outage", "send", "grant", "500"), /^0 /);
		assert.match(
			await outcome("outage", "send", "grant", "900"),
			/^1 [^]*got 500 under this id, so 900 is not sent/,
		);
		assert.match(
			await outcome("outage", "send", "gems", "500"),
			/^1 [^]*got grant under this id, so gems is not sent/,
		);
		await outcome("dupe", ...restore);
		assert.match(await outcome("dupe", ...restore), /^0 /);
		const hourEarlier = new Date(scene.before.getTime() - HOUR).toISOString();
		assert.match(await outcome("dupe", "restore", hourEarlier), /^1 [^]*was restored to .* under this id/);
	}));

test("the admin CLI serves a game that has switched from ProfileStore", () =>
	DeskScene.during(built, async (scene) => {
		const said = async (...args: Array<string>): Promise<string> => (await scene.baton(...args)).output;
		const own = { Data: { coins: 5 }, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []], UserIds: [1] };
		const Meta = { Turn: 1, Migrations: ["CKShareWith"], KeepsOut: "CKShareWith" };
		await scene.put("Player_1", JSON.stringify(own), 1);
		await scene.put("Player_2", JSON.stringify({ ...own, Meta }), 2);
		assert.match(await said("look", "1"), /"coins": 5[^]*no Baton server/);
		assert.match(await said("send", "1", "grant", "500", "--yes"), /add --to handler/);

		scene.save("list.csv", "2\n");
		const send = ["send", "grant", "500", "--from", "list.csv", "--id", "outage", "--yes"];
		assert.match(await said(...send), /add --to handler/);
		assert.match(await said(...send, "--to", "handler"), /^1 done/m);
		assert.match(await said(...send, "--to", "handler"), /^1 repeated.\n.*put only those rows in a file/m);
		assert.match(await said("look", "2"), /It is not locked.\n1 message is waiting for a handler:\n.*"value":500/);
		assert.doesNotMatch(await scene.read("Player_2"), /Inbox/);

		assert.match(await said("send", "3", "grant", "500", "--create", "--yes"), /--to handler/);
		assert.match(await said("reopen", "3", "--yes"), /Nothing was changed.*--to handler/);
		assert.match(
			await said("reopen", "3", "--yes", "--to", "handler"),
			/is open to ProfileStore.*\n1 message will go to a handler/,
		);
		assert.doesNotMatch(await scene.read("Player_3"), /ActiveSession|"Data"/);
	}));

test("a list runs again after a backup is restored, although the audit log has every row", () =>
	DeskScene.during(built, async (scene) => {
		// More than a send's preview samples.
		const ids = await scene.exploit(52);
		const tables = ["baton_records", "baton_versions"];
		const backUp = () =>
			scene.sql(
				tables
					.map(
						(each) => `DROP TABLE IF EXISTS old_${each}; CREATE TABLE old_${each} AS SELECT * FROM ${each}`,
					)
					.join(";"),
			);
		const putBack = () =>
			scene.sql(
				tables.map((each) => `DELETE FROM ${each}; INSERT INTO ${each} SELECT * FROM old_${each}`).join(";"),
			);
		const run = async (...args: Array<string>): Promise<string> => {
			const { code, output } = await scene.baton(
				...args,
				"--from",
				"list.csv",
				"--out",
				"out.csv",
				"--id",
				"x",
				"--yes",
			);
			assert.equal(code, 0, output);
			return output;
		};
		const list = (coins: number): void =>
			scene.save("list.csv", `user id,coins\n${ids.map((id) => `${id},${coins}`).join("\n")}`);
		const holds = async (pattern: RegExp): Promise<void> => {
			for (const id of ids) assert.match(await scene.read(`Player_${id}`), pattern);
		};
		for (const [args, done] of [
			[["restore", scene.before.toISOString()], /"coins":10,/],
			[["undo"], /"coins":999999,/],
			[["send", "grant", "--value-column", "coins"], /"Inbox":\[\{[^{]*"Value":2000000000000001\b[^{]*\}\]/],
		] as const) {
			await backUp();
			list(500);
			await run(...args);
			await putBack();
			list(2_000_000_000_000_001);
			const again = await run(...args);
			assert.match(
				again,
				/^52 to do; 52 done before by the audit log, but not by the record.*\n(A message cannot.*\n)?52 done\./m,
			);
			assert.doesNotMatch(again, /Warning/);
			assert.match(await run(...args), /^52 done before\.\n52 repeated\./m);
			await holds(done);
		}
		await scene.baton("sweep", "--undo-days", "0", "--yes");
		for (const log of ["baton-audit.jsonl", "other.jsonl"])
			assert.match(await run("undo", "--audit-log", log), /^52 repeated\./m);
	}));

test("a bulk restore suggests undo only if it has restored a row", () =>
	DeskScene.during(built, async (scene) => {
		await scene.exploit(1);
		const restore = async (rows: string): Promise<string> => {
			scene.save("list.csv", rows);
			return (await scene.baton("restore", "--from", "list.csv", scene.before.toISOString(), "--yes")).output;
		};
		const failed = await restore("404\n");
		assert.match(failed, /1 failed/);
		assert.doesNotMatch(failed, /To undo this/);
		assert.match(await restore("404\n1001\n"), /1 done[^]*To undo this/);
		assert.match(await restore("404\n1001\n"), /1 repeated[^]*To undo this/);
	}));
