import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runProgram } from "../../../tools/lib/process.ts";
import { hasLastRelease, LAST_RELEASE, RELEASE_MISSING } from "../../../tools/lib/releases.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

test("the last release that the tests run is the second version in the changelog", async (t) => {
	if (!(await hasLastRelease())) return t.skip(RELEASE_MISSING);
	const { output } = await runProgram("git", ["show", `${LAST_RELEASE}:package.json`]);
	const { version } = JSON.parse(output) as { version: string };
	const [, second] = readFileSync(fromRoot("docs/changelog.md"), "utf8").match(/(?<=^## )\S+/gm)!;
	assert.equal(
		version,
		second,
		`The tests protect ${version}, but the changelog's last release is ${second}. Follow the last step of docs/internals/releasing.md.`,
	);
});
