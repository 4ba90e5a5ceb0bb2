import assert from "node:assert/strict";
import { test } from "node:test";
import { buildTradeWindows, playTradeWindow } from "../../../../tools/docs/tradeWindows.ts";
import { runBuiltKit } from "../../../../tools/lib/kitGames.ts";
import { packedPackages } from "../builds.ts";

const windows = await buildTradeWindows(await packedPackages());

for (const { title, project } of windows) {
	test(`the manual's trade window passes its specs: ${title}`, async () => {
		const { code, output } = await runBuiltKit("test", project, "--strict");
		assert.equal(code, 0, output);
	});
}

// `npm run test:chaos -- --window` plays 200 games of every version.
for (const window of windows.filter(({ title }) => title.endsWith("driver"))) {
	test(`the manual's trade window commits trades under chaos: ${window.title}`, async () => {
		assert.match(await playTradeWindow(window, 6), /every rule was kept/);
	});
}
