import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { builtServer } from "../builds.ts";

// test/docSamples/src/procedures/restores.spec.luau follows the same steps in a live game, without the CLI.

const built = await builtServer();

/** The arguments of each restore in "Clean up after an exploit", with `time` in place of the page's. */
function restoresOfPage(time: Date): Array<Array<string>> {
	const [, steps] = readFileSync(fromRoot("server", "admin-cli.md"), "utf8").split("### Clean up after an exploit");
	const commands = steps!.match(/(?<=^npx baton )restore.*/gm)!;
	return commands.map((command) => command.replace("2026-12-17T14:00Z", time.toISOString()).split(" "));
}

test("the manual's commands restore an exploit's accounts and guild, and list a gift that still waits", () =>
	DeskScene.during(built, async (scene) => {
		await scene.put("Guild_7", '{"Data":{"coins":10},"Meta":{"Turn":0,"Migrations":[]}}');
		await scene.sql("UPDATE baton_records SET store = 'Guilds'");
		await scene.exploit(2);
		await scene.baton("send", "1002", "gift", "500000", "--yes");
		scene.save("cheaters.csv", "1001\n1002\n");
		const coinsOf = async (...target: Array<string>): Promise<string | undefined> =>
			/"coins": (\d+)/.exec((await scene.baton("look", ...target)).output)?.[1];
		assert.equal(await coinsOf("Guild_7", "--store", "Guilds"), "999999");

		for (const args of restoresOfPage(scene.before)) {
			const { code, output } = await scene.baton(...args, "--yes");
			assert.equal(code, 0, output);
		}
		assert.deepEqual([await coinsOf("1001"), await coinsOf("Guild_7", "--store", "Guilds")], ["10", "10"]);
		assert.match(readFileSync(join(scene.folder, "results.csv"), "utf8"), /,1002,"done",.*gift 500000 .*sent /);
	}));
