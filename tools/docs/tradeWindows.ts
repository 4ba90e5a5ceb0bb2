import { readFileSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { runKitSources, writeGame } from "../lib/kitGames.ts";
import { fromRoot } from "../lib/root.ts";
import { WINDOW_FOLDER } from "./blocks.ts";

/** One version of the example's trade window, as a Rojo project. */
export interface TradeWindow {
	readonly title: string;
	readonly project: string;
}

/** `data` is the reader's data module, which the page only describes. */
const VERSIONS = [
	{ title: "driver", storage: "Storage.luau", data: "return require(script.Parent.loader).playerData" },
	{ title: "dropIn", storage: "StorageOnDropIn.luau", data: "return require(script.Parent.loader)" },
] as const;

const ofWindow = (file: string): string => readFileSync(fromRoot(WINDOW_FOLDER, file), "utf8");
const ofGame = (file: string): string => readFileSync(fromRoot("test", "tutorials", "manualWindow", file), "utf8");

/** Writes the window on a driver and on the drop-in into `folder`. `model` is the path of `Baton.rbxm`. */
export function writeTradeWindows(folder: string, model: string): Array<TradeWindow> {
	return VERSIONS.map(({ title, storage, data }) => {
		const game = writeGame(join(folder, title), {
			"default.project.json": {
				$className: "DataModel",
				ServerScriptService: { Baton: { $path: model }, Game: { $path: "src" } },
				ReplicatedStorage: { Trade: { $className: "RemoteEvent" } },
			},
			"src/Swap.luau": ofWindow("Swap.luau"),
			"src/Storage.luau": ofWindow(storage),
			"src/Window.server.luau": ofWindow("Window.server.luau"),
			"src/Data.luau": data,
			"src/loader.luau": ofGame(`${title}.luau`),
			"src/chaos.luau": ofGame("chaos.luau"),
			"src/pets.luau": ofGame("pets.luau"),
			"src/window.spec.luau": ofGame("window.spec.luau"),
		});
		return { title, project: join(game, "default.project.json") };
	});
}

/** Plays chaos games, and returns a summary. Throws if a rule breaks or no trade commits. Needs the test place. */
export async function playTradeWindow({ title, project }: TradeWindow, games: number): Promise<string> {
	const { code, output } = await runKitSources("chaos", project, "--games", String(games));
	const trades = /Trades that Baton committed +([1-9]\d*)/.exec(output)?.[1];
	if (code !== 0 || trades === undefined)
		throw new StepFailure(`${WINDOW_FOLDER} (${title}) breaks a rule or commits no trade`, output);
	return `${WINDOW_FOLDER} (${title}): ${trades} trades in ${output.split("\n")[0]}`;
}
