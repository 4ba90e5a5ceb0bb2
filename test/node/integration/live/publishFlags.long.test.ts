import assert from "node:assert/strict";
import { test } from "node:test";
import { startDouble } from "../../../../tools/cloud/double.ts";
import { runNode } from "../../../../tools/lib/process.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";

test("publish-place and test:live get their flags after PowerShell drops the --", async () => {
	const double = await startDouble({ key: "a key", universe: "1", place: "2" });
	const run = async (command: string, flag: string): Promise<string> => {
		const env = {
			...process.env,
			ROBLOX_OPEN_CLOUD_URL: double.url,
			ROBLOX_OPEN_CLOUD_API_KEY: "a key",
			ROBLOX_UNIVERSE_ID: "1",
			ROBLOX_PLACE_ID: "2",
			[`npm_config_${flag}`]: "true",
		};
		const { code, output } = await runNode([fromRoot("tools", "start.mjs"), command], { env });
		return `${code} ${output}`;
	};
	try {
		for (const command of ["publish-place", "test-live"]) {
			assert.match(await run(command, "dryrun"), /^1 Unknown argument "--dryrun"/);
			assert.match(await run(command, "dry_run"), /^0 .*Dry run: /s);
		}
		assert.deepEqual(double.requests, []);
		assert.match(await run("publish-place", "saved"), /^0 /);
		assert.deepEqual(
			double.uploads.map(({ versionType }) => versionType),
			["Saved"],
		);
	} finally {
		double.close();
	}
});
