import assert from "node:assert/strict";
import { test } from "node:test";
import { join } from "node:path";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel } from "../builds.ts";

test("rule E29: one function's script timeout does not stop the other players' saves", async () => {
	const service = {
		Baton: { $path: await builtModel(tempFolder()) },
		Timeouts: { $path: fromRoot("test", "luau", "timeouts") },
	};
	const game = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: service },
	});
	const { code, output } = await runBuiltKit("test", join(game, "default.project.json"));
	assert.equal(code, 0, output);
});
