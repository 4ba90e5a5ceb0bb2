import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import type { Finished } from "../../../../tools/lib/process.ts";
import { tempFolder } from "../../support/tempFolder.ts";

/** What every game's script begins with. It stores nothing, and `Data` holds each player's coins. */
const PRELUDE = `local Data = require(script.Parent.Data)
local function make(className, name, parent)
	local instance = Instance.new(className)
	instance.Name, instance.Parent = name, parent or game.ReplicatedStorage
	return instance
end
local function on(name, handler, parent) make("RemoteEvent", name, parent).OnServerEvent:Connect(handler) end
`;
const DATA = `local Data = {}
game.Players.PlayerAdded:Connect(function(player) Data[player] = { coins = 0 } end)
return Data`;

/**
 * Searches six games of the script `main`. `fields` are those of the module "chaos", which can use `Data` too. Only the
 * attacks that they name are on.
 */
export function searchGame(main: string, fields: string, ...flags: ReadonlyArray<string>): Promise<Finished> {
	const folder = writeGame(tempFolder(), {
		"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
		"src/Data.luau": DATA,
		"src/main.server.luau": PRELUDE + main,
		"src/chaos.luau": `local Data = require(script.Parent.Data)
local chaos = { ${fields} }
chaos.loadsPlayers, chaos.actions, chaos.rules = false, chaos.actions or {}, chaos.rules or {}
for _, attack in { "slowCalls", "exploiters", "forgedTriggers" } do chaos[attack] = chaos[attack] or false end
return chaos`,
	});
	return runBuiltKit("chaos", folder, ...(flags.includes("--seed") ? [] : ["--games", "6"]), ...flags);
}

export const verdictOf = ({ output }: Finished): string => /^\d+ games?, .*|^Broken.*/m.exec(output)?.[0] ?? output;
