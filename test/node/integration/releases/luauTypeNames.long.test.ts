import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isInHistory, lackOf, LAST_RELEASE } from "../../../../tools/lib/releases.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { ReleasedEdits } from "../../../../tools/suite/releasedEdits.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel } from "../builds.ts";

const LIST = "test/node/integration/releases/luauTypeNames.txt";

/** The files of the modules that a game requires. */
const MODULES = {
	Baton: "init.luau",
	BatonClient: "BatonClient/init.luau",
	ProfileService: "ProfileService.luau",
	ProfileStore: "ProfileStore.luau",
	readonly: "readonly.luau",
};

const folder = tempFolder();
await builtModel(folder);
const exported = Object.entries(MODULES).flatMap(([module, file]) => {
	const source = readFileSync(join(folder, "luau", "src", file), "utf8");
	return [...source.matchAll(/^export type (?:function )?(\w+)/gm)].map(([, name]) => `${module}.${name}`);
});
const namesIn = (text: string): Array<string> => text.match(/\S+/g) ?? [];
const listed = namesIn(readFileSync(fromRoot(LIST), "utf8"));

test("every released Luau type name is still exported", () => {
	const lost = listed.filter((name) => !exported.includes(name));
	assert.deepEqual(lost, [], `Games can use these types, so keep their names or add aliases: ${lost.join(", ")}`);
});

test("every exported Luau type name is listed, so that later releases keep it", () => {
	const added = exported.filter((name) => !listed.includes(name));
	assert.deepEqual(added, [], `Add these lines to ${LIST}:\n${added.join("\n")}`);
});

test("the list keeps every name that it had in the last release", async (t) => {
	if (!(await isInHistory(LAST_RELEASE))) return t.skip(lackOf(LAST_RELEASE));
	const { released } = (await ReleasedEdits.since(LAST_RELEASE)).versionsOf(LIST);
	for (const name of namesIn(released)) assert.ok(listed.includes(name), `Put ${name} back into ${LIST}.`);
});
