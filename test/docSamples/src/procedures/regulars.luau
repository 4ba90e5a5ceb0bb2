-- Four players who use each of the game's features before a procedure, and return after it.
local Features = require(script.Parent.features)

local GIVER, RECIPIENT, BUYER, MEMBER = 11, 12, 13, 14

local Regulars = {
	USERS = { GIVER, RECIPIENT, BUYER, MEMBER },
	RECIPIENT = RECIPIENT,
	BUYER = BUYER,
	MEMBER = MEMBER,
	-- The purchase that `play` stores, and whose answer Roblox never gets.
	STORED_PURCHASE = "stored",
	-- Each regular's coins after `play`, once the gift has arrived, and what the bank then holds.
	COINS = { [GIVER] = 70, [RECIPIENT] = 130, [BUYER] = 200, [MEMBER] = 80 },
	BANK = 20,
}

-- Plays on a server from before the procedure. `field` is where that version keeps the coins.
function Regulars.play(host, field)
	local profiles = {}
	Features.oweReceipt(host.cloud, BUYER, Regulars.STORED_PURCHASE)
	for _, userId in Regulars.USERS do
		profiles[userId] = host.join(userId)
		host.earn(profiles[userId], 100, field)
	end
	host.deposit(profiles[MEMBER], Regulars.BANK)
	-- A gift to somebody who has left within the last minute waits for their next join.
	host.leave(RECIPIENT)
	host.mail(profiles[GIVER], RECIPIENT, 30)
	for _, userId in { GIVER, BUYER, MEMBER } do
		host.leave(userId)
	end
end

-- Returns the text that `Regulars.revisit` gives if everything is kept, except for `changes`.
function Regulars.report(changes)
	local found = { gift = "70 130", buyer = "300", member = "80", bank = Regulars.BANK, score = "80" }
	for name, value in changes or {} do
		found[name] = value
	end
	return `gift {found.gift}, buyer {found.buyer}, member {found.member}, bank {found.bank}, score {found.score}`
end

-- The regulars join a server from after the procedure twice, since a repair may kick them the first time. Roblox
-- retries the stored purchase, and one that no server has seen. The score is the member's, from before they return.
function Regulars.revisit(host)
	local score = host.scoreOf(MEMBER)
	Features.oweReceipt(host.cloud, BUYER, Regulars.STORED_PURCHASE)
	Features.oweReceipt(host.cloud, BUYER, "unseen")
	for _, userId in Regulars.USERS do
		host.join(userId)
		host.cloud:wait(3)
		host.leave(userId)
	end
	return Regulars.report({
		gift = host.coinsOf(GIVER, RECIPIENT),
		buyer = host.coinsOf(BUYER),
		member = host.coinsOf(MEMBER),
		bank = host.bank(),
		score = score,
	})
end

return Regulars
