import { readFileSync } from "node:fs";
import { blocksIn } from "../../../../tools/docs/blocks.ts";

/** Returns the sample of kit/chaos.md that contains `text`. */
export function chaosSample(text: string): string {
	return blocksIn("kit/chaos.md", "luau").find(({ code }) => code.includes(text))!.code;
}

/** The files that add the page's action for two players to `test/tutorials/tradeWindow`. */
export const PETS_CHAOS = {
	"src/petsChaos.luau": readFileSync(new URL("petsChaos.luau", import.meta.url), "utf8"),
	"src/chaos.luau": `${chaosSample("function tradePet")}\nreturn require(script.Parent.petsChaos)(tradePet)`,
};
