import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { test } from "node:test";
import { drawPictures } from "../../../../tools/docs/picture.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";

test("the stored pictures match the current crash scenario", async () => {
	for (const { path, svg } of await drawPictures(await makeTestPlace())) {
		const stored = readFileSync(path, "utf8").replaceAll("\r\n", "\n");
		assert.equal(stored, svg, `${basename(path)} is out of date. Find out why, then run npm run picture.`);
	}
});
