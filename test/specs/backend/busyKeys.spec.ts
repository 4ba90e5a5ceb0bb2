import { World } from "../../../kit/cloud/world";
import { Profile, transaction } from "../../../src";
import { BANK, Bazaar, Counter, Wallet } from "../../simulation/economy/bazaar";
import { holds, must, same } from "../assertions";
import { play, recordOf, Shop } from "../escrow/fixture";

function within(world: World, seconds: number, what: string, act: () => boolean): void {
	const since = world.now();
	const isDone = act();
	must(
		isDone && world.now() - since < seconds,
		`${what} ${isDone ? "ends" : "fails"} after ${world.now() - since} s`,
	);
}

function repeatOn({ server }: Bazaar, pause: number, act: () => unknown): void {
	server.spawn(() => {
		for (;;) {
			act();
			server.task.wait(pause);
		}
	});
}

function fillBank(world: World, bytes: number): void {
	const Data = { coins: 0, lots: {}, served: {}, ballast: "x".rep(bytes) };
	world.store("Counters").set(BANK, { Data, Meta: { Turn: 1, Migrations: [] } });
}

/** Call it on the server. Yields. */
function flushCoin({ counters }: Bazaar, how: "save" | "close" = "save"): boolean {
	const bank = counters.lockless(BANK).unwrap();
	bank.increment("coins", 1);
	return (how === "save" ? bank.save() : bank.close()).success;
}

/** Call it on the server. Yields. */
function payByLock({ counters, ann }: Shop): boolean {
	const [payer, bank] = [ann.profile as Profile<Wallet>, counters.lockless(BANK).unwrap()];
	return transaction([payer, bank], (ctx) => {
		ctx.edit(payer, (data) => (data.coins -= 1));
		ctx.edit(bank, (data) => (data.coins += 1));
	}).success;
}

function tipOf({ counters }: Shop) {
	return counters.message("tip", (data, coins: number) => ({ ...data, coins: data.coins + coins }));
}

/** Sends to `count` keys in one frame. Returns a function that counts the successful sends. */
function flood(shop: Shop, count: number, tip = tipOf(shop)): () => number {
	const store = shop.players as unknown as { MessageAsync(key: string, message: object): boolean };
	let stored = 0;
	for (const index of $range(1, count)) {
		shop.server.spawn(() => {
			const key = `Stall_${index}`;
			if (shop.api === "driver" ? tip.send(key, 1).success : store.MessageAsync(key, { coins: 1 })) stored += 1;
		});
	}
	return () => stored;
}

function expectService(shop: Shop): void {
	const { world, server, counters } = shop;
	within(world, 5, "a sale", () => shop.buySword() === "committed");
	within(world, 3, "a save", () => server.run(() => flushCoin(shop)));
	within(world, 3, "a join", () => server.run(() => shop.enter(9)) !== undefined);
	within(world, 12, "a peek", () => server.run(() => counters.peek(BANK).success));
}

export = () => {
	for (const [bytes, how, seconds] of [
		[300_000, "save", 8],
		[300_000, "close", 75],
		[700_000, "save", 75],
	] as const) {
		it(`rule E13: a transaction succeeds while four servers repeatedly ${how} its ${bytes}-byte lockless key [long]`, () =>
			play((shop, world) => {
				fillBank(world, bytes);
				for (let servers = 0; servers < 4; servers++) {
					const other = new Bazaar(world);
					repeatOn(other, 10, () => flushCoin(other, how));
					world.wait(2.5);
				}
				world.wait(60);
				within(world, seconds, "the transaction", () => shop.server.run(() => payByLock(shop)));
			}));
	}

	for (const what of ["transactions", "escrows"]) {
		it(`rule E13: a flush succeeds within 75 s while another server runs nonstop ${what} on the key [long]`, () =>
			play((shop, world) => {
				fillBank(world, 300_000);
				const deposit = () => shop.deposit.run(shop.ann.profile, BANK, { tag: "d", coins: 1 });
				repeatOn(shop, 1, what === "escrows" ? deposit : () => payByLock(shop));
				world.wait(90);
				const other = new Bazaar(world);
				within(world, 75, "the flush", () => other.server.run(() => flushCoin(other)));
			}));
	}

	it("rule E13: shutdown stores lockless edits that were waiting for the key's write quota", () =>
		play((shop, world) => {
			fillBank(world, 700_000);
			for (let saves = 0; saves < 3; saves++) {
				shop.server.spawn(() => flushCoin(shop));
				world.wait(3);
			}
			shop.server.shutdown();
			same((recordOf(world, "Counters", BANK)!.Data as Counter).coins, 3, "the coins");
		}));

	it("rule X21: left() returns and refreshes the count of a stock whose shards exceed the read budget", () =>
		play(
			(shop, world) => {
				const counts = new Array<number | string>();
				repeatOn(shop, 10, () =>
					shop.server.spawn(() => {
						const left = shop.sword.left();
						counts.push(left.success ? left.value : left.error.type);
					}),
				);
				world.wait(90);
				same(counts[0], 1000, "the first count");
				world.store("CKStock").set("Sword/200", { Data: { Sold: 5 }, Meta: { Turn: 0, Migrations: [] } });
				world.waitUntil(() => counts.includes(995), 600);
			},
			{ count: 1000, shards: 200 },
		));

	it("rule X21: left() on a stock of 200 shards does not block sales, saves, joins or peeks", () =>
		play(
			(shop, world) => {
				shop.server.spawn(() => shop.sword.left());
				world.wait(5);
				expectService(shop);
			},
			{ count: 1000, shards: 200 },
		));

	for (const api of ["driver", "ProfileStore"] as const) {
		it(`rule X21: 250 ${api} messages sent at once all arrive, and do not block sales, saves or joins`, () =>
			play(
				(shop, world) => {
					const stored = flood(shop, 250);
					world.wait(5);
					expectService(shop);
					world.waitUntil(() => stored() === 250, 120);
				},
				{ api },
			));

		it(`rule X21: shutdown uses the remaining request budget to send queued ${api} messages`, () =>
			play(
				(shop, world) => {
					const stored = flood(shop, 140);
					world.wait(3);
					shop.server.shutdown();
					same(stored(), 140, "stored messages");
					same(shop.server.warnings.filter((text) => holds(text, "Baton")).join(), "", "the warnings");
				},
				{ api },
			));

		it(`a server that shuts down with ${api} messages still queued warns with messages_unsent`, () =>
			play(
				(shop, world) => {
					const stored = flood(shop, 300);
					world.wait(3);
					shop.server.shutdown();
					must(stored() < 300, "all are stored");
					const told = shop.server.warnings.filter((text) => holds(text, "[messages_unsent]"));
					same(told.size(), 1, "the warnings");
				},
				{ api },
			));

		it(`rule X21: 1,500 queued ${api} messages do not prevent the release of 50 players at shutdown [long]`, () =>
			play(
				(shop, world) => {
					for (const user of $range(2, 50)) shop.server.run(() => shop.enter(user));
					flood(shop, 1500);
					world.wait(3);
					shop.server.shutdown();
					let locked = 0;
					for (const user of $range(1, 50))
						if (recordOf(world, "Players", `Player_${user}`)!.Lock !== undefined) locked += 1;
					same(locked, 0, "locked profiles");
				},
				{ api },
			));
	}

	it("driver.close warns about queued messages, which are still sent afterwards", () =>
		play((shop, world) => {
			const stored = flood(shop, 300);
			world.wait(3);
			shop.server.run(() => shop.counters.close());
			same(shop.server.warnings.filter((text) => holds(text, "[messages_unsent]")).size(), 1, "the warnings");
			world.waitUntil(() => stored() === 300, 200);
		}));

	it("rule E13: a flush that waits for the key's write quota does not block its server's fetch or transaction", () =>
		play((shop, world) => {
			fillBank(world, 300_000);
			repeatOn(shop, 1, () => flushCoin(shop));
			world.wait(15);
			within(world, 8, "a fetch", () =>
				shop.server.run(() => shop.counters.lockless(BANK).unwrap().fetch().success),
			);
			within(world, 8, "the transaction", () => shop.server.run(() => payByLock(shop)));
		}));

	it("rule X21: messages are still sent while other requests keep the request budget low", () =>
		play((shop, world) => {
			shop.counter();
			shop.server.dataStores.GetRequestBudgetForRequestType = () => 3;
			const stored = flood(shop, 5);
			world.waitUntil(() => stored() > 0, 2);
			world.waitUntil(() => stored() === 5, 15);
		}));

	it("rule X21: a transaction's ctx.send does not wait behind queued messages to the same key", () =>
		play((shop, world) => {
			const [payer, tip] = [shop.ann.profile as Profile<Wallet>, tipOf(shop)];
			flood(shop, 250, tip);
			world.wait(5);
			const send = () => transaction([payer], (ctx) => ctx.send(tip, "Stall_250", 1)).success;
			within(world, 6, "the transaction", () => shop.server.run(send));
		}));
};
