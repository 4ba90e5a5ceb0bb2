import { DataDriver } from "../../../src/driver/dataDriver";
import { receipts } from "../../../src/receipts/receipts";
import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { failureOf } from "../assertions";
import { Bag, houseOf, mapOf, scribble, Village } from "./bags";

function inVillage(body: (village: Village, world: World) => void): void {
	simulate({}, (world) => body(new Village(world).attach(), world));
}

// Nothing can freeze a buffer, so no profile may share one with the game or with another profile.
export = () => {
	it("a buffer is stored, and the next server has it", () => {
		inVillage((village, world) => {
			const { player, profile } = village.join();
			village.build(profile, "home");
			village.server.leave(player);
			village.waitUntilFree();
			expect(mapOf(new Village(world).attach().join().profile.data)).to.equal("home");
		});
	});

	it("loading data with a buffer does not mark the profile as changed", () => {
		inVillage((village) => {
			const { player, profile } = village.join();
			village.build(profile, "home");
			village.server.leave(player);
			village.waitUntilFree();
			const { profile: again } = village.join();
			village.save(again).unwrap();
			expect(village.record()!.Lock!.Seq).to.equal(0);
		});
	});

	it("after a load, neither the driver's check nor a migration that changes nothing shares a buffer with the profile", () => {
		inVillage((village, world) => {
			const { player, profile } = village.join();
			village.build(profile, "home");
			village.server.leave(player);
			village.waitUntilFree();
			let checked: Bag | undefined;
			const check = (data: unknown): boolean => {
				checked = data as Bag;
				return true;
			};
			const copying = { name: "copy", migrate: (data: unknown) => ({ ...(data as Bag) }) };
			for (const migrations of [[], [copying]]) {
				const other = new Village(world, { driver: { check, migrations } }).attach();
				const { player: guest, profile: again } = other.join();
				expect(table.isfrozen(again.data)).to.equal(true);
				scribble(checked!);
				scribble(again.data);
				other.run(() => again.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
				expect(mapOf(again.data)).to.equal("home");
				other.server.leave(guest);
				other.waitUntilFree();
				expect(other.storedMap()).to.equal("home");
			}
		});
	});

	it("writing to a buffer after passing it to an update does not change the profile", () => {
		inVillage((village) => {
			const { profile } = village.join();
			const handed = village.build(profile, "home");
			scribble(handed);
			expect(mapOf(profile.data)).to.equal("home");
			village.save(profile).unwrap();
			expect(village.storedMap()).to.equal("home");
		});
	});

	it("a direct write to a buffer in profile.data is never saved", () => {
		inVillage((village) => {
			const { profile } = village.join();
			village.build(profile, "home");
			scribble(profile.data);
			village.run(() => profile.update((data) => ({ ...data, coins: 5 }))).unwrap();
			expect(mapOf(profile.data)).to.equal("home");
			scribble(profile.data);
			village.save(profile).unwrap();
			expect(village.storedMap()).to.equal("home");
		});
	});

	it("an update's function may write to the buffers that it receives, and return the same table", () => {
		inVillage((village) => {
			const { profile } = village.join();
			village.build(profile, "home");
			village.save(profile).unwrap();
			village
				.run(() =>
					profile.update((data) => {
						scribble(data, "d");
						return data;
					}),
				)
				.unwrap();
			expect(mapOf(profile.data)).to.equal("dome");
			village.save(profile).unwrap();
			expect(village.storedMap()).to.equal("dome");
		});
	});

	it("an update that fails leaves the buffers as they were", () => {
		inVillage((village) => {
			const { profile } = village.join();
			village.build(profile, "home");
			const refused = village.run(() =>
				profile.update((data) => {
					scribble(data);
					return { ...data, coins: 0 / 0 };
				}),
			);
			expect(failureOf(refused).path).to.equal("data.coins");
			expect(mapOf(profile.data)).to.equal("home");
		});
	});

	it("an update with equal buffers is no change, and causes no save", () => {
		inVillage((village) => {
			const { profile } = village.join();
			village.build(profile, "home");
			village.save(profile).unwrap();
			let changes = 0;
			profile.onChanged.connect(() => (changes += 1));
			const writes = village.writes();
			const before = profile.data;
			village.run(() => profile.update((data) => data)).unwrap();
			village.run(() => profile.update((data) => ({ ...data }))).unwrap();
			village.save(profile).unwrap();
			expect(village.writes()).to.equal(writes);
			expect(profile.data).to.equal(before);
			expect(changes).to.equal(0);
		});
	});

	it("new players do not share the defaults' buffer, neither with each other nor with the game", () => {
		simulate({}, (world) => {
			const defaults: Bag = { coins: 0, house: houseOf("....") };
			const village = new Village(world, { driver: { defaults } }).attach();
			scribble(defaults);
			const first = village.join(1).profile;
			scribble(first.data, "Y");
			const second = village.join(2).profile;
			expect(mapOf(second.data)).to.equal("....");
			village.save(first);
			expect(village.storedMap("Player_1")).to.equal("....");
		});
	});

	it("two profiles that are given the same buffer each get their own copy", () => {
		inVillage((village) => {
			const [first, second] = [village.join(1).profile, village.join(2).profile];
			const house = houseOf("home");
			for (const profile of [first, second])
				village.run(() => profile.update((data) => ({ ...data, house }))).unwrap();
			scribble(first.data);
			expect(mapOf(second.data)).to.equal("home");
			expect(first.data.house).never.to.equal(second.data.house);
		});
	});

	it("a trade gives each player a separate buffer, and a cancelled trade changes no buffer", () => {
		inVillage((village) => {
			const [first, second] = [village.join(1).profile, village.join(2).profile];
			village.build(first, "home");
			village
				.run(() =>
					trade(first, second, (mine, yours) => {
						scribble(mine);
						scribble(yours);
						return false;
					}),
				)
				.unwrap();
			village.run(() => trade(first, second, (mine, yours) => [mine, { ...yours, house: mine.house }])).unwrap();
			scribble(first.data);
			for (const key of ["Player_1", "Player_2"]) expect(village.storedMap(key)).to.equal("home");
			expect(mapOf(second.data)).to.equal("home");
			village.run(() => second.update((data) => ({ ...data, coins: data.coins + 1 }))).unwrap();
			village.save(second).unwrap();
			expect(village.storedMap("Player_2")).to.equal("home");
		});
	});

	it("a transaction gives each participant a separate buffer, including another driver's profile and a lockless key", () => {
		inVillage((village) => {
			const { profile } = village.join();
			village.build(profile, "home");
			const defaults: Bag = { coins: 0, house: houseOf("....") };
			const { platform } = village.server;
			const other = village.run(() => new DataDriver<Bag>({ name: "Museum", defaults, platform }));
			const museum = village.run(() => other.load("M")).unwrap();
			const guild = village.run(() => village.driver.lockless("Guild_1")).unwrap();
			const move = () =>
				transaction([profile, museum, guild], (ctx) => {
					const { house } = ctx.get(profile);
					ctx.set(museum, { ...ctx.get(museum), house });
					ctx.set(guild, { ...ctx.get(guild), house });
					// Neither what was set nor what is read later is this buffer.
					buffer.writestring(house.map, 0, "X");
					scribble(ctx.get(museum));
				});
			expect(village.run(move).unwrap()).to.equal("committed");
			expect(mapOf(museum.data)).to.equal("home");
			expect(mapOf(guild.data!)).to.equal("home");
			expect(mapOf(profile.data)).to.equal("home");
			expect(village.run(() => other.close()).success).to.equal(true);
			expect(mapOf(village.run(() => other.peek("M")).unwrap()!)).to.equal("home");
			expect(village.run(() => guild.save()).success).to.equal(true);
			expect(village.storedMap("Guild_1")).to.equal("home");
		});
	});

	it("each rerun of a queued message starts from the stored buffers", () => {
		simulate({}, (world) => {
			const [one, two] = [new Village(world), new Village(world)];
			const count = (village: Village) => {
				const guild = village.run(() => village.driver.lockless("Guild_1")).unwrap();
				village.run(() => guild.fetch()).unwrap();
				const raise = village.driver.message<undefined>("raise", (data) => {
					const { map } = data.house;
					buffer.writeu8(map, 0, buffer.readu8(map, 0) + 1);
					return data;
				});
				for (let times = 0; times < 3; times++) village.run(() => guild.queue(raise, undefined));
				return guild;
			};
			const [first, second] = [count(one), count(two)];
			one.run(() => first.save()).unwrap();
			two.run(() => second.save()).unwrap();
			// "." and six more.
			expect(two.storedMap("Guild_1")).to.equal("4...");
			expect(mapOf(two.run(() => second.fetch()).unwrap())).to.equal("4...");
			expect(mapOf(one.run(() => first.fetch()).unwrap())).to.equal("4...");
		});
	});

	it("a purchase may write to the buffers that its function gets", () => {
		inVillage((village) => {
			const { player, profile } = village.join();
			const process = receipts(village.driver, {
				1: (data) => {
					scribble(data, "roof");
					return data;
				},
			});
			const receipt = { PlayerId: player.UserId, PurchaseId: "p1", ProductId: 1 } as ReceiptInfo;
			village.run(() => process(receipt));
			expect(mapOf(profile.data)).to.equal("roof");
			expect(village.storedMap()).to.equal("roof");
		});
	});
};
