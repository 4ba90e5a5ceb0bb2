import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { checkOut, isInHistory, lackOf, RELEASES } from "../../../../tools/lib/releases.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { runKit } from "../../support/runKit.ts";
import { packedPackages } from "../builds.ts";

/** The upgrade step for a game of the first release: one line. */
function addApiOption(game: string): void {
	const file = join(game, "src", "server", "data.ts");
	writeFileSync(file, readFileSync(file, "utf8").replace('name: "PlayerData",', '$&\n\tapi: "0.1",'));
}

for (const release of RELEASES) {
	test(`the example of ${release} compiles and passes its specs on today's packages`, async (t) => {
		if (!(await isInHistory(release))) return t.skip(lackOf(release));
		const path = ["build", "examples", release];
		rmSync(fromRoot(...path), { recursive: true, force: true });
		await checkOut(release, ["example"], fromRoot("build", "examples"));
		renameSync(fromRoot("build", "examples", "example"), fromRoot(...path));
		const sources: Record<string, string> = {};
		if (release === "0c1bb75") {
			addApiOption(fromRoot(...path));
			// That release had no kit, so its example has no specs of its own.
			sources["server/game.spec.luau"] = readFileSync(fromRoot("test", "luau", "firstExample.spec.luau"), "utf8");
		}
		const { game } = await makeGame(await packedPackages(), path, sources);
		const { code, output } = await runKit(game, "test");
		if (code !== 0) throw new StepFailure(`the example of ${release} no longer works`, output);
	});
}
