import { boundReceipts, editing, escrow, trade, transaction, TransactionContext } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { recordWith } from "../game";
import { receiptOf } from "../receipts/shop";
import { warningSignalOf } from "../../../src/util/diagnostics/warnings";
import { Change, COMMITS, Data, defaults, DELIVERIES, EDITS, forEachWay, never, Ways, withScene } from "./scene";

const KEEPING: Ways = { ...EDITS, ...DELIVERIES, product: (scene, change) => scene.buy(change) };

const earnAndThrow: Change = async (data) => {
	data.coins += 5;
	error("no luck");
};
/** The types of functions without a draft reject a Promise, but Luau code can return one. */
const richer = (async (data: Data) => ({ ...data, coins: data.coins + 1 })) as never;

export = () => {
	it("an async function that never awaits works in an edit or commit without a warning", () => {
		forEachWay({ ...KEEPING, ...COMMITS }, { strict: true }, (scene, run) => {
			run(async (data) => (data.coins += 5));
			scene.expectCoins("55, 50, 50");
			scene.expectWarnings();
		});
	});

	it("a commit is cancelled by a Promise of false, and throws the error of a rejected one", () => {
		forEachWay(COMMITS, {}, (scene, run) => {
			same(
				run(async (data) => (data.coins += 5) < 0),
				false,
				"the outcome",
			);
			thrownBy(() => run(earnAndThrow), "no luck");
			thrownBy(() => run(() => scene.ann.edit(earnAndThrow)), "no luck");
			scene.expectCoins("50, 50, 50");
		});
	});

	it("TradeAsync uses a settled Promise's result, and warns of a pending one", () => {
		withScene({}, (scene) => {
			const store = create(scene.lobby.server.platform).New("Tables", { coins: 0 });
			const profile = store.StartSessionAsync("a");
			const run = (change: Change) =>
				store.TradeAsync([profile], () => change(profile.Data as Data) as defined)[1];
			same(
				run(async (data) => data.coins++ < 0),
				"cancelled",
				"the problem",
			);
			thrownBy(() => run(earnAndThrow), "no luck");
			same(profile.Data.coins, 0, "the coins");
			run(never);
			scene.expectWarnings("promise_pending");
		});
	});

	it("a function without a draft may return its result in a settled Promise", () => {
		withScene({}, (scene) => {
			const { ann, bob, lobby } = scene;
			ann.update(richer).unwrap();
			ann.edit(() => ann.update(richer).unwrap()).unwrap();
			boundReceipts(lobby.driver, richer)(receiptOf());
			trade(ann, bob, (async (a: Data, b: Data) => [b, a]) as never).unwrap();
			scene.expectCoins("50, 53, 50");
			const cancel = (async () => false) as never;
			same(transaction([ann], cancel).unwrap(), false, "the outcome");
			same(lobby.driver.transaction([ann], cancel).unwrap(), false, "the outcome");
			const guild = scene.guild();
			guild.update(richer).unwrap();
			guild.save().unwrap();
			same(lobby.coins("Guild"), 51, "the guild's record");
			scene.expectWarnings();
		});
	});

	it("a migration, importLegacy and a message may return their result in a resolved Promise", () => {
		withScene({}, ({ lobby }) => {
			lobby.world.store("Old").set("migrated", recordWith(defaults));
			lobby.world.store("Old").set("imported", defaults);
			const migrations = [{ name: "richer", migrate: richer }];
			const driver = lobby.newDriver({ name: "Old", defaults, migrations, importLegacy: richer });
			driver.message<number>("richer", richer).send("migrated", 1).unwrap();
			same(driver.load("migrated").unwrap().data.coins, 52, "the migrated coins");
			same(driver.load("imported").unwrap().data.coins, 51, "the imported coins");
		});
	});

	it("take and decide may return a resolved Promise, and a pending one from take fails with invalid_data", () => {
		withScene({}, (scene) => {
			const { ann, lobby } = scene;
			const deposit = escrow(lobby.driver, lobby.newDriver({ name: "Bank", defaults }), "deposit", {
				take: async (data) => (data.coins -= 5),
				decide: async (bank) => (bank.coins += 5),
				refund: (data) => (data.coins += 5),
			});
			same(deposit.run(ann, "Guild").unwrap().answer, 55, "the answer");
			same(failureOf(scene.sell(never)).type, "invalid_data", "the error");
			thrownBy(() => scene.sell(earnAndThrow), "no luck");
			scene.expectCoins("45, 50, 50");
		});
	});

	it("outside commits, a rejected Promise keeps the changes of its draft, and warns", () => {
		forEachWay(KEEPING, {}, (scene, run) => {
			run(earnAndThrow);
			scene.expectCoins("55, 50, 50");
			scene.expectWarnings("promise_rejected");
		});
	});

	it("a function that changes nothing and returns a rejected or cancelled Promise is treated as having thrown", () => {
		withScene({}, (scene) => {
			const reject = () => Promise.reject("no luck");
			const cancelled = never();
			cancelled.cancel();
			thrownBy(() => scene.ann.edit(reject), "no luck");
			thrownBy(() => scene.ann.edit(() => cancelled), "was cancelled");
			same(scene.buy(reject), false, "the grant");
			scene.deliver(reject);
			scene.sell(() => 1, reject);
			scene.expectWarnings("purchase_deferred", "message_failed", "escrow_step_failed");
		});
	});

	it("a function that returns a pending Promise keeps its changes so far, and warns once with promise_pending", () => {
		forEachWay({ ...KEEPING, ...COMMITS }, {}, (scene, run) => {
			for (const _ of $range(1, 2)) run(async (data) => [(data.coins += 5), await never()]);
			scene.expectCoins("60, 50, 50");
			scene.expectWarnings("promise_pending");
		});
	});

	it("promise_pending has the severity error, and names each call site that passed an async function", () => {
		withScene({}, (scene) => {
			const { ann, bob, lobby } = scene;
			const severities = new Array<string>();
			warningSignalOf(lobby.server.platform).connect(({ severity }) => severities.push(severity));
			ann.edit(async () => never());
			ann.edit(async () => never());
			scene.guild().edit(async () => never());
			trade<Data>(
				ann,
				bob,
				editing(async () => never()),
			);
			transaction([ann], (async () => never()) as never);
			scene.wait();
			same(severities.join(), "error, error, error, error, error", "the severities");
			for (const text of lobby.server.warnings) expectText(text, "promises.spec:");
		});
	});

	it("a ctx.edit that yields in an async transaction fails it, and later edits are stored", () => {
		withScene({}, (scene) => {
			const { ann, bob, lobby } = scene;
			const process = async (ctx: TransactionContext) => ctx.edit(ann, () => scene.wait());
			thrownBy(() => transaction([ann], process as never), "ctx.edit yielded");
			scene.wait();
			bob.increment("coins", 500);
			bob.save().unwrap();
			same(lobby.coins("Player_8"), 550, "Bob's record");
		});
	});

	it("a Promise from fill never fails a load", () => {
		const fills: Array<[Change, string]> = [
			[never, "promise_pending"],
			[() => Promise.reject("no luck"), "promise_rejected"],
		];
		for (const [fill, code] of fills) withScene({ fill, strict: true }, (scene) => scene.expectWarnings(code));
	});

	it("Promises are recognized by their methods, and other objects are left alone", () => {
		withScene({ strict: true }, (scene) => {
			const foreign = {
				andThen: () => {},
				getStatus: () => "Resolved",
				awaitStatus: () => $tuple("Resolved", false),
			};
			same(
				COMMITS.trade(scene, () => foreign),
				false,
				"the outcome",
			);
			for (const other of [{ andThen: 1 }, setmetatable({}, { __index: () => error("no such member") })])
				same(
					COMMITS.trade(scene, () => other),
					"committed",
					"the outcome",
				);
		});
	});
};
