import { soldSerials } from "../../simulation/economy/audit";
import { APIS, Bazaar, START_COINS, SWORD_PRICE } from "../../simulation/economy/bazaar";
import { expectText, failureOf, same } from "../assertions";
import { answerCount, play, Shop } from "./fixture";

const left = (shop: Bazaar) => shop.server.run(() => shop.sword.left());

/** Buys for another user on a server of its own. Returns the statuses. */
function buyElsewhere({ world, options }: Shop, user: number, times: number): Array<string> {
	const other = new Bazaar(world, options);
	const { profile } = other.guest(user);
	return new Array<number>(times, 0).map(
		(_, at) =>
			other.server.run(() => other.sword.run(profile, { tag: `s${user}.${at}`, coins: 0 })).unwrap().status,
	);
}

export = () => {
	for (const api of APIS) {
		it(`on ${api}, a one-shard stock sells serials in order, and once sold out returns refused without a payment or request`, () =>
			play(
				(shop, world) => {
					const statuses = [1, 2, 3].map((at) => shop.buySword(`s${at}`));
					same(
						`${statuses.join(",")} ${shop.ann.data().serials.join(",")}`,
						"committed,committed,refused 1,2",
						"sales",
					);
					const since = world.now();
					same(shop.startSword("s4").status, "refused", "the status at once");
					same(`${shop.ann.data().log.s4} ${left(shop).unwrap()}`, "nil 0", "its steps, and what is left");
					same(world.trace.count({ store: "CKStock", since }), 0, "calls");
					same(shop.ann.data().coins, START_COINS - 2 * SWORD_PRICE, "coins");
				},
				{ api, count: 2 },
			));
	}

	it("rules X16 and X17: a stock returns refused only after the serials of all its shards are sold", () => {
		for (const [count, shards] of [
			[7, 3],
			[2, 5],
		])
			play(
				(shop, world) => {
					same(left(shop).unwrap(), count, "units at first");
					buyElsewhere(shop, 2, 1);
					same(left(shop).unwrap(), count - 1, "units after a sale elsewhere");
					for (const at of $range(2, count)) same(shop.buySword(`s${at}`), "committed", `sale ${at}`);
					same(`${shop.buySword()} ${buyElsewhere(shop, 3, 1).join(",")}`, "refused refused", "the next");
					same(soldSerials(world, shards).join(","), "1,2,3,4,5,6,7".sub(1, 2 * count - 1), "the serials");
				},
				{ count, shards },
			);
	});

	it("a sold-out stock sells the next serials once its count is raised", () =>
		play(
			(shop, world) => {
				same(buyElsewhere(shop, 2, 5).join(","), "committed,committed,committed,committed,refused", "sales");
				shop.ann.leave();
				const later = new Shop(world, { count: 7, shards: 3 });
				const statuses = [1, 2, 3, 4].map((at) => later.buySword(`s${at}`));
				same(statuses.join(","), "committed,committed,committed,refused", "later sales");
				same([...later.ann.data().serials].sort().join(","), "5,6,7", "their serials");
			},
			{ count: 4, shards: 3 },
		));

	it("rule X16: a server with another number of shards sells nothing", () =>
		play(
			(shop, world) => {
				shop.buySword();
				shop.ann.leave();
				const other = new Shop(world, { shards: 4 });
				same(`${other.buySword("s2")} ${other.ann.data().log.s2}`, "aborted tr", "its first request");
				same(`${other.buySword("s3")} ${other.ann.data().log.s3}`, "invalid_data nil", "its second");
				expectText(failureOf(left(other)).message, "started with 2 shards", "Set shards to 2");
				same(other.warned("[stock_shards_changed]") > 0, true, "whether it has warned");
				same(soldSerials(world, 4).size(), 1, "units sold");
			},
			{ shards: 2 },
		));

	it("rule X17: a sale whose response is lost is retried on the same shard, and sells only one unit", () =>
		play(
			(shop, world) => {
				shop.buySword();
				shop.fault("CKStock", { effect: "loseAnswer", count: 1 });
				shop.fault("CKStock", { effect: "failBefore", count: 3 });
				same(shop.buySword("s2"), "committed", "the status");
				same(
					`${shop.ann.data().serials.size()} ${soldSerials(world, 4).size()}`,
					"2 2",
					"serials had and sold",
				);
			},
			{ count: 40, shards: 4 },
		));

	it("rule X18: after a crash, the next session finds a sale's serial on any shard without writing to the stock [long]", () => {
		for (const seed of $range(1, 6))
			play(
				(shop, world) => {
					buyElsewhere(shop, 2, 1);
					shop.crashAfter("CKStock", () => shop.startSword());
					const since = world.now();
					const { ann } = shop.next();
					same(soldSerials(world, 4).includes(ann.data().serials[0]), true, "whether its serial is sold");
					same(world.trace.durableWrites({ store: "CKStock", since }), 0, "writes");
				},
				{ count: 40, shards: 4 },
				{ seed },
			);
	});

	it("rule X18: the next session cancels an open request on every shard, even if the stock's count has since been lowered", () =>
		play(
			(shop, world) => {
				buyElsewhere(shop, 2, 1);
				shop.fault("CKStock", { effect: "delay", seconds: 9, nth: 2, count: 1 });
				const running = shop.startSword();
				world.wait(1);
				// The next version of the game has closed the sale.
				const successor = shop.next({ count: 1, shards: 3 });
				same(`${shop.statusOf(running)} ${successor.ann.data().log.s}`, "aborted tr", "status and steps");
				const answers = [1, 2, 3].map((shard) => answerCount(world, "CKStock", `Sword/${shard}`));
				same(`${answers.join(",")} ${soldSerials(world, 3).size()}`, "1,1,1 1", "answers, and units sold");
			},
			{ count: 3, shards: 3 },
		));

	it("left() makes fewer than two reads a second although it is called ten times a second", () =>
		play(
			(shop, world) => {
				for (const _ of $range(1, 1200)) {
					shop.server.spawn(() => same(shop.sword.left().unwrap(), 100, "units"));
					world.wait(0.1);
				}
				const reads = world.trace.count({ store: "CKStock" });
				same(reads > 120 && reads < 230, true, `whether ${reads} reads are few`);
			},
			{ count: 100, shards: 10 },
		));

	it("left fails if a shard cannot be read", () =>
		play((shop, world) => {
			world.faults.add({ service: "DataStore", store: "CKStock", effect: "failBefore", count: 1 });
			same(`${failureOf(left(shop)).type} ${left(shop).unwrap()}`, "roblox 10", "two answers");
		}));

	it("each driver scope has its own stock, and so does Studio", () =>
		play(
			(shop, world) => {
				shop.buySword();
				new Shop(world, { driver: { scope: "Test" } }).buySword();
				const studio = new Shop(world, { server: { isStudio: true } });
				same(`${studio.buySword()} ${studio.ann.data().serials.join(",")}`, "committed 1", "in Studio");
				same(world.store("CKStock", "Test").keys().join(","), "Sword/1", "the scope's shards");
			},
			{ count: 1 },
		));
};
