import assert from "node:assert/strict";
import { test } from "node:test";
import { playTradeWindow, writeTradeWindows } from "../../../../tools/docs/tradeWindows.ts";
import { runKitSources } from "../../../../tools/lib/kitGames.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel } from "../builds.ts";

await makeTestPlace();
const windows = writeTradeWindows(tempFolder(), await builtModel(tempFolder()));

for (const { title, project } of windows) {
	test(`the manual's trade window passes its specs: ${title}`, async () => {
		const { code, output } = await runKitSources("test", project, "--strict");
		assert.equal(code, 0, output);
	});
}

// `npm run test:chaos -- --window` plays 200 games of every version.
test("the manual's trade window commits trades under chaos", async () => {
	assert.match(await playTradeWindow(windows[0]!, 6), /every rule was kept/);
});
