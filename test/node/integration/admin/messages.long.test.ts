import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { builtServer } from "../builds.ts";

const built = await builtServer();

test("send says before the confirmation that a message cannot be taken back", () =>
	DeskScene.during(built, async (scene) => {
		await scene.exploit(2);
		scene.save("list.csv", "1002\n");
		for (const whom of [["1001"], ["--from", "list.csv"]]) {
			const send = ["send", ...whom, "grant", "500", "--id", "a"];
			assert.match((await scene.baton(...send)).output, /^A message cannot be taken back/m);
			await scene.baton(...send, "--yes");
			const { output } = await scene.baton(...send);
			assert.match(output, /done before/);
			assert.doesNotMatch(output, /taken back/);
		}
	}));

test("send suggests --from for a file's name, unless that is a key", () =>
	DeskScene.during(built, async (scene) => {
		for (const [file, type] of [
			["victims.csv", "not_found"],
			[`${"folder/".repeat(8)}victims.csv`, "invalid_key"],
		] as const) {
			const { code, output } = await scene.baton("send", file, "grant", "500", "--yes", "--json");
			assert.equal(code, 1, output);
			assert.match(output, new RegExp(`"type":"${type}".*put --from before its name`));
			assert.doesNotMatch(output, /--create/);
		}
		assert.match((await scene.baton("send", "outage-17.CSV", "grant", "500")).output, /put --from before/);

		await scene.put("old.csv", '{"Data":{},"Meta":{"Turn":1,"Migrations":[]}}');
		for (const [key, ...flags] of [["old.csv"], ["new.csv", "--create"]] as const) {
			assert.doesNotMatch((await scene.baton("send", key, "grant", "500", "--yes", ...flags)).output, /--from/);
			assert.match(await scene.read(key), /"Value":500/);
		}
	}));

test("restore lists the messages that still wait, and keeps them out of the audit log", () =>
	DeskScene.during(built, async (scene) => {
		await scene.exploit(2);
		const said = async (...args: Array<string>): Promise<string> => (await scene.baton(...args)).output;
		const sentAt = Date.now();
		await said("send", "1001", "grant", "5000000", "--id", "typo", "--yes", "--audit-log", "sends.jsonl");
		const listed = /still gets these\.\n1 message is waiting:\n {2}grant 5000000 \(id typo\), sent \d+ \w+ ago/;
		const restore = ["restore", "1001", scene.before.toISOString(), "--id", "r"];
		assert.match(await said(...restore), listed);
		assert.match((await said(...restore, "--yes")).split("Restored the version")[1]!, listed);
		assert.match(await said("undo", "1001"), listed);

		const { waiting } = JSON.parse(await said(...restore, "--yes", "--json")) as {
			waiting: Array<{ value: unknown; sentAt: string }>;
		};
		assert.deepEqual(
			waiting.map(({ value }) => value),
			[5_000_000],
		);
		assert.ok(Math.abs(Date.parse(waiting[0]!.sentAt) - sentAt) < 86_400_000, waiting[0]!.sentAt);
		assert.doesNotMatch(readFileSync(join(scene.folder, "baton-audit.jsonl"), "utf8"), /"waiting"|"typo"/);
		assert.doesNotMatch(await said("restore", "1002", "1h", "--yes"), /still gets|waiting/);

		const own = { Data: {}, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [1, [[1, { prize: 7 }]]] };
		await scene.put("Player_3", JSON.stringify(own), 3);
		const result = (await said("restore", "3", new Date().toISOString(), "--yes")).split("Restored the")[1]!;
		assert.match(result, /1 message is waiting for a handler:\n {2}\{"prize":7\}/);
		assert.doesNotMatch(readFileSync(join(scene.folder, "baton-audit.jsonl"), "utf8"), /prize/);
	}));

test("a bulk restore lists waiting messages as text, also when it runs again", () =>
	DeskScene.during(built, async (scene) => {
		await scene.exploit(2);
		const desk = await scene.desk();
		await desk.send(1001, "=1+1\n\u001b[2J", '\u009b2J",=2+2', "a");
		await desk.close();
		scene.save("list.csv", "1001\n1002\n");
		const restore = ["restore", "--from", "list.csv", scene.before.toISOString(), "--yes"];
		for (const status of ["done", "repeated"]) {
			const { output } = await scene.baton(...restore, "--out", "out.csv");
			if (status === "done") assert.match(output, /^2 to do; 1 with waiting messages\./m);
			assert.match(output, /^1 with waiting messages\. The detail/m);
			const [, first, second] = readFileSync(join(scene.folder, "out.csv"), "utf8").split("\n");
			assert.match(first!, new RegExp(`^1,1001,"${status}","[A-Z]([^"]|"")*"$`));
			assert.ok(first!.includes(String.raw`=1+1\u000a\u001b[2J ""\u009b2J\"",=2+2"" (id a)`), first);
			assert.doesNotMatch(second!, /waiting/);
		}
		const { output } = await scene.baton(...restore);
		assert.ok(output.includes(String.raw`=1+1\u000a\u001b[2J "\u009b2J\",=2+2" (id a)`), output);
		assert.doesNotMatch(output, /[^\n -~]/);
	}));
