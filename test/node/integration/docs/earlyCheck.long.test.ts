import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SAMPLE_LANGUAGES } from "../../../../tools/docs/blocks.ts";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtModel } from "../builds.ts";
import { petsChaos } from "./chaosSamples.ts";

for (const language of SAMPLE_LANGUAGES) {
	test(`the action of kit/chaos.md that sells the offered pet finds a check before the trade (${language})`, async () => {
		const game = tempFolder();
		const service = { $path: "src", Baton: { $path: await builtModel(tempFolder()) } };
		const script = "src/Window.server.luau";
		cpSync(fromRoot("test", "tutorials", "tradeWindow"), join(game, "src"), { recursive: true });
		writeGame(game, {
			"default.project.json": { $className: "DataModel", ServerScriptService: service },
			...(await petsChaos(language)),
			[script]: readFileSync(join(game, script), "utf8")
				.replace("not theirs", "$& or not table.find(mine.data.pets, window.pet)")
				.replace("table.find(from.pets, window.pet)", "$& or #from.pets + 1"),
		});
		const { output } = await runBuiltKit("chaos", game, "--games", "40", "--whole");
		assert.match(output, /Broken: no pet is made or lost[^]*is congested/);
	});
}
