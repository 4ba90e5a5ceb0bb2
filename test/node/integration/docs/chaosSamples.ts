import { readFileSync } from "node:fs";
import { blocksIn, type Language } from "../../../../tools/docs/blocks.ts";

/** Returns the sample of docs/chaos.md that contains `text`. */
export function chaosSample(language: Language, text: string): string {
	return blocksIn("docs/chaos.md", language).find(({ code }) => code.includes(text))!.code;
}

/** The files that add the page's action for two players to `test/tutorials/tradeWindow`. */
export const PETS_CHAOS = {
	"src/petsChaos.luau": readFileSync(new URL("petsChaos.luau", import.meta.url), "utf8"),
	"src/chaos.luau": `${chaosSample("luau", "function tradePet")}\nreturn require(script.Parent.petsChaos)(tradePet)`,
};
