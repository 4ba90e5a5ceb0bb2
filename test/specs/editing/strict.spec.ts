import { editing, trade, transaction } from "../../../src";
import { expectText, same, thrownBy } from "../assertions";
import { Change, COMMITS, Data, defaults, DELIVERIES, EDITS, forEachWay, never, Scene, withScene } from "./scene";

const STRICT = { strict: true };

/** Functions that give Ann and Bob a coin each, and then make a mistake. They are named by the code of its warning. */
function mistakesIn({ ann, bob }: Scene): Record<string, Change> {
	const after =
		(mistake: Change): Change =>
		(data) => {
			data.coins += 1;
			bob.increment("coins", 1);
			return mistake(data);
		};
	return {
		promise_pending: after(never),
		promise_rejected: after(() => Promise.reject("promise_rejected")),
		lost_write: after(({ pets }) => [ann.set("pets", []), pets.push({ name: "egg" })]),
		cancel_ignored: after(() => ann.edit((data) => data.xp++ < 0)),
	};
}

export = () => {
	it("with strict, a pending or rejected Promise, a lost write or an ignored false throws and undoes the edit or commit", () => {
		forEachWay({ ...EDITS, ...COMMITS }, STRICT, (scene, run) => {
			for (const [code, change] of pairs(mistakesIn(scene)))
				for (const _ of $range(1, 2)) thrownBy(() => run(change), code);
			scene.expectCoins("50, 50, 50");
			scene.expectWarnings();
		});
	});

	it("with strict, a mistake in a message or give warns instead of throwing, even in a nested edit", () => {
		for (const isNested of [false, true]) {
			forEachWay(DELIVERIES, STRICT, (scene, run) => {
				for (const [code, change] of pairs(mistakesIn(scene))) {
					run(isNested ? () => scene.ann.edit(change) : change);
					expectText(scene.lobby.server.warnings.join(), `[${code}]`);
				}
				scene.expectCoins("54, 54, 50");
			});
		}
	});

	it("with strict, a lockless edit that changes data and returns false throws when called, but only warns in a flush", () => {
		withScene(STRICT, (scene) => {
			const guild = scene.guild();
			thrownBy(() => guild.edit((data) => data.coins++ < 0), "cancel_ignored");
			let runs = 0;
			guild.edit((data) => data.coins++ > 0 && ++runs === 1).unwrap();
			guild.save().unwrap();
			same(scene.lobby.coins("Guild"), 51, "the record");
			scene.expectWarnings("cancel_ignored");
		});
	});

	it("with strict, a purchase is declined for an unresolved Promise, a lost write, NotProcessedYet, or false without a change", () => {
		withScene(STRICT, (scene) => {
			const { promise_pending, promise_rejected, lost_write } = mistakesIn(scene);
			const refuse: Change = (data) => [data.coins++, Enum.ReceiptDecision.NotProcessedYet][1];
			for (const change of [promise_pending, promise_rejected, lost_write, refuse, () => false])
				same(scene.buy(change), false, "the grant");
			scene.expectCoins("50, 50, 50");
			same(
				scene.buy((data) => data.coins++ < 0),
				true,
				"the grant after a change",
			);
			scene.expectCoins("51, 50, 50");
		});
	});

	it("with strict, a returned pending Promise is cancelled, unless other code also waits for it", () => {
		withScene(STRICT, (scene) => {
			let resume = (): void => {};
			const lookup = new Promise<void>((resolve) => (resume = resolve));
			lookup.then(() => scene.bob.increment("coins", 1)).catch(error);
			thrownBy(() => EDITS.edit(scene, () => lookup), "promise_pending");
			same(
				scene.buy(() => lookup.then(() => scene.ann.increment("coins", 500))),
				false,
				"the grant",
			);
			resume();
			scene.expectCoins("50, 51, 50");
		});
	});

	it("with strict, every failed edit or update undoes its edits of other profiles", () => {
		withScene(STRICT, (scene) => {
			const { ann, bob } = scene;
			const overdraw: Change = (data) => [(data.coins -= 100), bob.increment("coins", 100)];
			for (const profile of [ann, scene.guild()]) {
				same(profile.edit(overdraw).success, false, "the edit");
				same(profile.update(editing(overdraw)).success, false, "the update");
			}
			thrownBy(() => ann.edit(() => !bob.increment("coins", 1).success), "cancel_ignored");
			scene.expectCoins("50, 50, 50");
		});
	});

	it("with strict, a return value that correct code could produce, such as an assigned false, does not throw", () => {
		withScene({ ...STRICT, starter: { pets: [{ name: "cat" }] } }, (scene) => {
			const { ann, bob } = scene;
			ann.edit((data: Data & { music?: boolean }) => (data.music = false)).unwrap();
			ann.edit((data: Data & { sound?: { isOn?: boolean } }) => ((data.sound ??= {}).isOn = false)).unwrap();
			ann.edit(() => false).unwrap();
			ann.edit((data) => ({ ...data, coins: 0 })).unwrap();
			const oneSided: Change = (data) => {
				data.coins += 1;
			};
			for (const change of [oneSided, (data: Data) => (data.pets[0].name = "lion")])
				same(trade<Data>(ann, bob, editing(change)).unwrap(), "committed", "the outcome");
			thrownBy(() => COMMITS.trade(scene, (data) => [data.coins--, "inventory full"][1]), "cancel_ignored");
			scene.expectCoins("51, 50, 50");
		});
	});

	it("a commit is strict if any of its drivers is", () => {
		withScene({}, (scene) => {
			const { ann, lobby } = scene;
			const bank = lobby.newDriver({ name: "Bank", defaults, strict: true }).load("Bank").unwrap();
			for (const [code, change] of pairs(mistakesIn(scene))) {
				thrownBy(() => transaction([ann, bank], (ctx) => ctx.edit(ann, change as Callback)), code);
				thrownBy(() => COMMITS.trade(scene, (data) => bank.increment("xp", 1).success && change(data)), code);
			}
			scene.expectCoins("50, 50, 50");
		});
	});
};
