import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { runBuiltKit, writeGame } from "../lib/kitGames.ts";
import { makeGame, type Packed } from "../lib/packedGame.ts";
import { fromRoot } from "../lib/root.ts";
import { makeModel } from "../release/model.ts";
import { SAMPLE_LANGUAGES, WINDOW_FOLDER } from "./blocks.ts";

/** One version of the example's trade window, as a Rojo project. */
export interface TradeWindow {
	readonly title: string;
	readonly project: string;
}

const VERSIONS = SAMPLE_LANGUAGES.flatMap((language) =>
	(["driver", "dropIn"] as const).map((library) => ({ language, library, title: `${language}-${library}` })),
);

const ofWindow = (file: string): string => readFileSync(fromRoot(WINDOW_FOLDER, file), "utf8");
const ofGame = (file: string): string => readFileSync(fromRoot("test", "tutorials", "manualWindow", file), "utf8");

/** Returns a version's files, by their paths in the sources of a roblox-ts game. */
function filesOf({ language, library, title }: (typeof VERSIONS)[number]): Array<[path: string, text: string]> {
	const variant = library === "dropIn" ? "OnDropIn" : "";
	// The reader's data module, which the page only describes.
	const data = "return require(script.Parent.loader)";
	const window =
		language === "ts"
			? {
					"swap.ts": ofWindow("swap.ts"),
					"storage.ts": ofWindow(`storage${variant}.ts`),
					"window.server.ts": ofWindow("window.server.ts"),
					"data.d.ts": ofWindow("data.d.ts"),
					"data.luau": data,
				}
			: {
					"Swap.luau": ofWindow("Swap.luau"),
					"Storage.luau": ofWindow(`Storage${variant}.luau`),
					"Window.server.luau": ofWindow("Window.server.luau"),
					"Data.luau": library === "dropIn" ? data : `${data}.playerData`,
				};
	const game = {
		"loader.luau": ofGame(`${library}.luau`),
		"chaos.luau": ofGame("chaos.luau"),
		"pets.luau": ofGame("pets.luau"),
		"window.spec.luau": ofGame("window.spec.luau"),
	};
	return Object.entries({ ...window, ...game }).map(([file, text]) => [`server/${title}/${file}`, text]);
}

/** Builds the window in both languages, each on a driver and on the drop-in. */
export async function buildTradeWindows({ tarball, folder }: Packed): Promise<Array<TradeWindow>> {
	const { game } = await makeGame({ tarball, folder }, ["test", "consumer"], {
		...Object.fromEntries(VERSIONS.flatMap(filesOf)),
		"server/library.ts": 'export { DataDriver, ProfileStore } from "@rbxts/baton";',
	});
	// Without its tsconfig, the kit takes the compiled files as they are.
	rmSync(join(game, "tsconfig.json"));
	const model = await makeModel(folder);
	const at = (path: string) => ({ $path: join(game, path) });
	const runtime = { ...at("include"), node_modules: { $className: "Folder", "@rbxts": at("node_modules/@rbxts") } };
	return VERSIONS.map(({ language, title }) => {
		const tree = {
			$className: "DataModel",
			ServerScriptService: {
				Baton: language === "ts" ? at("out/server/library.luau") : { $path: model },
				TS: { $className: "Folder", [title]: at(`out/server/${title}`) },
			},
			ReplicatedStorage: {
				Trade: { $className: "RemoteEvent" },
				...(language === "ts" && { rbxts_include: runtime }),
			},
		};
		const file = "default.project.json";
		return { title, project: join(writeGame(join(folder, title), { [file]: tree }), file) };
	});
}

/** Plays chaos games, and returns a summary. Throws if a rule breaks or no trade commits. Needs the test place. */
export async function playTradeWindow({ title, project }: TradeWindow, games: number): Promise<string> {
	const { code, output } = await runBuiltKit("chaos", project, "--games", String(games));
	const trades = /Trades that Baton committed +([1-9]\d*)/.exec(output)?.[1];
	if (code !== 0 || trades === undefined)
		throw new StepFailure(`${WINDOW_FOLDER} (${title}) breaks a rule or commits no trade`, output);
	return `${WINDOW_FOLDER} (${title}): ${trades} trades in ${output.split("\n")[0]}`;
}
