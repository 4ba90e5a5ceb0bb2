import { transaction } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, same } from "../assertions";
import { COMMITS, Data, DELIVERIES, EDITS, forEachWay, Ways, withScene } from "./scene";

const FAILURE = { success: false, message: "Too poor." };

const SENDING: Ways = {
	"a transaction with a message": ({ ann, gift }, change) =>
		transaction([ann], (ctx) => {
			const data = { ...ctx.get(ann) } as Data;
			const returned = change(data);
			ctx.set(ann, data);
			ctx.send(gift, 9, 0);
			return returned as never;
		}).unwrap(),
};

export = () => {
	it("a commit that returns a string or a failure after changing both sides warns, and commits", () => {
		for (const strict of [false, true]) {
			for (const returned of ["the unicorn is gone", FAILURE]) {
				forEachWay({ ...COMMITS, ...SENDING }, { strict }, (scene, run) => {
					same(
						run((data) => [data.coins--, scene.cat.increment("coins", 1), returned][2]),
						"committed",
						"the outcome",
					);
					scene.expectCoins("49, 50, 51");
					scene.expectWarnings("cancel_ignored");
				});
			}
		}
	});

	it("TradeAsync commits and warns with cancel_ignored if its function returns a string or { success = false }", () => {
		withScene({}, (scene) => {
			const store = create(scene.lobby.server.platform).New("Tables", { coins: 0 });
			const profile = store.StartSessionAsync("a");
			store.TradeAsync([profile], () => [profile.Data.coins++, "too poor"][1]);
			store.TradeAsync([profile], () => [profile.Data.coins++, store.MessageAsync("b", {}), FAILURE][2]);
			same(profile.Data.coins, 2, "the coins");
			scene.expectWarnings("cancel_ignored", "cancel_ignored");
		});
	});

	it("a function that changes data and returns { success = false } keeps the change and warns, even with strict", () => {
		const others: Ways = {
			product: (scene, change) => scene.buy(change),
			take: (scene, change) => scene.sell(change),
		};
		forEachWay({ ...EDITS, ...COMMITS, ...others }, { strict: true }, (scene, run) => {
			run((data) => [data.coins--, FAILURE][1]);
			scene.expectCoins("49, 50, 50");
			expectText(scene.lobby.server.warnings.join(), "returned { success = false }");
		});
	});

	it("a message or give that changes nothing and returns { success = false } causes a warning", () => {
		forEachWay(DELIVERIES, {}, (scene, run) => {
			run(() => FAILURE);
			expectText(scene.lobby.server.warnings.join(), "changed nothing");
		});
	});

	it("returning { success = true }, or a value that was just assigned to the draft, causes no warning", () => {
		forEachWay({ ...EDITS, ...COMMITS }, { strict: true }, (scene, run) => {
			run((data) => [data.coins--, { success: true }][1]);
			for (const value of ["King", FAILURE])
				run((data: Data & { last?: unknown }) => [scene.cat.increment("xp", 1), (data.last = value)][1]);
			scene.expectWarnings();
		});
	});

	it("a ctx.edit that returns a string causes no warning if the transaction then cancels", () => {
		withScene({}, (scene) => {
			transaction([scene.ann], (ctx) => {
				ctx.edit(scene.ann, () => "too poor");
				return false;
			}).unwrap();
			scene.expectWarnings();
		});
	});
};
