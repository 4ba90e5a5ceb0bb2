import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { startRecordServer, TOKEN } from "../../../../tools/host/recordServer.ts";
import { runNode } from "../../../../tools/lib/process.ts";
import { builtServer } from "../builds.ts";

test("the admin CLI says that a user name is not a user id", async () => {
	const [cwd, url] = await Promise.all([builtServer(), startRecordServer("sqlite")]);
	const env = { ...process.env, ROBLOX_OPEN_CLOUD_API_KEY: "", BATON_SERVER: url, BATON_TOKEN: TOKEN };
	const baton = async (...args: Array<string>) =>
		(await runNode([join(cwd, "baton.js"), ...args], { env, cwd })).output;
	for (const command of [["look"], ["versions"], ["erase", "--purge"]])
		assert.match(await baton(...command, "SomeName", "--yes"), /A user name is not a user id/);
	assert.doesNotMatch(await baton("look", "7"), /user name/);
});
