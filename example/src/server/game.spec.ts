import { fromStored } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";
import { COIN_PACK, COUNTDOWN_SECONDS, PACK_COINS, START_COINS as START } from "../shared/settings";
import type { Inventory, Item, TradeView } from "../shared/types";
import type { PlayerData } from "./data";

/** Sends a command as the player's client does, and gives the line that the player sees for it. */
function send(client: Client, ...command: Array<unknown>): string {
	client.fire("Command", ...command);
	return client.receive("Command")[0] as string;
}

function expectAnswer(answer: string, part: string): void {
	if (answer.find(part, 1, true)[0] === undefined) error(`expected an answer with "${part}", got "${answer}"`, 2);
}

const firstItemId = (client: Client): string => client.replica<Inventory>("PlayerData").items[0].id;
const versionOf = (client: Client): number => (client.received("Offer").pop()![0] as TradeView).version;

/** Opens a trade of the seller's first item for 10 coins, which only the buyer has yet to confirm. */
function offerSale(seller: Client, buyer: Client): void {
	send(seller, "invite", buyer.userId);
	send(buyer, "accept", seller.userId);
	send(seller, "offer", [firstItemId(seller)], 0);
	send(buyer, "offer", [], 10);
	send(seller, "confirm", versionOf(seller));
}

interface Stored {
	readonly Data: PlayerData;
	readonly Lock?: { readonly JobId: string };
}

export = () => {
	let cloud: Cloud;
	let first: GameServer;
	let second: GameServer;

	const recordOf = (userId: number) => cloud.store("PlayerData").get(`Player_${userId}`) as Stored;
	const storedOf = (userId: number) => recordOf(userId).Data;

	beforeEach(() => {
		cloud = new Cloud();
		// Several specs crash a server.
		cloud.expectWarning("lock_taken");
		first = cloud.startServer();
		second = cloud.startServer();
		cloud.wait(10);
	});

	it("shows a player's coins in the player list, and the items on the client", () => {
		const ann = first.join(1, "Ann");
		ann.fire("Baton_PlayerData");
		const [, [shown]] = ann.receive("Baton_PlayerData") as [number, [Partial<PlayerData>]];
		expect(shown.items![0].kind).to.equal("sword");
		expect(shown.lastPlayed).to.equal(undefined);
		expectAnswer(send(ann, "shop", "shield"), "You bought a shield");
		const coins = ann.player.FindFirstChild("leaderstats")!.FindFirstChild("Coins") as NumberValue;
		expect(coins.Value).to.equal(START - 20);
	});

	it("shows everybody what a player holds, and gives an item of the first version a color", () => {
		const Data = { coins: 0, items: [{ id: "old", kind: "sword" }], isNew: false, lastPlayed: 0 };
		cloud.store("PlayerData").set("Player_2", { Data, Meta: { Turn: 1, Migrations: [] } });
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		expect(fromStored(ann.replica<{ held: Item }>("Held", bob).held.color)).to.equal(new Color3(1, 1, 1));
	});

	it("trades an item for coins, once, at the price that the buyer saw", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		const cid = second.join(3, "Cid");
		cloud.wait(5);
		const sword = firstItemId(ann);
		offerSale(ann, bob);
		const cancelled = versionOf(bob);
		send(ann, "cancel");
		expectAnswer(bob.receive("Command")[0] as string, "Ann cancelled");
		offerSale(ann, bob);
		const version = versionOf(bob);
		send(ann, "invite", 2);
		expectAnswer(send(bob, "accept", 1), "already trading");
		expectAnswer(send(bob, "confirm", cancelled), "has changed");
		expectAnswer(send(ann, "confirm", version), "already confirmed");
		send(bob, "confirm", version);
		for (const client of [ann, bob]) expectAnswer(client.receive("Command")[0] as string, "complete");
		expectAnswer(send(bob, "confirm", version), "closed");
		offerSale(bob, ann);
		expectAnswer(send(ann, "offer", [sword], 0), "only your own");
		expectAnswer(send(bob, "invite", cid.userId), "no such player");
		expect(storedOf(1).coins).to.equal(START + 10);
		expect(storedOf(1).items.size()).to.equal(0);
		expect(storedOf(2).coins).to.equal(START - 10);
		expect(storedOf(2).items.size()).to.equal(2);
	});

	it("grants a purchase once, on whatever server Roblox asks", () => {
		const ann = first.join(1, "Ann");
		cloud.wait(5);
		expect(ann.buy(COIN_PACK, "P1")).to.equal("PurchaseGranted");
		expect(ann.buy(COIN_PACK, "P1")).to.equal("PurchaseGranted");
		ann.hop(second);
		cloud.wait(5);
		expect(ann.buy(COIN_PACK, "P1")).to.equal("PurchaseGranted");
		expect(storedOf(1).coins).to.equal(START + PACK_COINS);
	});

	it("rejects invalid arguments in every command", () => {
		const ann = first.join(1, "Ann");
		offerSale(ann, first.join(2, "Bob"));
		const sword = firstItemId(ann);
		const shown = ann.received("Offer").size();
		const valid: Array<Array<defined>> = [
			["shop", "shield"],
			["equip", sword],
			["invite", 2],
			["accept", 2],
			["offer", [sword], 10],
			["confirm", versionOf(ann)],
		];
		for (const command of valid) {
			for (let index = 1; index < command.size(); index++) {
				for (const bad of ["x", { x: 1 }, true, 0.5, 0 / 0, math.huge, 1e300, -1e300]) {
					send(ann, ...command.map((value, at) => (at === index ? bad : value)));
				}
			}
		}
		expectAnswer(send(ann, "offer", [sword], -5), "number of coins");
		expect(ann.received("Offer").size()).to.equal(shown);
		first.close();
		expect(storedOf(1).coins).to.equal(START);
		expect(storedOf(1).items.size()).to.equal(1);
		expect(cloud.store("PlayerData").keys().size()).to.equal(2);
	});

	it("tells players in its own words that a trade has failed, and logs the error", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		cloud.wait(5);
		offerSale(ann, bob);
		send(bob, "confirm", versionOf(bob));
		cloud.wait(COUNTDOWN_SECONDS - 0.2);
		cloud.fail("DataStore", 25);
		const [answer] = bob.receive("Command");
		expect(answer).to.equal("That did not work. Please try again.");
		expect(ann.receive("Command")[0]).to.equal(answer);
		expect(first.output.some((line) => line.find("aborted")[0] !== undefined)).to.equal(true);
	});

	it("lets no command reach a user who is not on the server", () => {
		const ann = first.join(1, "Ann");
		cloud.wait(5);
		for (const userId of [0, -5, 1, 2, 2 ** 52]) expectAnswer(send(ann, "invite", userId), "no such player");
		first.close();
		expect(storedOf(1).items.size()).to.equal(1);
		expect(cloud.store("PlayerData").keys().join()).to.equal("Player_1");
	});

	it("loses no coin and no item when a server crashes in the middle of a trade", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		cloud.wait(5);
		offerSale(ann, bob);
		send(bob, "confirm", versionOf(bob));
		cloud.wait(COUNTDOWN_SECONDS - 0.2);
		first.crashAtWrite(2);
		cloud.waitUntil(() => !first.isRunning());
		ann.join(second);
		bob.join(second);
		cloud.wait(30);
		second.close();
		expect(storedOf(1).coins + storedOf(2).coins).to.equal(2 * START);
		expect(storedOf(1).items.size() + storedOf(2).items.size()).to.equal(2);
		expect(recordOf(1).Lock).never.to.be.ok();
	});
};
