import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { StepFailure } from "./failure.ts";
import { checkEngine, checkFrameworks, checkHints, checkProjects } from "./kitGames.ts";
import { runKit } from "./packedGame.ts";
import { fromRoot } from "./root.ts";

/** What the kit says of the specs in `test/headless` that fail on purpose: the script, its line, and what to do. */
const EXPECTED = [
	"src/Shop.server.luau:29: attempt to perform arithmetic (sub) on number and nil",
	"src/Shop.server.luau:37: MarketplaceService:GetProductInfo needs the real Roblox. Supply your own implementation",
	'src/shop.spec.luau:74: Expected value "5" (number), got "20" (number) instead',
	'the game has no RemoteEvent "Bye" on this server. It has "Buy"',
	"5 passed, 4 failed",
];

/** Runs the specs of games that have nothing to do with Baton, in folders below one that has the packed kit. */
export async function checkLuauGame(above: string): Promise<void> {
	const game = join(above, "headless");
	copyFolder(fromRoot("test", "headless"), game);
	const all = await runKit(game, "test");
	const missing = EXPECTED.filter((text) => !all.output.includes(text));
	if (all.code !== 1 || missing.length > 0)
		throw new StepFailure("the kit should say something else", `${missing.join("\n")}\n\nIt said:\n${all.output}`);
	const none = await runKit(join(game, "src"), "test");
	if (none.code !== 1 || !none.output.includes("There is no Rojo project"))
		throw new StepFailure("a folder without a project should be told", none.output);
	const misspelled = await runKit(game, "test", "--wach");
	if (!misspelled.output.startsWith("Unknown option '--wach'") || misspelled.output.includes("    at "))
		throw new StepFailure("an unknown option should be told without a stack", misspelled.output);
	for (const check of [checkEngine, checkProjects, checkHints, checkFrameworks]) await check(above);
}
