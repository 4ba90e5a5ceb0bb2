import { collectGarbage } from "../../../kit/cloud/garbage";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile, Stock } from "../../../src";
import { Shards } from "../../../src/escrow/shards";
import { must, same, thrownBy } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";
import { Build } from "../releases/builds";

interface Basket {
	readonly coins: number;
	readonly eggs: ReadonlyArray<number>;
}

const PRICE = 50;
const COUNT = 3;

class EggShop extends Game<Basket> {
	public readonly eggs: Stock<Basket, undefined>;

	public constructor(world: World, build?: Build) {
		super(world, { build, driver: { defaults: { coins: 1000, eggs: [] } } });
		this.eggs = this.run(() =>
			this.baton.stock(this.driver, "Egg", {
				count: COUNT,
				shards: 2,
				take: (data, _: undefined) => (data.coins -= PRICE),
				give: (data, _, serial) => data.eggs.push(serial),
				refund: (data) => (data.coins += PRICE),
			}),
		);
		this.attach();
	}

	public buy(profile: Profile<Basket>, id: string | number): string {
		return this.run(() => this.eggs.batch(id).run(profile, undefined).unwrap().status);
	}

	public left(id: string | number): number {
		return this.run(() => this.eggs.batch(id).left().unwrap());
	}
}

/**
 * Interrupts a purchase from batch 1 after `seconds`. Returns the buyer's data on a later server, and the units sold.
 */
function interrupted(how: string, seconds: number, build?: Build): Basket & { sold: number } {
	let result!: Basket & { sold: number };
	simulate({ profile: "near" }, (world) => {
		const [first, second] = [new EggShop(world), new EggShop(world, build)];
		const { player, profile } = first.join();
		world.wait(SETTLE_SECONDS);
		first.start(() => first.eggs.batch(1).run(profile, undefined));
		world.wait(seconds);
		if (how === "leave") first.server.leave(player);
		else first.server.crash();
		const back = second.joinUntilIn().profile;
		world.wait(30);
		result = { ...back.data, sold: COUNT - new EggShop(world).left(1) };
	});
	return result;
}

export = () => {
	it("servers share each batch, which has its own count and serial numbers", () =>
		simulate({}, (world) => {
			const shops = [new EggShop(world), new EggShop(world)];
			const buyers = shops.map((shop, index) => shop.join(index + 1).profile);
			for (const id of [1, "spring"]) {
				const statuses = [0, 1, 0, 1].map((index) => shops[index].buy(buyers[index], id));
				same(statuses.join(","), "committed,committed,committed,refused", `the sales of batch ${id}`);
			}
			same([...buyers[0].data.eggs, ...buyers[1].data.eggs].sort().join(","), "1,1,2,2,3,3", "the serials");
			same(buyers[0].data.coins + buyers[1].data.coins, 2000 - 6 * PRICE, "the coins");
			const [shop] = shops;
			same(
				`${shop.left(1)} ${shop.left(2)} ${shop.run(() => shop.eggs.left().unwrap())}`,
				"0 3 3",
				"the units left",
			);
		}));

	for (const how of ["leave", "crash"]) {
		it(`a server that never used the batch settles a purchase after a ${how} at any moment [long]`, () => {
			const outcomes = new Set<number>();
			for (const step of $range(0, 11)) {
				const { coins, eggs, sold } = interrupted(how, step / 5);
				same(
					`${coins + PRICE * eggs.size()} ${eggs.size()}`,
					`1000 ${sold}`,
					`the value and eggs after ${step / 5} s`,
				);
				outcomes.add(sold);
			}
			// A server that keeps running finishes the sale, even though the player has left.
			same([...outcomes].sort().join(","), how === "leave" ? "1" : "0,1", "the units sold");
		});
	}

	it("the last release finishes a batch's open request, and creates nothing [long]", () => {
		for (const step of $range(0, 11)) {
			const { coins, eggs, sold } = interrupted("leave", step / 5, "released");
			same(coins + PRICE * eggs.size(), 1000, `the value after ${step / 5} s`);
			same(eggs.size(), sold, `the eggs after ${step / 5} s`);
		}
	});

	it("an id that is not a string or a whole number throws, and so does one that is too long", () =>
		simulate({}, (world) => {
			const { eggs } = new EggShop(world);
			for (const id of [1.5, 0 / 0, math.huge, false])
				thrownBy(() => eggs.batch(id as number), '"Egg"', "whole number");
			thrownBy(() => eggs.batch("x".rep(43)), "longer than");
			must(eggs.batch("x".rep(42)) !== eggs, "the longest id has no batch");
		}));

	it("a batch's counts stay cached while it is used, and are dropped once it is not", () =>
		simulate({}, (world) => {
			const { eggs } = new EggShop(world);
			const [old, used] = [eggs.batch("old"), eggs.batch("used")];
			for (const cycle of $range(1, 3)) {
				world.wait(300);
				eggs.batch(cycle);
				same(eggs.batch("used"), used, "the used batch");
			}
			must(eggs.batch("old") !== old, "the old batch is kept");
		}));

	it("batches that are counted only once do not stay in memory [long]", () =>
		simulate({}, (world) => {
			const shop = new EggShop(world);
			const alive = new WeakSet<object>();
			const shards = Shards as unknown as { left: (own: object) => unknown };
			const { left } = shards;
			shards.left = (own) => {
				alive.add(own);
				return left(own);
			};
			const [isOk, problem] = pcall(() => {
				for (const id of $range(1, 20)) {
					shop.left(id);
					world.wait(300);
				}
			});
			shards.left = left;
			must(isOk, tostring(problem));
			collectGarbage(3);
			must(alive.size() > 0 && alive.size() <= 4, `${alive.size()} batches are in memory`);
		}));
};
