/** Replaces text that occurs once in the scripts of a game. */
export type Edit = readonly [correct: string, faulty: string];
/** Mistakes by kind and name. Each is the list of edits that plants it. */
export type Bugs = Readonly<Record<string, Readonly<Record<string, ReadonlyArray<Edit>>>>>;

const OWNS_PASS = "game.MarketplaceService:UserOwnsGamePassAsync(1, 1)";
const AWARD_BADGE = "game.BadgeService:AwardBadgeAsync(1, 1)";
const TRANSFER = "transfer(mine, theirs, coins, note)";
/** A gift whose second edit runs even if Baton rejects the first. */
const TWO_EDITS: Edit = [
	TRANSFER,
	`mine:edit(function(data) data.coins -= coins data.note = note end)
	theirs:increment("coins", coins)`,
];
/** A purchase whose second edit runs even if Baton rejects the first. */
const PAYS_SEPARATELY: Edit = ["data.tips += tip", "data.tips += tip end) profile:edit(function(data)"];
const BEFORE_TRADE = "local result = Baton.trade";

/** Well-known mistakes in the shop and trades of `test/economy`. */
export const BUGS: Bugs = {
	"A yield": {
		"a group check between a claim's check and its payment": [
			[
				'player:IsInGroupAsync(1) and isOpen(profile, "group")',
				'isOpen(profile, "group") and player:IsInGroupAsync(1)',
			],
		],
		"a badge between a code's check and its payment": [["pay(profile, code)", `${AWARD_BADGE} pay(profile, code)`]],
		"a pass check between a purchase's check and its payment": [["or isRestricted", `or ${OWNS_PASS}`]],
		"a balance that is read before a yield and written after it": [
			[
				"count * Data.POTION_PRICE then",
				`count * Data.POTION_PRICE then local coins = profile.data.coins ${OWNS_PASS}`,
			],
			["data.coins -= count", "data.coins = coins - count"],
		],
		"a badge inside a product": [
			["data.coins += Data.PRODUCT_COINS", `${AWARD_BADGE} data.coins += Data.PRODUCT_COINS`],
		],
		"a save between the halves of a gift": [
			[TRANSFER, 'theirs:increment("coins", coins) theirs:save() mine:increment("coins", -coins)'],
		],
	},
	"An unchecked argument": {
		"a negative quantity": [["Data.isCount(count)", "count % 1 == 0"]],
		"a fractional quantity": [["Data.isCount(count)", "count >= 0"]],
		"a negative gift": [["Data.isCount(coins)", "coins % 1 == 0"]],
		"a negative price in an offer": [["Data.isCount(price)", "price % 1 == 0"]],
		"NaN passes a range check": [["not Data.isCount(tip)", "tip < 0 or tip % 1 > 0"], PAYS_SEPARATELY],
		"a huge quantity wraps around": [
			[
				"profile.data.coins >= count * Data.POTION_PRICE",
				"profile.data.coins >= bit32.bor(count * Data.POTION_PRICE)",
			],
		],
		"the client names the price": [["price ~= Data.PET_PRICE", "not Data.isCount(price)"]],
		"the client says that it owns a pass": [
			[" and MarketplaceService:UserOwnsGamePassAsync(player.UserId, 1)", ""],
		],
		"a table imitates a shop item": [['typeof(hat) == "Instance" and ', ""]],
		"a gift to oneself": [
			[" and friend ~= player", ""],
			[
				TRANSFER,
				'local sum = theirs.data.coins + coins mine:increment("coins", -coins) theirs:set("coins", sum)',
			],
		],
		"invalid UTF-8 blocks the giver's edit": [[" and utf8.len(note)", ""], TWO_EDITS],
		"a long note blocks the giver's edit": [[" and #note <= 100", ""], TWO_EDITS],
		"a code works again in lower case": [["CODES[code]", "CODES[string.upper(code)]"]],
		"a quest pays again for its number as a string": [["QUESTS[number]", "QUESTS[tonumber(number)]"]],
		"one pet twice in a sale": [
			[
				"local pet = Data.take(data, id)",
				"local pet = id ~= data.equipped and before.pets[Data.find(before, id)] Data.take(data, id)",
			],
			["profile: any, ids: any)", "profile: any, ids: any) local before = profile.data"],
		],
		"one pet twice in an offer": [
			[
				"local pet = Data.take(from, id)",
				"local pet = id ~= from.equipped and from.pets[Data.find(from, id)] or nil",
			],
			["return #to.pets", "for _, id in ids do Data.take(from, id) end return #to.pets"],
		],
		"a pet merges with itself": [[" and keptId ~= usedId", ""]],
		"an extra argument that no client sends": [
			["count: any)", "count: any, isFree: any)"],
			["data.coins -= count", "data.coins -= if isFree then 0 else count"],
		],
	},
	"Unchecked state or order": {
		"only the client checks the balance": [[" and profile.data.coins >= count * Data.POTION_PRICE", ""]],
		"only the client checks a daily reward": [['isOpen(profile, "daily")', "true"]],
		"an unfinished quest pays": [[" and quest.isDone", ""]],
		"a pet is equipped without being owned": [["Data.find(profile.data, id)", 'type(id) == "string"']],
		"an equipped pet is sold": [[" and id ~= data.equipped then table", " then table"]],
		"only the client keeps a bound pet from being sold": [["id ~= data.bound and ", ""]],
		"a trade ignores the capacity": [["#to.pets <= Data.CAPACITY", "true"]],
		"ownership is checked before the trade": [
			["local function movePets", "local before = {} local function movePets"],
			[BEFORE_TRADE, `before[offer.ids] = seller.data ${BEFORE_TRADE}`],
			[
				"local pet = Data.take(from, id)",
				`local old = before[ids]
				if id == from.equipped or Data.find(to, id) then return false end
				local pet = old.pets[Data.find(old, id)] Data.take(from, id)`,
			],
		],
		"the offer changes while the buyer accepts": [[" or offer.id ~= id", ""]],
		"anyone can accept for the buyer": [
			[
				"local offer = offers[player]",
				"local offer for _, each in offers do if each.id == id then offer = each end end",
			],
		],
		"starter pets share their ids": [
			["Data.driver:observe", "local starters = {} Data.driver:observe"],
			[
				"for _ = 1, Data.START_PETS do\n\t\t\t\ttable.insert(data.pets, Data.newPet())",
				"for n = 1, Data.START_PETS do starters[n] = starters[n] or Data.newPet() table.insert(data.pets, starters[n])",
			],
		],
		"a purchase is confirmed before it is saved": [
			[
				"MarketplaceService.ProcessReceipt =",
				`function MarketplaceService.ProcessReceipt(receipt)
					local profile = Data.driver:profileOf(game.Players:GetPlayerByUserId(receipt.PlayerId))
					local isAdded = profile and profile:increment("coins", Data.PRODUCT_COINS).success
					return Enum.ProductPurchaseDecision[if isAdded then "PurchaseGranted" else "NotProcessedYet"]
				end
				local _ =`,
			],
		],
		"an admin remote that no action uses has no permission check": [
			['Data.on("Daily"', 'Data.on("Grant", function(_, profile) pay(profile, "admin") end) Data.on("Daily"'],
		],
	},
};
