import { World } from "../../../kit/cloud/world";
import { Profile, stock, transaction } from "../../../src";
import { BANK, Bazaar, Wallet } from "../../simulation/economy/bazaar";
import { Town } from "../../simulation/mixed/town";
import { Findings } from "../../simulation/common/sideGame";
import { must, same } from "../assertions";
import { play, Shop } from "./fixture";

/** Calls `act` on a server every so many seconds, each time in a thread of its own. Returns what stops that. */
function every(seconds: number, { server }: Pick<Bazaar, "server">, act: () => unknown): () => void {
	let isOver = false;
	server.spawn(() => {
		while (!isOver) {
			server.spawn(act);
			server.task.wait(seconds);
		}
	});
	return () => (isOver = true);
}

/** So many servers deposit into a bank of so many bytes, with pauses. Returns the statuses as they come. */
function crowd(world: World, bytes: number, servers: number): Array<string> {
	const Data = { coins: 0, lots: {}, served: {}, ballast: "x".rep(bytes) };
	world.store("Counters").set(BANK, { Data, Meta: { Turn: 1, Migrations: [] } });
	const statuses = new Array<string>();
	for (const user of $range(2, servers + 1)) {
		const other = new Bazaar(world);
		const { server, deposit } = other;
		const { profile } = other.guest(user);
		server.spawn(() => {
			for (;;) {
				const result = deposit.run(profile, BANK, { tag: "d", coins: 1 });
				statuses.push(result.success ? result.value.status : result.error.type);
				server.task.wait(1);
			}
		});
	}
	return statuses;
}

/** Pays a coin into the bank by a transaction. Yields. */
function payByLock({ server, counters, world, ann }: Shop, maxSeconds: number): void {
	const since = world.now();
	const result = server.run(() => {
		const bank = counters.lockless(BANK).unwrap();
		const payer = ann.profile as Profile<Wallet>;
		return transaction([payer, bank], (ctx) => {
			ctx.edit(payer, (data) => (data.coins -= 1));
			ctx.edit(bank, (data) => (data.coins += 1));
		});
	});
	same(result.success ? "committed" : result.error.type, "committed", "the transaction");
	must(world.now() - since < maxSeconds, `the transaction takes ${world.now() - since} s`);
}

function stocksOf({ server, players }: Shop, count: number, shards = 1) {
	const steps = { count: 100, shards, take: () => 1, give: () => {}, refund: () => {} };
	return server.run(() => table.create(count, 0).map((_, index) => stock(players, `Hat${index}`, steps)));
}

/** A sale, a save and a join, each about as quick as on a quiet server. */
function expectService(shop: Shop): void {
	const { world, server, ann } = shop;
	const within = (seconds: number, what: string, act: () => boolean): void => {
		const since = world.now();
		must(act() && world.now() - since < seconds, `${what} fails, or takes ${world.now() - since} s`);
	};
	within(5, "a sale", () => shop.buySword() === "committed");
	within(3, "a save", () =>
		server.run(() => {
			ann.replace((data) => (data.coins += 1));
			return (ann.profile as Profile<Wallet>).save().success;
		}),
	);
	within(3, "a join", () => server.run(() => shop.enter(9)) !== undefined);
}

export = () => {
	for (const bytes of [30_000, 100_000, 300_000]) {
		it(`rule E13: nonstop escrows on a key of ${bytes} bytes leave enough write quota for a transaction [long]`, () =>
			play((shop, world) => {
				const statuses = crowd(world, bytes, 4);
				world.wait(70);
				payByLock(shop, 8);
				world.wait(70);
				payByLock(shop, 8);
				const throttled = world.trace.select({ key: BANK }).filter(({ failure }) => failure !== undefined);
				same(throttled.size(), 0, "failed calls of the key");
				must(statuses.filter((each) => each === "committed").size() >= 12, statuses.join());
			}));
	}

	it("rule E13: a transaction commits within 8 s although 14 servers have just started escrows on its 300 KB key [long]", () =>
		play((shop, world) => {
			crowd(world, 300_000, 14);
			world.wait(20);
			payByLock(shop, 8);
		}));

	it("rule E13: escrows on a 300 KB key do not cause edits made during its transactions to be dropped [long]", () => {
		const world = new World({ seed: 1, profile: "live", maxSeconds: 3000 });
		const findings = new Findings(world);
		const { failure = "" } = findings.play("escrows beside transactions", () => {
			const town = new Town(findings, { library: "ProfileStore", hasTails: true });
			town.fillGuild(300_000);
			const shop = town.open([1, 2]);
			const stops = [3, 4, 5, 6].map((user) => {
				const other = town.open([user]);
				return every(5, other, () => other.payByEscrow(user));
			});
			world.wait(10);
			stops.push(every(7, shop, () => shop.payByLock(1)));
			stops.push(every(1, shop, () => shop.give(1, "pets", 2, "pets")));
			world.wait(90);
			for (const stop of stops) stop();
			town.finish();
		});
		same(failure, "", "the alarms");
	});

	it("rule X21: polling left() on 20 stocks reads each two to four times a minute, and does not block sales [long]", () =>
		play((shop, world) => {
			for (const user of $range(2, 4)) shop.guest(user);
			for (const hat of stocksOf(shop, 20)) every(2, shop, () => hat.left().unwrap());
			world.wait(200);
			const since = world.now();
			world.wait(60);
			for (const index of $range(0, 19)) {
				const reads = world.trace.count({ store: "CKStock", key: `Hat${index}/1`, since });
				must(reads >= 2 && reads <= 4, `${reads} reads of stock ${index} in a minute`);
			}
			expectService(shop);
		}));

	it("rule X21: left() immediately returns the last known count while the request budget is low", () =>
		play((shop, world) => {
			const [hat] = stocksOf(shop, 1);
			shop.server.run(() => hat.left());
			world.wait(5);
			shop.server.dataStores.GetRequestBudgetForRequestType = () => 3;
			const since = world.now();
			same(shop.server.run(() => hat.left()).unwrap(), 100, "the count");
			same(`${world.now() - since < 0.1} ${world.trace.count({ store: "CKStock", since })}`, "true 0", "reads");
		}));

	for (const what of ["peeks", "peeks that save first", "peeks at the past", "fetches", "first counts"]) {
		it(`rule X21: a flood of ${what} does not block stock sales, saves or joins [long]`, () =>
			play(
				(shop, world) => {
					const { counters } = shop;
					const hats = stocksOf(shop, 20, 20);
					let [asked, answered] = [0, 0];
					every(0.1, shop, () => {
						const key = `Stall_${++asked % 50}`;
						const at = what === "peeks at the past" ? shop.server.platform.time() - 5 : undefined;
						const options = what === "peeks that save first" ? { savesFirst: true } : { at };
						const read = () =>
							what === "fetches" ? counters.lockless(key).unwrap().fetch() : counters.peek(key, options);
						if (what === "first counts") hats[asked % 20].left();
						else if (read().success) answered += 1;
					});
					world.wait(60);
					expectService(shop);
					const reads = what === "peeks that save first" ? 2 * answered : answered;
					must(what === "first counts" || reads > 100, `${answered} reads are answered`);
				},
				{ shards: 2 },
			));
	}

	it("rule X21: a flood of ProfileStore GetAsync calls does not block a stock sale [long]", () =>
		play(
			(shop, world) => {
				const store = shop.players as unknown as { GetAsync(key: string): unknown };
				let [asked, answered] = [0, 0];
				every(0.1, shop, () => [store.GetAsync(`Player_${100 + (++asked % 50)}`), (answered += 1)]);
				world.wait(60);
				const sale = shop.startSword();
				must(shop.statusOf(sale) === "committed" && sale.seconds! < 5, `${sale.status} in ${sale.seconds} s`);
				must(answered > 100, `${answered} views are answered`);
			},
			{ api: "ProfileStore" },
		));

	it("rule X21: a sale whose shard is sold out finds another within 5 s, even with a low request budget", () =>
		play(
			(shop) => {
				shop.buySword("first");
				shop.server.dataStores.GetRequestBudgetForRequestType = () => 3;
				const sale = shop.startSword();
				must(shop.statusOf(sale) === "committed" && sale.seconds! < 5, `${sale.status} in ${sale.seconds} s`);
			},
			{ count: 3, shards: 3 },
		));
};
