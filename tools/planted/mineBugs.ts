import type { Bugs } from "./bugs.ts";

/** Mistakes in the gamepass, chat command and tool of `test/mine`. */
export const MINE_BUGS: Bugs = {
	"A gamepass": {
		"closing the prompt pays too": [["wasPurchased and passId", "passId"]],
		"a starter pack that is paid at every join": [["if not data.hasPack then", "do"]],
	},
	"A chat command": {
		"a negative tip takes the other player's coins": [["amount >= 1 and ", ""]],
	},
	"A tool": {
		"a swing between a sale's check and its payment": [
			["if profile and profile.data.ore > 0 then", "if profile then"],
			[
				"task.wait(Data.SWING_SECONDS)",
				`local seen = Data.driver:profileOf(player)
				if not seen or seen.data.ore <= 0 then return end
				task.wait(Data.SWING_SECONDS)`,
			],
		],
	},
};
