import { fromStored } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";
import { Item, PlayerData } from "./data";
import { COIN_PACK, PACK_COINS } from "./settings";

const START = 100;

/** Sends a command as the player's client does, and gives the line that the player sees for it. */
function send(client: Client, ...command: Array<unknown>): string {
	client.fire("Command", ...command);
	return client.receive("Command")[0] as string;
}

function expectAnswer(answer: string, part: string): void {
	if (answer.find(part, 1, true)[0] === undefined) error(`expected an answer with "${part}", got "${answer}"`, 2);
}

/** What the next line of the developers' panel shows to this player. */
function panelOf(client: Client): string {
	const before = client.received("Panel").size();
	client.server.cloud.waitUntil(() => client.received("Panel").size() > before);
	return client.received("Panel")[before][0] as string;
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
		expectAnswer(send(ann, "donate", "Foxes", 10), "You gave 10 coins");
		const coins = ann.player.FindFirstChild("leaderstats")!.FindFirstChild("Coins") as NumberValue;
		expect(coins.Value).to.equal(START - 10);
	});

	it("shows everybody what a player holds, and gives an item of the first version a color", () => {
		const Data = { coins: 0, items: [{ id: "old", kind: "sword" }], isNew: false, lastPlayed: 0 };
		cloud.store("PlayerData").set("Player_2", { Data, Meta: { Turn: 1, Migrations: [] } });
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		expect(fromStored(ann.replica<{ held: Item }>("Held", bob).held.color)).to.equal(new Color3(1, 1, 1));
	});

	it("trades an item for coins, once, and refuses all that makes no sense", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		const cid = second.join(3, "Cid");
		cloud.wait(5);
		expectAnswer(send(ann, "offer", 2, 10), "Offered your sword to Bob");
		expectAnswer(send(bob, "accept"), "You bought the sword");
		expectAnswer(send(bob, "accept"), "Nobody has offered");
		expectAnswer(send(ann, "offer", 2, 10), "You have no item");
		expectAnswer(send(bob, "offer", 1, -5), "no price");
		expectAnswer(send(bob, "offer", cid.userId, 5), "no such player");
		expectAnswer(send(bob, "offer", "x"), "needs");
		expect(storedOf(1).coins).to.equal(START + 10);
		expect(storedOf(1).items.size()).to.equal(0);
		expect(storedOf(2).coins).to.equal(START - 10);
		expect(storedOf(2).items.size()).to.equal(2);
	});

	it("fills a guild's bank from two servers at once", () => {
		const [ann, cid] = [first.join(1, "Ann"), second.join(3, "Cid")];
		cloud.wait(5);
		ann.fire("Command", "donate", "Foxes", 30);
		cid.fire("Command", "donate", "Foxes", 30);
		expectAnswer(ann.receive("Command")[0] as string, "You gave 30");
		expectAnswer(cid.receive("Command")[0] as string, "You gave 30");
		expectAnswer(send(cid, "donate", "Foxes", 1000), "You cannot pay");
		expectAnswer(send(cid, "donate", "Foxes", 0.5), "no amount");
		expect((cloud.store("Guilds").get("Guild_Foxes") as { Data: { bank: number } }).Data.bank).to.equal(60);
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

	it("brings gifts and payments to players who are offline", () => {
		const [bob, cid, dan] = [first.join(2, "Bob"), second.join(3, "Cid"), second.join(4, "Dan")];
		cloud.wait(5);
		dan.leave();
		cloud.wait(3);
		for (const nobody of ["x", 1e300, -1e300, 0 / 0]) expectAnswer(send(bob, "give", nobody), "needs");
		expectAnswer(send(bob, "give", 4), "You gave your item away");
		expectAnswer(send(cid, "sell", -1), "no price");
		expectAnswer(send(cid, "sell", 10), "for sale");
		expectAnswer(send(cid, "sell", 10), "no item");
		cid.leave();
		cloud.wait(3);
		expectAnswer(send(bob, "buy", 3), "You bought it");
		expectAnswer(send(bob, "buy", 3), "it is gone");
		dan.join();
		cid.join();
		cloud.wait(5);
		first.close();
		second.close();
		expect(storedOf(2).coins).to.equal(START - 10);
		expect(storedOf(3).coins).to.equal(START + 10);
		expect(storedOf(4).items.size()).to.equal(2);
	});

	it("keeps a player whose teleport fails, and frees the data of one who travels", () => {
		const ann = first.join(1, "Ann");
		cloud.wait(5);
		cloud.fail("Teleport", 2);
		expectAnswer(send(ann, "hop"), "You stay");
		cloud.wait(5);
		expectAnswer(send(ann, "donate", "Foxes", 1), "You gave 1");
		expectAnswer(send(ann, "hop"), "On your way");
		first.trigger("TeleportService", "TeleportInitFailed", ann.player, Enum.TeleportResult.GameFull);
		cloud.wait(5);
		expectAnswer(send(ann, "donate", "Foxes", 1), "You gave 1");
		expectAnswer(send(ann, "hop"), "On your way");
		cloud.waitUntil(() => ann.server === second);
		cloud.wait(2);
		expect(storedOf(1).lastPlayed > 0).to.equal(true);
		expectAnswer(send(ann, "donate", "Foxes", 1), "You gave 1");
	});

	it("shows developers a panel, and lets them pay and break things", () => {
		// The owner of the experience is user 1.
		const [ann, cid, dan] = [second.join(1, "Ann"), second.join(3, "Cid"), second.join(4, "Dan")];
		cloud.wait(5);
		expectAnswer(send(cid, "press", "drop"), "for developers");
		expectAnswer(send(cid, "pay", 3, 50), "for developers");
		expectAnswer(send(ann, "pay", 2, 50), "applied");
		expectAnswer(panelOf(ann), "Ann: lock HERE");
		// Saves stall: the server gives the lock up through MemoryStore, and the player goes on elsewhere.
		expectAnswer(send(ann, "press", "stall"), "stall true");
		dan.hop(first, 0);
		cloud.wait(20);
		expect(dan.isPlaying()).to.equal(true);
		expectAnswer(send(dan, "donate", "Foxes", 1), "You gave 1");
		expectAnswer(send(ann, "press", "stall"), "stall false");
		cloud.wait(35);
		// No beats: its locks say so, and are kept.
		expectAnswer(send(ann, "press", "mute"), "mute true");
		cloud.wait(20);
		expectAnswer(panelOf(ann), "no beats");
		expectAnswer(send(ann, "press", "mute"), "mute false");
		cloud.wait(120);
		// Dropped: as after a crash, its silence is proved, then the lock is taken.
		ann.fire("Command", "press", "drop");
		cloud.wait(1);
		expect(ann.isPlaying()).to.equal(false);
		ann.join(first);
		cloud.waitUntil(() => recordOf(1).Lock?.JobId === first.game.JobId, 20);
	});

	it("loses no coin and no item when a server crashes in the middle of a trade", () => {
		const [ann, bob] = [first.join(1, "Ann"), first.join(2, "Bob")];
		cloud.wait(5);
		send(ann, "offer", 2, 10);
		first.crashAtWrite(2);
		bob.fire("Command", "accept");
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
