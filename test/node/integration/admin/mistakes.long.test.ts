import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { startRecordServer, TOKEN } from "../../../../tools/host/recordServer.ts";
import { type Finished, runNode } from "../../../../tools/lib/process.ts";
import { builtServer } from "../builds.ts";

/** Returns the address of a server that has just stopped. */
async function stoppedServer(): Promise<string> {
	const server = createServer().listen(0, "127.0.0.1");
	await once(server, "listening");
	const { port } = server.address() as AddressInfo;
	await once(server.close(), "close");
	return `http://127.0.0.1:${port}`;
}

test("the admin CLI explains a beginner's mistakes", async () => {
	const folder = await builtServer();
	const url = await startRecordServer("sqlite");
	const baton = (server: string, ...args: Array<string>): Promise<Finished> => {
		const env = { ...process.env, ROBLOX_OPEN_CLOUD_API_KEY: "", BATON_SERVER: server, BATON_TOKEN: TOKEN };
		return runNode([join(folder, "baton.js"), ...args], { env, cwd: folder });
	};
	const stopped = await stoppedServer();
	// Its retries take a while.
	const refused = baton(`${stopped}/records`, "look", "7");

	for (const words of [["500"], ["coins=500", "item=sword"], ["8", "500"]]) {
		const { code, output } = await baton(url, "send", "7", ...words, "--create", "--yes");
		assert.equal(code, 1, output);
		assert.ok(output.includes(`"${words[0]!}" looks like a value`), output);
	}
	for (const words of [["reset"], ['"500"', "1"]])
		assert.equal((await baton(url, "send", "7", ...words, "--create", "--yes")).code, 0);

	for (const words of [["look", "7"], ["versions", "7"], ["erase", "7", "--purge", "--yes"], ["sweep"]]) {
		const { code, output } = await baton(url.replace(/\/records$/, ""), ...words, "--json");
		assert.equal(code, 1, output);
		assert.match(output, /"type":"roblox".*BATON_SERVER.*\/records/);
		assert.doesNotMatch(output, /remove that option/);
	}

	const { code, output } = await refused;
	assert.equal(code, 1, output);
	assert.match(output, /ECONNREFUSED.*Check that the record server is running.*BATON_SERVER/);
});
