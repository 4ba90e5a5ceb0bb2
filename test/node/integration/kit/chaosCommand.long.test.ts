import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runBuiltKit, writeGame } from "../../../../tools/lib/kitGames.ts";
import { tempFolder } from "../../support/tempFolder.ts";

const LOAD = `game.Players.PlayerAdded:Connect(function(player)
	pcall(function() game.DataStoreService:GetDataStore("Coins"):GetAsync(tostring(player.UserId)) end)
end)`;
const IDLE = "return { actions = {}, rules = {} }";
const ASK = `assert(game.MarketplaceService:GetProductInfo(1).Name == game.JobId and build() == 7)
assert(Instance.new("Part"):GetMass() == 3)`;

interface Case {
	readonly main: string;
	readonly chaos: string;
	/** The module "chaos" of a second project, with which the first is compared. */
	readonly other?: string;
	readonly flags?: ReadonlyArray<string>;
	readonly code: number;
	readonly says: ReadonlyArray<string | RegExp>;
}

const CASES: Readonly<Record<string, Case>> = {
	"a game that hangs before any load": {
		main: `workspace:WaitForChild("Map")\n${LOAD}`,
		chaos: IDLE,
		code: 1,
		says: ['still waits in Workspace:WaitForChild("Map")', "Broken: the game loads its players"],
	},
	"a game that lacks an answer of the engine": {
		main: `${ASK}\n${LOAD}`,
		chaos: IDLE,
		flags: ["--keep-going"],
		code: 1,
		says: ['implementation in the module "chaos": services = { MarketplaceService = { GetProductInfo'],
	},
	"a game that gets its answers": {
		main: `${ASK}\n${LOAD}`,
		chaos: `return {
			actions = {}, rules = {},
			services = { MarketplaceService = { GetProductInfo = function() task.wait(0.1) return { Name = game.JobId } end } },
			classes = { Part = { GetMass = function() return 3 end } },
			globals = { build = function() return 7 end },
		}`,
		code: 0,
		says: ["4 games", "every rule was kept"],
	},
	"a tally": {
		main: LOAD,
		chaos: `return { actions = {}, rules = {
			never = function() return false end,
			always = function() return true end,
			["not with a crowd"] = function(calm) return #calm.userIds < 4 end,
		} }`,
		flags: ["--keep-going"],
		code: 1,
		says: ["Broken in 4 of 4 games: never", " of 4 games: not with a crowd", "--seed 1", "4 games broke a rule"],
	},
	"two players who read what the server has sent": {
		main: `${LOAD}
		local ping = Instance.new("RemoteEvent", game.ReplicatedStorage)
		ping.Name = "Ping"
		game.Players.PlayerAdded:Connect(function(player) ping:FireClient(player, "welcome") end)
		ping.OnServerEvent:Connect(function(player, friend, text)
			assert(player.Parent, "a player who has left has fired")
			ping:FireClient(friend, text)
		end)`,
		chaos: `local wrong, heard = Instance.new("RemoteEvent", game.ReplicatedStorage), Instance.new("RemoteEvent", game.ReplicatedStorage)
		wrong.Name, heard.Name = "Wrong", "Heard"
		return { exploiters = false, actions = { ping = function(ann)
			local bob = ann:partner()
			if not bob then return end
			local isRight = bob.player.Parent == game.Players and bob.userId ~= ann.userId and bob:received("Ping")[1][1] == "welcome"
			ann:fire("Ping", bob.player, "hello")
			local first, second = bob:receive("Ping"), bob:receive("Ping", 1)
			if first then heard:FireAllClients() end
			if not isRight or first and (first[1] ~= "hello" or first == second) then wrong:FireAllClients() end
			task.wait(3)
			ann:fire("Ping", ann.player, "hello")
		end }, rules = { right = function(calm) return #calm:heard("Wrong") == 0 and #calm:heard("Heard") > 0 end } }`,
		code: 0,
		says: ['Action "ping"', "add dataOf", "every rule was kept"],
	},
	"a story with instances, and with much in one moment": {
		main: `${LOAD}
		local function make(className, name) local remote = Instance.new(className, game.ReplicatedStorage) remote.Name = name return remote end
		local zed, abe = make("RemoteEvent", "Zed"), make("RemoteEvent", "Abe")
		make("RemoteFunction", "Ask").OnServerInvoke = function(player)
			zed:FireClient(player, { from = player }, nil, 2)
			task.spawn(function() error("oops") end)
			player:Kick("bye")
			abe:FireClient(player)
			return Vector3.new(1, 2, 3)
		end`,
		chaos: `return { exploiters = false, expectedErrors = { "oops" }, actions = { ask = function(ann)
			ann:invoke("Ask", nil, ann.player)
			ann:receive("Abe")
			ann:receive("Zed")
		end }, rules = { quiet = function(calm) return #calm:heard("Zed") == 0 or calm:same("place", { workspace }, { game.Players }) end } }`,
		code: 1,
		says: [
			"place: [Workspace(Workspace)] instead of [Players(Players)]",
			/Ask\(nothing, Player\((\w+)\)\)\n.*hears: Zed\(\{"from":Player\(\1\)\}, nothing, 2\)\n/,
			/hears: Zed.*\n.*throws: .*oops\n.*kicks.*\n.*hears: Abe\(\)\n.*answers \w+: Vector3\(1, 2, 3\)/,
		],
	},
	"a single game": {
		main: `${LOAD}\nwarn("Baton: hello [hello]")`,
		chaos: "return { actions = {}, rules = { never = function() return false end } }",
		flags: ["--games", "1", "--keep-going", "--whole"],
		code: 1,
		says: ["Warned in 1 of 1 game,", "Broken in 1 of 1 game:", /^1 game, .*: 1 game broke a rule/m],
	},
	"a teleport to a reserved server": {
		main: `${LOAD}
		game.Players.PlayerAdded:Connect(function(player)
			local id = player:GetJoinData().TeleportData
			if id then warn(if id == game.PrivateServerId then "Baton: here [arrived]" else "Baton: there [astray]") end
		end)`,
		chaos: `return { rules = {}, actions = { go = function(ann)
			local code, id = game.TeleportService:ReserveServer(2)
			game.TeleportService:TeleportToPrivateServer(2, code, { ann.player }, "", id)
		end } }`,
		code: 0,
		says: ["Warnings, which --whole prints: arrived\n", "every rule was kept"],
	},
	"a comparison": {
		main: LOAD,
		chaos: IDLE,
		other: "return { actions = {}, rules = { never = function() return false end }, dataOf = function() return {} end }",
		code: 1,
		says: [
			"other.project.json --seed 1",
			/other\.project\.json\nGames +4 +4\n +that broke a rule +0 +4\n +never +0 +4\n/,
			/\nJoins +\? +\d+\n/,
		],
	},
	"a script with nearly all the locals that Luau allows": {
		main: `${Array.from({ length: 195 }, (_, index) => `local value${index} = tick()`).join("\n")}\n${LOAD}`,
		chaos: IDLE,
		code: 0,
		says: ["every rule was kept"],
	},
};

for (const [title, { main, chaos, other, flags = [], code, says }] of Object.entries(CASES)) {
	test(`baton-kit chaos reports on ${title}`, async () => {
		const folder = tempFolder();
		writeGame(folder, {
			"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
			"src/main.server.luau": main,
			"src/chaos.luau": chaos,
			"other.project.json": { $className: "DataModel", ServerScriptService: { $path: "other" } },
			"other/main.server.luau": main,
			"other/chaos.luau": other ?? "",
		});
		const compare = other === undefined ? [] : ["--compare", join(folder, "other.project.json")];
		const run = await runBuiltKit("chaos", folder, "--games", "4", ...flags, ...compare);
		const has = (text: string | RegExp): boolean =>
			typeof text === "string" ? run.output.includes(text) : text.test(run.output);
		const isSaid = says.every(has) && !has("Aborted(");
		assert.equal(run.code, code, run.output);
		assert.ok(isSaid, `Expected:\n${says.join("\n")}\n\nOutput:\n${run.output}`);
	});
}
