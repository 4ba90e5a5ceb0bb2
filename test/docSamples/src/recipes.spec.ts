import type { DataDriver, Profile } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";
import { NO_AMOUNTS } from "./crowd";
import { LANGUAGES, libraryOf, sampleOf } from "./languages";

interface Data {
	coins: number;
	outbox: Map<string, number>;
	credit: number;
	level: number;
}

interface Recipe {
	readonly playerData: DataDriver<Data>;
	readonly guilds: DataDriver<{ bank: number }>;
	readonly chooseFriend: (player: Player, friendId: unknown) => boolean;
	readonly rebirth: (account: defined) => boolean;
	readonly openSlot: (player: Player, slot: unknown) => string;
	readonly slots: Map<Player, Profile<Data>>;
}

export = () => {
	for (const language of LANGUAGES) {
		describe(language, () => {
			/** A cloud whose servers run one recipe, and user 1 on the first of them. */
			const start = (name: string) => {
				const cloud = new Cloud();
				cloud.expectWarning("which has stopped");
				const recipeOn = (server: GameServer) => sampleOf<Recipe>(server, language, name);
				const [first, second] = [1, 2].map(() => cloud.startServer({ scripts: false }));
				for (const server of [first, second]) recipeOn(server);
				cloud.wait(20);
				const ann = first.join(1);
				cloud.wait(10);
				const dataOf = ({ server, player }: Client) => recipeOn(server).playerData.profileOf(player)!.data;
				return { cloud, first, second, ann, recipeOn, dataOf };
			};

			it("a Robux gift arrives once, wherever a server crashes", () => {
				const crashes = new Set<string>();
				const purchaseId = "f".rep(32);
				for (const when of ["before", "after"] as const) {
					for (const crashAt of $range(1, 5)) {
						const { cloud, first, second, ann, recipeOn, dataOf } = start("robuxGift");
						const bob = second.join(2);
						expect(first.run(() => recipeOn(first).chooseFriend(ann.player, 2))).to.equal(true);
						let decision = "unanswered";
						first.crashAtWrite(crashAt, when);
						first.server.spawn(() => (decision = ann.buy(7654321, purchaseId)));
						cloud.wait(10);
						if (first.isRunning()) first.crash();
						cloud.wait(5);
						crashes.add(`${decision} ${dataOf(bob).coins}`);
						ann.join(second);
						if (decision !== "PurchaseGranted")
							expect(ann.buy(7654321, purchaseId)).to.equal("PurchaseGranted");
						cloud.wait(60);
						expect(`${dataOf(ann).outbox.size()} ${dataOf(ann).coins} ${dataOf(bob).coins}`).to.equal(
							"0 0 100",
						);
					}
				}
				expect([...crashes].sort().join()).to.equal("PurchaseGranted 0, PurchaseGranted 100, unanswered 0");
			});

			it("each Robux gift reaches an absent friend once, or the buyer if they chose nobody", () => {
				const { cloud, first, second, ann, recipeOn, dataOf } = start("robuxGift");
				const choose = (id: unknown) => first.run(() => recipeOn(first).chooseFriend(ann.player, id));
				for (const id of [...NO_AMOUNTS, 1e300]) expect(choose(id)).to.equal(false);
				expect(ann.buy(7654321, "P0")).to.equal("PurchaseGranted");
				expect(choose(2)).to.equal(true);
				for (const id of ["P1", "P2", "P1", "P3"]) first.server.spawn(() => ann.buy(7654321, id));
				cloud.wait(60);
				// She leaves during the last send, so her next join repeats it.
				expect(ann.buy(7654321, "P4")).to.equal("PurchaseGranted");
				ann.hop(second);
				cloud.wait(30);
				const bob = second.join(2);
				cloud.wait(10);
				expect(`${dataOf(ann).outbox.size()} ${dataOf(ann).coins} ${dataOf(bob).coins}`).to.equal("0 100 400");
			});

			it("a rebirth counts once, and keeps a field of a newer version", () => {
				const cloud = new Cloud();
				const server = cloud.startServer({ scripts: false });
				const { rebirth } = sampleOf<Recipe>(server, language, "rebirth");
				const Baton = libraryOf(server, language);
				const defaults = { coins: 0, upgrades: new Array<string>(), rebirths: 0 };
				cloud.store("PlayerData").set("Player_1", { coins: 2500, upgrades: ["speed"], gems: 500 });
				server.run(() => {
					const importLegacy = (old: unknown) => old as typeof defaults;
					const account = new Baton.DataDriver({ name: "PlayerData", defaults, importLegacy })
						.load(1)
						.unwrap();
					expect(`${rebirth(account)} ${rebirth(account)}`).to.equal("true false");
					const { coins, upgrades, rebirths } = account.data;
					expect(`${coins} ${upgrades.size()} ${rebirths}`).to.equal("0 0 1");
					expect((account.data as { gems?: number }).gems).to.equal(500);
				});
			});

			it("a guild gets its product once, wherever a server crashes", () => {
				const crashes = new Set<string>();
				for (const when of ["before", "after"] as const) {
					for (const crashAt of $range(1, 8)) {
						const { cloud, first, second, ann, recipeOn, dataOf } = start("guildProduct");
						const bank = () =>
							second.run(() => recipeOn(second).guilds.peek("Guild_7").unwrap()?.bank ?? 0);
						let decision = "unanswered";
						first.crashAtWrite(crashAt, when);
						first.server.spawn(() => (decision = ann.buy(2345678, "P1")));
						cloud.wait(10);
						if (first.isRunning()) first.crash();
						crashes.add(`${decision} ${bank()}`);
						ann.join(second);
						if (decision !== "PurchaseGranted") expect(ann.buy(2345678, "P1")).to.equal("PurchaseGranted");
						cloud.wait(120);
						expect(`${dataOf(ann).credit} ${bank()}`).to.equal("0 500");
					}
				}
				expect([...crashes].sort().join()).to.equal("PurchaseGranted 0, PurchaseGranted 500, unanswered 0");
			});

			it("a guild gets each of several products that are bought at once", () => {
				const { cloud, first, ann, recipeOn } = start("guildProduct");
				for (const id of ["P1", "P2", "P1", "P3"]) first.server.spawn(() => ann.buy(2345678, id));
				cloud.wait(60);
				expect(first.run(() => recipeOn(first).guilds.peek("Guild_7").unwrap()?.bank)).to.equal(1500);
			});

			it("a product's helper and onGranted each pay once", () => {
				for (const [name, coins] of [
					["helpers", 500],
					["onGranted", 105],
				] as const) {
					const { cloud, ann, dataOf } = start(name);
					for (const _ of $range(1, 2)) expect(ann.buy(1234567, "P1")).to.equal("PurchaseGranted");
					cloud.wait(1);
					expect(dataOf(ann).coins).to.equal(coins);
				}
			});

			it("a player whose save slot cannot be loaded is kicked", () => {
				const { cloud, first } = start("saveSlots");
				cloud.expectWarning("load_failed");
				cloud.store("PlayerData").set("Player_2_slot1", "no record");
				const bob = first.join(2);
				cloud.wait(10);
				expect(bob.kickMessage()).to.equal("Your save slot could not be loaded. Please rejoin.");
			});

			it("offline earnings pay for the time away, and not for a visit that ended in a crash", () => {
				const { cloud, first, second, ann, dataOf } = start("offlineEarnings");
				cloud.wait(15);
				ann.leave();
				cloud.wait(200);
				ann.join(first);
				cloud.wait(310);
				const paid = dataOf(ann).coins;
				expect(paid).to.be.near(201, 1.5);
				first.crash();
				ann.join(second);
				cloud.wait(20);
				expect(dataOf(ann).coins - paid).to.be.near(23, 23);
			});

			it("save slots keep their own data through a switch, a hop and a crash", () => {
				const { cloud, first, second, ann, recipeOn } = start("saveSlots");
				const open = (slot: unknown) => ann.server.run(() => recipeOn(ann.server).openSlot(ann.player, slot));
				const slot = () => recipeOn(ann.server).slots.get(ann.player)!;
				const climb = (levels: number) => ann.server.run(() => slot().increment("level", levels).unwrap());
				climb(4);
				expect([open("2"), open(4), open(2)].join()).to.equal("invalid, invalid, open");
				climb(1);
				ann.hop(second);
				cloud.wait(20);
				expect(climb(1).level).to.equal(3);
				cloud.wait(5);
				second.crash();
				ann.join(first);
				cloud.wait(30);
				expect(slot().data.level).to.equal(3);
				expect(open(1)).to.equal("open");
				expect(slot().data.level).to.equal(5);
				// A leave in the middle of a switch.
				const { player } = ann;
				first.server.spawn(() => recipeOn(first).openSlot(player, 3));
				ann.leave();
				cloud.wait(10);
				const store = cloud.store("PlayerData");
				expect(
					store
						.keys()
						.filter((key) => store.get<{ Lock?: object }>(key)!.Lock !== undefined)
						.join(),
				).to.equal("");
			});
		});
	}
};
