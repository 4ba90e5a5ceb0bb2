const LUAU = `return {
	actions = {
		give = function(player)
			player:fire("Give", player:friend(), player:number(1, 50))
		end,
	},
	rules = {
		["nobody owes coins"] = function(calm)
			for _, stored in calm:all("PlayerData") do
				if stored.data.coins < 0 then
					return stored.key
				end
			end
		end,
		["no item id exists twice"] = function(calm)
			local seen = {}
			for _, stored in calm:all("PlayerData") do
				for _, item in stored.data.items or {} do
					if type(item) == "table" and item.id then
						if seen[item.id] then
							return tostring(item.id)
						end
						seen[item.id] = true
					end
				end
			end
		end,
	},
}`;

const TYPESCRIPT = `import type { Calm, Chaos } from "@rbxts/baton-kit";

type Stored = { key: string; data: { coins: number; items?: Array<{ id: string }> } };
const playersOf = (calm: Calm) => calm.all("PlayerData") as ReadonlyArray<Stored>;

const chaos: Chaos = {
	actions: {
		give: (player) => player.fire("Give", player.friend(), player.number(1, 50)),
	},
	rules: {
		"nobody owes coins": (calm) => playersOf(calm).find(({ data }) => data.coins < 0)?.key,
		"no item id exists twice": (calm) => {
			const seen = new Set<string>();
			for (const { data } of playersOf(calm)) {
				for (const { id } of data.items ?? []) {
					if (seen.has(id)) return id;
					seen.add(id);
				}
			}
			return true;
		},
	},
};
export = chaos;`;

/** Says that a game lacks the module "chaos", with an example in the game's language. */
export function missingModuleText(project: string, isTypeScript: boolean): string {
	const [file, template] = isTypeScript ? ["src/tests/chaos.ts", TYPESCRIPT] : ["tests/chaos.luau", LUAU];
	return `${project} has no module named "chaos", which lists what players do and what must always be true. Name the Rojo project that has it, or create a file such as ${file} in a folder that your project syncs and no loader reads:

${template}`;
}
