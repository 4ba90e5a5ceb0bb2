import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runProgram } from "../../../tools/lib/process.ts";
import { isInHistory, lackOf, LAST_RELEASE, RELEASES } from "../../../tools/lib/releases.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

function matchesIn(file: string, pattern: RegExp): Array<string> {
	return [...readFileSync(fromRoot(file), "utf8").matchAll(pattern)].map(([, match]) => match!);
}

test("the last release that the tests run is the second version in the changelog", async (t) => {
	if (!(await isInHistory(LAST_RELEASE))) return t.skip(lackOf(LAST_RELEASE));
	const { output } = await runProgram("git", ["show", `${LAST_RELEASE}:package.json`]);
	const { version } = JSON.parse(output) as { version: string };
	const [, second] = matchesIn("docs/changelog.md", /^## (\S+)/gm);
	assert.equal(
		version,
		second,
		`The tests protect ${version}, but the changelog's last release is ${second}. Follow the last step of docs/internals/releasing.md.`,
	);
});

test("the specs and the tools list the same releases", () => {
	assert.deepEqual(matchesIn("test/specs/releases/builds.ts", /^\t"(\w+)",/gm), RELEASES);
});
