import { fromStored } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";
import { COIN_PACK, PACK_COINS, START_COINS as START } from "../shared/settings";
import type { Inventory, Item, Offer } from "../shared/types";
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
const offerId = (client: Client): number => (client.received("Offer").pop()![0] as Offer).id;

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
		send(ann, "offer", 2, 1, sword);
		const cancelled = offerId(bob);
		send(ann, "cancel");
		expectAnswer(bob.receive("Command")[0] as string, "Ann cancelled");
		expectAnswer(send(ann, "offer", 2, 10, sword), "Offered your sword to Bob");
		const id = offerId(bob);
		expectAnswer(send(ann, "offer", 2, 99, sword), "open offer");
		expectAnswer(send(bob, "accept", cancelled), "closed");
		expectAnswer(send(ann, "accept", id), "closed");
		expectAnswer(send(bob, "accept", id), "Bob bought the sword");
		expectAnswer(ann.receive("Command")[0] as string, "Bob bought the sword");
		expectAnswer(send(bob, "accept", id), "closed");
		expectAnswer(send(ann, "offer", 2, 10, sword), "do not have");
		expectAnswer(send(bob, "offer", cid.userId, 5, sword), "no such player");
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
		first.join(2, "Bob");
		const sword = firstItemId(ann);
		const valid: Array<Array<defined>> = [
			["shop", "shield"],
			["offer", 2, 10, sword],
			["accept", 1],
		];
		for (const command of valid) {
			for (let index = 1; index < command.size(); index++) {
				for (const bad of ["x", {}, true, 0.5, 0 / 0, math.huge, 1e300, -1e300]) {
					send(ann, ...command.map((value, at) => (at === index ? bad : value)));
				}
			}
		}
		expectAnswer(send(ann, "offer", 2, -5, sword), "valid price");
		expect(ann.received("Offer").size()).to.equal(0);
		first.close();
		expect(storedOf(1).coins).to.equal(START);
		expect(storedOf(1).items.size()).to.equal(1);
		expect(cloud.store("PlayerData").keys().size()).to.equal(2);
	});

	it("tells players in its own words that a trade has failed, and logs the error", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		cloud.wait(5);
		send(ann, "offer", 2, 10, firstItemId(ann));
		cloud.fail("DataStore", 25);
		const answer = send(bob, "accept", offerId(bob));
		expect(answer).to.equal("That did not work. Please try again.");
		expect(ann.receive("Command")[0]).to.equal(answer);
		expect(first.output.some((line) => line.find("aborted")[0] !== undefined)).to.equal(true);
	});

	it("lets no command reach a user who is not on the server", () => {
		const ann = first.join(1, "Ann");
		const sword = firstItemId(ann);
		for (const userId of [0, -5, 1, 2, 2 ** 52])
			expectAnswer(send(ann, "offer", userId, 0, sword), "no such player");
		first.close();
		expect(storedOf(1).items.size()).to.equal(1);
		expect(cloud.store("PlayerData").keys().join()).to.equal("Player_1");
	});

	it("loses no coin and no item when a server crashes in the middle of a trade", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		cloud.wait(5);
		send(ann, "offer", 2, 10, firstItemId(ann));
		first.crashAtWrite(2);
		bob.fire("Command", "accept", offerId(bob));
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
