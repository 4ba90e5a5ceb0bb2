import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { runKitSources, writeGame } from "../lib/kitGames.ts";
import { makeGame, type Packed } from "../lib/packedGame.ts";
import { fromRoot } from "../lib/root.ts";
import { makeModel } from "../release/model.ts";
import { blocksIn, WINDOW_PAGE } from "./blocks.ts";

/** One version of the manual's trade window, as a Rojo project. */
export interface TradeWindow {
	readonly title: string;
	readonly project: string;
}

const LOADER = 'require(script.Parent!.WaitForChild("loader") as ModuleScript)';
/** The reader's data module, which the page only describes. */
const DATA = {
	driver: {
		luau: "return require(script.Parent.loader).playerData",
		ts: `export const { playerData } = ${LOADER} as { playerData: DataDriver<Data> };`,
	},
	dropIn: {
		luau: "return require(script.Parent.loader)",
		ts: `export const { store, profiles } = ${LOADER} as {
			store: ReturnType<typeof ProfileStore.New<Data>>;
			profiles: Map<Player, ProfileStore.Profile<Data>>;
		};`,
	},
};
const IMPORTS = 'import type { DataDriver, ProfileStore } from "@rbxts/baton";\nimport type { Data } from "./swap";\n';

const VERSIONS = (["ts", "luau"] as const).flatMap((language) =>
	(["driver", "dropIn"] as const).map((library) => ({ language, library, name: `${language}-${library}` })),
);

function filesOf({ language, library, name }: (typeof VERSIONS)[number]): Array<[path: string, text: string]> {
	const read = (file: string): string => readFileSync(fromRoot("test", "tutorials", "manualWindow", file), "utf8");
	const files = new Map(["chaos.luau", "pets.luau", "window.spec.luau"].map((file) => [file, read(file)]));
	files.set("loader.luau", read(`${library}.luau`));
	if (language === "ts") files.set("data.ts", IMPORTS + DATA[library].ts);
	else files.set("Data.luau", DATA[library].luau);
	// Each block begins with a comment that names its file, so the block for TradeAsync replaces an earlier one.
	for (const { code } of blocksIn(WINDOW_PAGE, language))
		if (library === "dropIn" || !code.includes("TradeAsync")) files.set(code.split(/\s/)[1]!, code);
	return [...files].map(([file, text]) => [`server/${name}/${file}`, text]);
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
	return VERSIONS.map(({ language, name }) => {
		const tree = {
			$className: "DataModel",
			ServerScriptService: {
				Baton: language === "ts" ? at("out/server/library.luau") : { $path: model },
				TS: { $className: "Folder", [name]: at(`out/server/${name}`) },
			},
			ReplicatedStorage: {
				Trade: { $className: "RemoteEvent" },
				...(language === "ts" && { rbxts_include: runtime }),
			},
		};
		const file = "default.project.json";
		return { title: name, project: join(writeGame(join(folder, name), { [file]: tree }), file) };
	});
}

/** Plays chaos games, and returns a summary. Throws if a rule breaks or no trade commits. Needs the test place. */
export async function playTradeWindow({ title, project }: TradeWindow, games: number): Promise<string> {
	const { code, output } = await runKitSources("chaos", project, "--games", String(games));
	const trades = /Trades that Baton committed +([1-9]\d*)/.exec(output)?.[1];
	if (code !== 0 || trades === undefined)
		throw new StepFailure(`${WINDOW_PAGE} (${title}) breaks a rule or commits no trade`, output);
	return `${WINDOW_PAGE} (${title}): ${trades} trades in ${output.split("\n")[0]}`;
}
