-- Plays the example of release 0c1bb75 (releasedExamples.long.test.ts).
local Kit = require("@baton-kit")

return function()
	local cloud, first, second, ann, bob

	local function send(client, ...)
		client:fire("Command", ...)
		return client:receive("Command")[1]
	end

	local function coinsOf(userId)
		return cloud:store("PlayerData"):get(`Player_{userId}`).Data.coins
	end

	beforeEach(function()
		cloud = Kit.Cloud.new()
		first, second = cloud:startServer(), cloud:startServer()
		ann, bob = first:join(1, "Ann"), first:join(2, "Bob")
		cloud:wait(20)
	end)

	it("tells a made payment from a cancelled one", function()
		expect(send(ann, "donate", "Foxes", 30)).to.equal("You gave 30 coins to Foxes")
		expect(send(ann, "donate", "Foxes", 1000)).to.equal("You cannot pay that")
		cloud:wait(5)
		expect(cloud:store("Guilds"):get("Guild_Foxes").Data.bank).to.equal(30)
	end)

	it("tells a made trade from a cancelled one", function()
		send(ann, "offer", 2, 1000)
		expect(send(bob, "accept")).to.equal("You cannot pay, or it is gone")
		send(ann, "offer", 2, 10)
		expect(send(bob, "accept")).to.equal("You bought the sword")
		expect(coinsOf(1)).to.equal(110)
		expect(coinsOf(2)).to.equal(90)
	end)

	it("grants a purchase once, also after a crash", function()
		expect(ann:buy(1234567, "P1")).to.equal("PurchaseGranted")
		first:crash()
		ann:join(second)
		cloud:wait(20)
		expect(ann:buy(1234567, "P1")).to.equal("PurchaseGranted")
		second:close()
		expect(coinsOf(1)).to.equal(200)
	end)
end
