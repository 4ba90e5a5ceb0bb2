import assert from "node:assert/strict";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { checkOut, hasLastRelease, LAST_RELEASE, RELEASE_MISSING } from "../../../../tools/lib/releases.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { runKit } from "../../support/runKit.ts";
import { packedPackages } from "../builds.ts";

/** The steps of Upgrading that apply to the example. `says` quotes the page, and `from` becomes `to` in `file`. */
const STEPS: ReadonlyArray<{ says: string; file: string; from: string; to: string }> = [
	{
		says: "Replace `releaseForTeleport(player)` with `profile.save()`",
		file: "src/server/teleport.ts",
		from: "playerData.releaseForTeleport(player)",
		to: "profile.save()",
	},
	{
		says: "Delete each `reacquire`",
		file: "src/server/teleport.ts",
		from: "if (failure !== undefined && player.Parent !== undefined) profile.reacquire();",
		to: "",
	},
];

test("the last release's example compiles and passes its specs after the steps of Upgrading", async (t) => {
	if (!(await hasLastRelease())) return t.skip(RELEASE_MISSING);
	const path = ["build", "examples", "released"];
	rmSync(fromRoot(...path), { recursive: true, force: true });
	await checkOut(LAST_RELEASE, ["example"], fromRoot("build", "examples"));
	renameSync(fromRoot("build", "examples", "example"), fromRoot(...path));
	const upgrading = readFileSync(fromRoot("docs", "upgrading.md"), "utf8");
	for (const { says, file, from, to } of STEPS) {
		assert.ok(upgrading.includes(says), `Upgrading does not say: ${says}`);
		const source = readFileSync(fromRoot(...path, file), "utf8");
		assert.ok(source.includes(from), `${file} does not have: ${from}`);
		writeFileSync(fromRoot(...path, file), source.replaceAll(from, to));
	}
	const { game } = await makeGame(await packedPackages(), path);
	const { code, output } = await runKit(game, "test");
	if (code !== 0) throw new StepFailure("the last release's example no longer works", output);
});
