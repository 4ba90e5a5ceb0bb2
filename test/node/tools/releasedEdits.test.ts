import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { writeGame } from "../../../tools/lib/kitGames.ts";
import { LAST_RELEASE } from "../../../tools/lib/releases.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { ReleasedEdits } from "../../../tools/suite/releasedEdits.ts";
import { editedTests, FIXTURES } from "../../../tools/suite/releasedSelection.ts";
import { editedSpecs } from "../../../tools/suite/releasedSpecs.ts";
import { tempFolder } from "../support/tempFolder.ts";

const SPEC = "test/specs/a/a.spec.ts";
const SERVER_TEST = "test/node/server/a.test.ts";
const SAMPLES_TEST = "test/node/docs/samples.long.test.ts";
const KIT_TEST = "test/node/integration/kit/packedKit.long.test.ts";
const SAMPLE = "```luau\nprint(1)\n```\n";
const SPEC_CODE = `import "../game"; import "../../../src";
describe("a group", () => it("a title", () => assert(!isLost("coins", 1))));`;

const RELEASED = {
	[SPEC]: SPEC_CODE,
	"test/specs/b/b.spec.ts": "// b",
	"test/specs/game.ts": 'import "./builds";',
	"test/specs/builds.ts": 'const RELEASES = [\n\t"0c1bb75",\n];',
	"src/index.ts": "// Baton",
	[SERVER_TEST]: 'import "../../../tools/host/serverClient.ts"; import "../../../server/src/http.ts";',
	"tools/host/serverClient.ts": "// a helper",
	"server/src/http.ts": "// the server",
	[SAMPLES_TEST]: 'import "../../../tools/docs/blocks.ts";',
	"tools/docs/blocks.ts": "// reads samples",
	"docs/page.md": SAMPLE,
	[KIT_TEST]: "// runs test/engine",
	"test/engine/src/a.spec.luau": "-- a spec",
};

const released = writeGame(tempFolder(), RELEASED);
const workingTree = tempFolder();

function rerunAfter(changes: Record<string, string>): Array<string> {
	const current = writeGame(workingTree, { ...RELEASED, ...changes });
	const edits = new ReleasedEdits(LAST_RELEASE, released, current);
	return [...editedSpecs(edits), ...editedTests(edits)];
}

test("a released test reruns if it, a helper, a fixture or a sample was edited", () => {
	for (const [file, rerun] of [
		[SPEC, SPEC],
		["test/specs/builds.ts", SPEC],
		[SERVER_TEST, SERVER_TEST],
		["tools/host/serverClient.ts", SERVER_TEST],
		["test/engine/src/a.spec.luau", KIT_TEST],
		["docs/page.md", SAMPLES_TEST],
	] as const)
		assert.deepEqual(rerunAfter({ [file]: "edited" }), [rerun], file);
});

test("a spec does not rerun for another title, comment or line break", () => {
	for (const [from, to] of [
		['"a group"', '"another group"'],
		['"a title"', "`a title with ${1} value`"],
		["describe", "/** A comment. */\n// Another one.\ndescribe"],
		['"coins", 1', '\n"coins",\n1,\n'],
	] as const)
		assert.deepEqual(rerunAfter({ [SPEC]: SPEC_CODE.replace(from, to) }), [], to);
});

test("a spec reruns for any change to its code, including its imports and expected type errors", () => {
	for (const [from, to] of [
		["!isLost", "isLost"],
		["isLost", "isKept"],
		['"coins"', '"gems"'],
		["1", '"1"'],
		["it(", "itSKIP("],
		["../game", "../easierGame"],
		["describe", "// @ts-expect-error\ndescribe"],
	] as const)
		assert.deepEqual(rerunAfter({ [SPEC]: SPEC_CODE.replace(from, to) }), [SPEC], to);
});

test("a deleted test reruns", () => {
	const edits = new ReleasedEdits(LAST_RELEASE, released, tempFolder());
	assert.deepEqual(editedTests(edits), [SAMPLES_TEST, KIT_TEST, SERVER_TEST]);
});

test("nothing reruns for changes to the product, prose, new files or the list of releases", () => {
	const changes = {
		"src/index.ts": "edited",
		"server/src/http.ts": "edited",
		"docs/page.md": `A new sentence.\n${SAMPLE}`.replaceAll("\n", "\r\n"),
		"test/engine/src/b.spec.luau": "new",
		"test/specs/builds.ts": `const RELEASES = [\n\t"0c1bb75",\n\t"${LAST_RELEASE}",\n];`,
	};
	assert.deepEqual(rerunAfter(changes), []);
});

test("FIXTURES lists every sample game in the folder test, with tests that exist", () => {
	const { include } = JSON.parse(readFileSync(fromRoot("tsconfig.test.json"), "utf8")) as { include: Array<string> };
	const outsideCi = ["test/economy", "test/farm", "test/liveClient", "test/mine", "test/remoteSamples"];
	const known = [...include, "test/node", ...outsideCi, ...Object.keys(FIXTURES)];
	for (const entry of readdirSync(fromRoot("test"), { withFileTypes: true }).filter((each) => each.isDirectory()))
		assert.ok(known.includes(`test/${entry.name}`), `Add test/${entry.name} to tools/suite/releasedSelection.ts.`);
	for (const file of Object.values(FIXTURES).flat()) assert.ok(existsSync(fromRoot(file)), `${file} does not exist`);
});
