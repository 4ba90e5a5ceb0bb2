import type { Bugs, Edit } from "./bugs.ts";

const CLEARS_PLOTS = "data.plots = { 0, 0, 0 }";
const PAYS_WITHOUT_CHECK: Edit = ["if data.dailyDay < today() then", "do"];
const ASKS_GROUP = "local bonus = if";
const ASKS_PASS = "local hasPass =";
const JOINS = "if data.idleAt > 0 then";

/** Mistakes in the rewards, timers and resets of `test/farm`. */
export const FARM_BUGS: Bugs = {
	"A reward": {
		"a group check between a daily reward's check and its payment": [
			PAYS_WITHOUT_CHECK,
			[
				ASKS_GROUP,
				`local seen = Farm.dataOf(player) if not seen or seen.dailyDay >= today() then return end ${ASKS_GROUP}`,
			],
		],
		"a daily claim that only the server remembers": [
			["local mailbox =", "local days = {} local mailbox ="],
			["data.dailyDay < today()", "days[player.UserId] ~= today()"],
			["data.dailyDay = today()", "days[player.UserId] = today()"],
		],
		"a pass check between a harvest's check and its payment": [
			["if isRipe(data, plot) then", "do"],
			[
				ASKS_PASS,
				`local seen = Farm.dataOf(player) if not seen or not isRipe(seen, plot) then return nil end ${ASKS_PASS}`,
			],
		],
		"a save between a gift's payment and its flag": [
			["data.hasGift = true", ""],
			[
				'Farm.book(data, "gift", 100)',
				`Farm.book(data, "gift", 100) task.defer(function()
					local profile = Farm.playerData:profileOf(player)
					if profile then profile:save() profile:set("hasGift", true) end
				end)`,
			],
		],
		"idle income that pays the same time at every join": [
			["data.idleAt = os.time()", "if data.idleAt == 0 then data.idleAt = os.time() end"],
		],
	},
	"A timer": {
		"a harvest without a check of ripeness": [[" and os.time() - plantedAt >= Farm.settings.growSeconds", ""]],
		"the client says when it planted": [["data.plots[plot] = os.time()", "data.plots[plot] = _shownAt + 0"]],
		"a cooldown on the server's uptime": [
			["os.time() - data.chestAt", "data.chestAt == 0 or time() - data.chestAt"],
			["data.chestAt = os.time()", "data.chestAt = time()"],
		],
		"a cooldown that only the server remembers": [
			["local mailbox =", "local opened = {} local mailbox ="],
			["os.time() - data.chestAt", "os.time() - (opened[player.UserId] or 0)"],
			["data.chestAt = os.time()", "opened[player.UserId] = os.time()"],
		],
		"a cooldown that a rejoin ends": [[JOINS, `data.chestAt = 0 ${JOINS}`]],
		"idle income without its limit": [
			["math.min(os.time() - data.idleAt, settings.idleSeconds)", "os.time() - data.idleAt"],
		],
	},
	"A reset": {
		"a rebirth that leaves the crops": [[CLEARS_PLOTS, ""]],
		"a rebirth that forgets the daily claim": [[CLEARS_PLOTS, `${CLEARS_PLOTS} data.dailyDay = 0`]],
		"a rebirth that forgets the gift": [[CLEARS_PLOTS, `${CLEARS_PLOTS} data.hasGift = false`]],
		"a badge between a rebirth's check and its reset": [["if canAfford(data) then", "do"]],
	},
};
