import type { DataDriver } from "@rbxts/baton";
import { Cloud } from "@rbxts/baton-kit";
import { Crowd, NO_AMOUNTS, storedIn, sumOf } from "./crowd";
import { LANGUAGES } from "./languages";

// The recipes of docs/shared-keys.md, the restock and the example's market, on several servers. Each interface is what
// `test/node/integration/docs/spending.ts` has a block export.

interface Bank {
	readonly playerData: DataDriver<{ coins: number }>;
	readonly useBank: (player: Player, guildKey: string, action: unknown, amount: unknown) => string;
}

interface Drop {
	readonly playerData: DataDriver<{ coins: number; hasOrdered: boolean; crown: number }>;
	readonly buyCrown: (player: Player) => string;
}

interface Shop {
	readonly playerData: DataDriver<{ coins: number; eggs: number }>;
	readonly buyEgg: (player: Player) => string;
}

interface Item {
	readonly id: string;
	readonly kind: string;
}

interface Market {
	readonly playerData: DataDriver<{ coins: number; items: Array<Item> }>;
	readonly listItem: (player: Player, id: unknown, price: unknown) => string;
	readonly buyItem: (player: Player, sellerId: unknown, id: unknown, price: unknown) => string;
	readonly unlistItem: (player: Player, id: unknown) => string;
	readonly collectCoins: (player: Player) => string;
}

const GUILD = "Guild_1";
/** At which of its writes, counted from the first click, a server crashes. */
const CRASHES = [1, 2, 3, 4, 5, 6, 8, 11];

const banked = (cloud: Cloud): number => sumOf(storedIn<{ bank: number }>(cloud, "Guilds"), ({ bank }) => bank);
const swordOf = (userId: number): Item => ({ id: `sword${userId}`, kind: "sword" });

export = () => {
	for (const language of LANGUAGES) {
		describe(language, () => {
			const folder = `ServerScriptService/Game/whole/${language}`;

			describe("guildBank", () => {
				const module = `${folder}/guildBank`;

				it("the bank pays out what was paid in, and refuses what is no amount", () => {
					const crowd = new Crowd<Bank>(module, 2, () => ({ coins: 100 }));
					const use = (userId: number, action: string, amount: unknown): string =>
						crowd.ask(userId, ({ useBank }, player) => useBank(player, GUILD, action, amount));
					expect(use(1, "deposit", 60)).to.equal("committed");
					expect(use(1, "deposit", 60)).to.equal("cancelled");
					expect(use(2, "withdraw", 61)).to.equal("refused");
					expect(use(2, "withdraw", 1e300)).to.equal("refused");
					expect(use(2, "withdraw", 50)).to.equal("committed");
					for (const action of ["deposit", "withdraw"])
						for (const amount of NO_AMOUNTS) expect(use(1, action, amount)).to.equal("invalid");
					const coins = crowd.finish<{ coins: number }>().map((data) => data.coins);
					expect(`${coins.join()}, ${banked(crowd.cloud)}`).to.equal("40, 150, 10");
				});

				it("the bank makes and loses no coin, wherever a server crashes", () => {
					for (const crashAt of CRASHES) {
						const crowd = new Crowd<Bank>(module, 4, () => ({ coins: 100 }));
						crowd.rush(crashAt, ({ useBank }, player, click) =>
							useBank(player, GUILD, (click + player.UserId) % 4 === 0 ? "withdraw" : "deposit", 30),
						);
						const coins = crowd.finish<{ coins: number }>().map((data) => data.coins);
						expect(sumOf(coins, (each) => each) + banked(crowd.cloud)).to.equal(400);
						expect(math.min(banked(crowd.cloud), ...coins) >= 0).to.equal(true);
						expect(crowd.answers.has("committed")).to.equal(true);
					}
				});
			});

			describe("limitedDrop", () => {
				const module = `${folder}/limitedDrop`;

				it("the drop sells each of its 100 serials once, and one to a player, although a server crashes", () => {
					const crowd = new Crowd<Drop>(module, 130, () => ({ coins: 120 }), 4);
					crowd.rush(36, ({ buyCrown }, player) => buyCrown(player));
					const players = crowd.finish<{ coins: number; hasOrdered: boolean; crown: number }>();
					for (const { coins, hasOrdered, crown } of players)
						expect(`${coins}, ${hasOrdered}`).to.equal(crown > 0 ? "70, true" : "120, false");
					const serials = players.map(({ crown }) => crown).filter((serial) => serial > 0);
					const all = new Array<number>(100, 0).map((_, index) => index + 1);
					expect(serials.sort((a, b) => a < b).join()).to.equal(all.join());
					expect(crowd.answers.has("refused")).to.equal(true);
				});
			});

			describe("restock", () => {
				const module = `${folder}/restock`;
				const soldIn = (crowd: Crowd<Shop>, coins: number): number => {
					const players = crowd.finish<{ coins: number; eggs: number }>();
					for (const data of players) expect(data.coins + 50 * data.eggs).to.equal(coins);
					return sumOf(players, ({ eggs }) => eggs);
				};
				const awaitRestock = ({ cloud, clients }: Crowd<Shop>): void => {
					cloud.wait(301 - ((clients[1].server.globals.os as typeof os).time() % 300));
				};

				it("all servers together sell 20 eggs in each batch", () => {
					const crowd = new Crowd<Shop>(module, 6, () => ({ coins: 1000 }));
					for (const _ of $range(1, 2)) {
						awaitRestock(crowd);
						const answers = new Array<string>();
						for (const click of $range(0, 20))
							answers.push(crowd.ask((click % 6) + 1, ({ buyEgg }, player) => buyEgg(player)));
						expect(answers.join("")).to.equal(`${"committed".rep(20)}refused`);
					}
					expect(soldIn(crowd, 1000)).to.equal(40);
				});

				it("a payment that a crash interrupts is settled during a later batch", () => {
					for (const crashAt of [1, 2, 3, 4]) {
						const crowd = new Crowd<Shop>(module, 2, () => ({ coins: 100 }));
						const { server, player } = crowd.clients[0];
						const { buyEgg } = server.require<Shop>(module);
						server.crashAtWrite(crashAt, "after");
						server.server.spawn(() => buyEgg(player));
						crowd.cloud.wait(10);
						if (server.isRunning()) server.crash();
						awaitRestock(crowd);
						crowd.gather();
						expect(soldIn(crowd, 100) <= 1).to.equal(true);
					}
				});
			});

			describe("market", () => {
				const module = `${folder}/market`;

				type Data = { coins: number; items: Array<Item> };
				const owned = (userId: number): Data => ({ coins: 100, items: [swordOf(userId)] });

				it("the market sells for an absent seller, at the seller's price only", () => {
					const crowd = new Crowd<Market>(module, 2, owned);
					const list = (id: unknown, price: unknown): string =>
						crowd.ask(1, ({ listItem }, player) => listItem(player, id, price));
					const buy = (sellerId: unknown, id: unknown, price: unknown): string =>
						crowd.ask(2, ({ buyItem }, player) => buyItem(player, sellerId, id, price));
					const collect = (userId: number): string =>
						crowd.ask(userId, ({ collectCoins }, player) => collectCoins(player));
					for (const price of NO_AMOUNTS) {
						expect(list("sword1", price)).to.equal("invalid");
						expect(buy(1, "sword1", price)).to.equal("invalid");
					}
					for (const id of [1, {}, "x".rep(5000)]) expect(buy(1, id, 30)).to.equal("invalid");
					for (const sellerId of ["1", 0.5, 0 / 0]) expect(buy(sellerId, "sword1", 30)).to.equal("invalid");
					for (const sellerId of [0, 99, 1e300]) expect(buy(sellerId, "sword1", 30)).to.equal("refused");
					expect(crowd.cloud.store("Stalls").keys().size()).to.equal(0);
					expect(list("sword2", 30)).to.equal("cancelled");
					expect(list("sword1", 30)).to.equal("committed");
					crowd.clients[0].leave();
					expect(buy(1, "sword1", 1)).to.equal("refused");
					expect(buy(1, "sword1", 30)).to.equal("committed");
					expect(buy(1, "sword1", 30)).to.equal("refused");
					expect(collect(2)).to.equal("refused");
					crowd.gather();
					expect(collect(1)).to.equal("committed");
					expect(collect(1)).to.equal("refused");
					const players = crowd.finish<Data>().map(({ coins, items }) => `${coins}/${items.size()}`);
					expect(players.join()).to.equal("130/0, 70/2");
				});

				it("a seller takes a lot back whatever its price, and nobody else does", () => {
					const crowd = new Crowd<Market>(module, 2, owned);
					const unlist = (userId: number, id: unknown): string =>
						crowd.ask(userId, ({ unlistItem }, player) => unlistItem(player, id));
					expect(crowd.ask(1, ({ listItem }, player) => listItem(player, "sword1", 1e6))).to.equal(
						"committed",
					);
					const answers = [unlist(1, {}), unlist(2, "sword1"), unlist(1, "sword1"), unlist(1, "sword1")];
					expect(answers.join()).to.equal("invalid, refused, committed, refused");
					const players = crowd.finish<Data>().map(({ coins, items }) => `${coins}/${items.size()}`);
					expect(players.join()).to.equal("100/1, 100/1");
				});

				it("free requests of the market and the bank have a cooldown", () => {
					const paced = `ServerScriptService/Game/paced/${language}`;
					const market = new Crowd<Market>(`${paced}/market`, 1, owned);
					const bank = new Crowd<Bank>(`${paced}/guildBank`, 1, () => ({ coins: 0 }));
					for (const [{ cloud }, ask] of [
						[market, () => market.ask(1, ({ collectCoins }, player) => collectCoins(player))],
						[bank, () => bank.ask(1, ({ useBank }, player) => useBank(player, GUILD, "withdraw", 1))],
					] as const) {
						expect([ask(), ask()].join()).to.equal("refused, too fast");
						cloud.wait(5);
						expect(ask()).to.equal("refused");
					}
				});

				it("the market keeps every coin, and each item in one place, wherever a server crashes", () => {
					let moved = 0;
					for (const crashAt of CRASHES) {
						const crowd = new Crowd<Market>(module, 4, owned);
						crowd.rush(crashAt * 2, ({ listItem, buyItem, collectCoins }, player, click) => {
							const seller = (click % 4) + 1;
							if (click % 5 === 0) return collectCoins(player);
							if (click % 5 === 1) return listItem(player, swordOf(player.UserId).id, 30);
							return buyItem(player, seller, swordOf(seller).id, 30);
						});
						const players = crowd.finish<Data>();
						const stalls = storedIn<{ till: number; lots: Array<{ item: Item }> }>(crowd.cloud, "Stalls");
						expect(sumOf(players, ({ coins }) => coins) + sumOf(stalls, ({ till }) => till)).to.equal(400);
						const ids = new Array<string>();
						for (const { items } of players) for (const { id } of items) ids.push(id);
						for (const { lots } of stalls) for (const { item } of lots) ids.push(item.id);
						expect(ids.sort().join()).to.equal("sword1, sword2, sword3, sword4");
						moved += players
							.filter(({ items }, index) => items.some(({ id }) => id !== swordOf(index + 1).id))
							.size();
					}
					expect(moved > 0).to.equal(true);
				});
			});
		});
	}
};
