import { escrow } from "../../../src";
import { StoreOfProfiles, StoreProfile } from "../../../src/dropIn/storeTypes";
import { statusOf } from "../../simulation/economy/audit";
import { BANK, Bazaar, START_COINS, Wallet } from "../../simulation/economy/bazaar";
import { must, same } from "../assertions";
import { leaveOpen, openCount, play, recordOf, Shop } from "./fixture";

export = () => {
	it("rule X20: Studio does not refund a request that the live key has granted", () =>
		play(
			(shop, world) => {
				leaveOpen(shop);
				const studio = new Shop(world, { api: "ProfileStore", server: { isStudio: true } });
				world.wait(15);
				studio.server.shutdown();
				shop.next().expectDeposit(true);
			},
			{ api: "ProfileStore" },
		));

	it("rule X20: an escrow in Studio moves no coins between a live player record and a Studio key", () =>
		play(
			(shop, world) => {
				shop.server.shutdown();
				const studio = new Shop(world, { api: "ProfileStore", server: { isStudio: true } });
				studio.pay();
				studio.server.shutdown();
				const live = shop.next();
				same(live.ann.data().coins + live.counter().coins, START_COINS, "the live game's coins");
			},
			{ api: "ProfileStore" },
		));

	it("after an outage, a new escrow request finishes within 6 s despite an older request's retry backoff [long]", () => {
		const seconds = new Array<number>();
		for (const seed of $range(1, 6))
			play(
				(shop, world) => {
					leaveOpen(shop);
					const healed = world.now() + 120;
					world.faults.add({ service: "DataStore", store: "Counters", effect: "failBefore", until: healed });
					const successor = new Shop(world);
					const bob = successor.guest(2);
					world.wait(healed + 1 - world.now());
					const running = successor.startDeposit("b", bob);
					successor.statusOf(running);
					seconds.push(math.round(running.seconds!));
				},
				{},
				{ seed },
			);
		must(math.max(...seconds) <= 6, `seconds on a healthy key: ${seconds.join()}`);
	});

	it("an escrow request finishes within 6 s once a session lock on its shared key is released [long]", () => {
		const seconds = new Array<number>();
		for (const seed of $range(1, 4))
			play(
				(shop, world) => {
					const admin = new Bazaar(world);
					const bank = admin.server.run(() => admin.counters.load(BANK)).unwrap();
					for (const click of $range(1, 8)) shop.pay(`x${click}`);
					admin.server.run(() => bank.release()).unwrap();
					const running = shop.startDeposit();
					shop.statusOf(running);
					seconds.push(math.round(running.seconds!));
				},
				{},
				{ seed },
			);
		must(math.max(...seconds) <= 6, `seconds on a free key: ${seconds.join()}`);
	});

	it("rule X3: a load that migrates a record also settles and saves its open request within seconds", () =>
		play((shop, world) => {
			leaveOpen(shop);
			const successor = new Shop(world, { driver: { migrations: [{ name: "one", migrate: (data) => data }] } });
			world.wait(15);
			same(`${successor.ann.data().log.d} ${openCount(world)}`, "tg 0", "the steps, and open requests");
		}));

	it("old escrow answers are removed from the shared key if their archiving finishes during another write [long]", () =>
		play((shop, world) => {
			leaveOpen(shop);
			const successor = shop.next();
			world.wait(200);
			successor.fault("CKAnswers", { effect: "delay", seconds: 3, count: 1 });
			successor.pay("a");
			successor.fault("Counters", { effect: "delay", seconds: 3.5, count: 1, stage: "respond" });
			successor.start(() => successor.buy.run(successor.ann.profile, BANK, { tag: "b", coins: 1, item: "none" }));
			world.wait(4.9);
			successor.ann.leave();
			world.wait(30);
			must(recordOf(world, "Counters", BANK)!.Meta.Escrow!.Floor > 0, "the floor is not raised");
		}));

	it("the next session refunds an open request if the shared key holds no Baton record", () =>
		play((shop, world) => {
			world.store("Counters").set(BANK, "foreign");
			shop.fault("Counters", { effect: "hang" });
			shop.startDeposit();
			world.wait(3);
			shop.server.shutdown();
			const successor = new Shop(world);
			world.wait(200);
			same(successor.ann.data().log.d, "tr", "the steps");
		}));

	it("an escrow warns if the drop-in profile has an OnSave listener, which could undo the payment", () =>
		play(
			(shop) => {
				shop.pay("a");
				same(shop.warned("has an OnSave listener"), 0, "warnings without one");
				shop.server.run(() => (shop.ann.profile as StoreProfile<Wallet>).OnSave.Connect(() => {}));
				shop.pay("b");
				same(shop.warned("has an OnSave listener"), 1, "warnings");
			},
			{ api: "ProfileStore" },
		));

	it("an escrow returns aborted and warns if another server holds its shared key with driver.load", () =>
		play((shop, world) => {
			const admin = new Bazaar(world);
			admin.server.run(() => admin.counters.load(BANK)).unwrap();
			same(`${shop.pay()} ${shop.warned("with driver.load, so no request can be decided")}`, "aborted 1", "told");
		}));

	it("rule X20: an escrow between a Mock profile and a real key returns unsupported", () =>
		play(
			(shop) => {
				const { Mock } = shop.players as StoreOfProfiles<Wallet>;
				const gift = escrow(Mock, shop.counters, "mock", {
					take: () => true,
					decide: (bank) => ++bank.coins,
					give: () => {},
				});
				const result = shop.server.run(() => gift.run(Mock.StartSessionAsync("Player_9"), BANK, undefined));
				same(`${statusOf(result)} ${shop.counter().coins}`, "unsupported 0", "status and bank");
			},
			{ api: "ProfileStore" },
		));
};
