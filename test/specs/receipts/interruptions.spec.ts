import { Result } from "../../../src/result";
import { Fault } from "../../../kit/cloud/faults";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { isHeld } from "../../../src/session/state";
import { must, same } from "../assertions";
import { KEY, SETTLE_SECONDS, Started } from "../game";
import { coreOf } from "../session/inside";
import { Answer, openShop, PACK, receiptOf, Shop, START } from "./shop";

/** What the record must hold however it went: the purchase, once. */
function expectOnce(shop: Shop, what: string): void {
	same(shop.coins(), START + PACK, `what is stored ${what}`);
}

/** An answered grant must be stored at that very moment. */
function expectTrue(asked: Started<Answer>, shop: Shop, ids: ReadonlyArray<string> | undefined): void {
	const isStamped = ids?.includes("receipt:P1") === true;
	must(asked.answer !== "granted" || isStamped, `granted, and not in the record at ${shop.world.now()} s`);
}

/** Roblox asks on; the player hops to a fresh server, where Roblox asks too; then everything is looked at again. */
function goOn(world: World, shop: Shop, player: Player): void {
	if (shop.server.alive) shop.server.leave(player);
	const fresh = new Shop(world).attach();
	fresh.joinUntilIn();
	fresh.askUntilGranted();
	expectOnce(fresh, "on the next server");
	// Whatever is still on its way lands by then.
	world.wait(120);
	const last = new Shop(world).attach();
	last.joinUntilIn();
	last.askUntilGranted();
	last.server.shutdown();
	fresh.server.shutdown();
	expectOnce(last, "in the end");
}

/** The grant's write, hit; what Roblox hears first is in `first` where it must be that. */
const HITS: ReadonlyArray<readonly [string, ReadonlyArray<Omit<Fault, "service">>, Started<Answer>["answer"]?]> = [
	["fails once", [{ effect: "failBefore", count: 1 }], "granted"],
	["fails at every try", [{ effect: "failBefore", count: 5 }], "not yet"],
	["lands, its answer is lost", [{ effect: "loseAnswer", durableOnly: true, count: 1 }], "granted"],
	["lands, every answer is lost", [{ effect: "loseAnswer", count: 5 }]],
	["is throttled", [{ effect: "throttle", count: 2 }], "granted"],
	["never answers", [{ effect: "hang", count: 1 }], "granted"],
	["lands and never answers", [{ effect: "hang", lands: true, durableOnly: true, count: 1 }], "granted"],
	["is run again by the engine", [{ effect: "loseCommit", durableOnly: true, count: 1 }], "granted"],
	["conflicts", [{ effect: "conflict", times: 3, durableOnly: true, count: 1 }], "granted"],
	["lands twice", [{ effect: "duplicate", durableOnly: true, count: 1, seconds: 3 }], "granted"],
	["lands twice, the second time after the hop", [{ effect: "duplicate", durableOnly: true, count: 1, seconds: 40 }]],
	...[0.5, 3, 12, 40, 100].map(
		(seconds) =>
			[`lands ${seconds} s late`, [{ effect: "landLate", durableOnly: true, count: 1, seconds }]] as const,
	),
	...[3, 40].map(
		(seconds) =>
			[
				`lands ${seconds} s late, and so does every further try`,
				[{ effect: "landLate", durableOnly: true, count: 5, seconds }],
			] as const,
	),
];

// `receipts`, every interruption: PurchaseGranted only for what is stored, and in the end granted once.
export = () => {
	describe("a purchase is granted exactly once", () => {
		for (const [how, faults, first] of HITS) {
			for (const hops of [false, true]) {
				it(`if its write ${how}${hops ? ", and the player changes servers immediately" : ""}`, () => {
					openShop((shop, world, { player }) => {
						for (const fault of faults) shop.fault({ op: "UpdateAsync", ...fault });
						const asked = shop.ask();
						if (!hops) {
							world.waitUntil(() => asked.answer !== undefined, 400);
							expectTrue(asked, shop, shop.record(KEY)?.Meta.TransactionIds);
							if (first !== undefined) expect(asked.answer).to.equal(first);
							shop.askUntilGranted();
							expectOnce(shop, "on the first server");
						} else world.wait(0.1);
						goOn(world, shop, player);
						expect(asked.answer).never.to.equal(undefined);
					});
				});
			}
		}
	});

	describe("a purchase is granted exactly once if the server crashes", () => {
		for (const effect of ["crashBefore", "crashAfter"] as const) {
			it(`right ${effect === "crashBefore" ? "before" : "after"} its write is applied`, () => {
				openShop((shop, world, { player }) => {
					shop.fault({ durableOnly: true, effect });
					const asked = shop.ask();
					world.waitUntil(() => !shop.server.alive);
					expect(asked.answer).to.equal(undefined);
					expect(shop.coins()).to.equal(effect === "crashAfter" ? START + PACK : START);
					goOn(world, shop, player);
				});
			});
		}

		for (let step = 1; step <= 12; step++) {
			it(`at step ${step} of processing the receipt`, () => {
				openShop((shop, world, { player }) => {
					shop.server.crashAtStep(step);
					shop.ask();
					world.wait(2);
					if (shop.server.alive) shop.server.crash();
					goOn(world, shop, player);
				});
			});
		}
	});

	describe("a purchase is granted exactly once if the server shuts down during its write", () => {
		for (const order of [
			"removingFirst",
			"closeFirst",
			"closeOnly",
			"interleaved",
		] as ReadonlyArray<ShutdownOrder>) {
			for (const effect of ["loseAnswer", "failBefore", "landLate", "delay"] as const) {
				it(`with the shutdown order ${order} and the fault ${effect}`, () => {
					openShop((shop, world, { player }) => {
						shop.fault({ op: "UpdateAsync", effect, count: 2, seconds: 12 });
						const asked = shop.ask();
						world.wait(0.05);
						shop.server.shutdown({ order });
						expectTrue(asked, shop, shop.record(KEY)?.Meta.TransactionIds);
						goOn(world, shop, player);
					});
				});
			}
		}
	});

	describe("a purchase is granted exactly once if two servers get its receipt", () => {
		for (const apart of [0, 0.2, 0.5, 1, 3]) {
			it(`${apart} s apart, while the player moves from one to the other`, () => {
				openShop((shop, world, { player }) => {
					const other = new Shop(world).attach();
					world.wait(SETTLE_SECONDS);
					const first = shop.ask();
					world.wait(apart);
					const joined = other.server.join(7);
					const second = other.ask();
					world.wait(0.1);
					shop.server.leave(player);
					world.waitUntil(() => first.answer !== undefined && second.answer !== undefined, 400);
					expect(other.wait(joined).success).to.equal(true);
					expect(second.answer).to.equal("granted");
					expectOnce(other, "after both");
					goOn(world, other, joined);
				});
			});
		}

		it("repeatedly, while the player moves between them ten times", () => {
			openShop((shop, world, { player }) => {
				const other = new Shop(world).attach();
				world.wait(SETTLE_SECONDS);
				let here = player;
				const asked = new Array<Started<Answer>>();
				for (let time = 0; time < 10; time++) {
					const [from, to] = time % 2 === 0 ? [shop, other] : [other, shop];
					asked.push(from.ask(), to.ask());
					const arriving = to.server.join(7);
					asked.push(to.ask());
					world.wait(0.3);
					from.server.leave(here);
					expect(to.wait(arriving).success).to.equal(true);
					here = arriving;
				}
				world.waitUntil(() => asked.every(({ answer }) => answer !== undefined), 400);
				shop.askUntilGranted();
				expectOnce(shop, "after ten hops");
			});
		});

		it("and the second takes the lock while the first is frozen during its write; both return PurchaseGranted", () => {
			for (const effect of ["failBefore", "loseAnswer", "landLate"] as const) {
				openShop((shop, world, { player, profile: opened }) => {
					const profile = opened;
					// What the first server has unsaved goes with its write or comes with the lock, but is never said to be stored.
					shop.set(profile, START + 1);
					shop.fault({
						op: "UpdateAsync",
						effect,
						durableOnly: effect !== "failBefore",
						count: 1,
						seconds: 60,
					});
					let saved: Result<undefined> | undefined;
					const asked = shop.ask();
					// Asked at the very moment of the answer, before anything else of the server comes upon the lost lock.
					shop.server.spawn(() => {
						coreOf(profile).changes.until(() => !isHeld(coreOf(profile).state));
						saved = profile.save();
					});
					world.wait(0.2);
					shop.server.pause();
					const other = new Shop(world).attach();
					const { player: back } = other.joinUntilIn();
					other.askUntilGranted();
					expect(other.coins()).to.equal(START + 1 + PACK);
					shop.server.resume();
					world.waitUntil(() => asked.answer !== undefined, 400);
					// The purchase is granted, by either server, but the first session has ended and its save fails.
					expect(asked.answer).to.equal("granted");
					expect(saved!.success).to.equal(false);
					expect(profile.active).to.equal(false);
					world.wait(70);
					other.askUntilGranted(receiptOf());
					expect(other.coins()).to.equal(START + 1 + PACK);
					shop.server.leave(player);
					other.server.leave(back);
				});
			}
		});
	});
};
