import type * as Baton from "../../../src";
import { Cloud } from "../../../kit/api";
import { editing, Profile, trade, transaction } from "../../../src";
import { expectText, same } from "../assertions";
import { COMMITS, Data, defaults, DELIVERIES, EDITS, forEachWay, pay, Scene, withScene } from "./scene";

/** Calls `reward` with the amount whenever the profile loses coins. */
function onSpent(profile: Pick<ReturnType<Scene["guild"]>, "onChanged">, reward: (coins: number) => unknown): void {
	profile.onChanged.connect((now, before) => now.coins < before!.coins && reward(before!.coins - now.coins));
}

/** Pays Bob more than Ann has, in an edit that `check` rejects. */
function overpay({ ann, bob }: Scene): void {
	same(ann.edit(() => pay(ann, bob, 1000)).success, false, "the edit");
}

export = () => {
	it("rule E26: edits that an onChanged listener makes in response to a rollback are undone, including lockless ones", () => {
		forEachWay({ ...EDITS, ...COMMITS, ...DELIVERIES }, {}, (scene, run) => {
			const { ann, bob, lobby } = scene;
			const guild = scene.guild();
			let rewards = 0;
			for (const each of [bob, guild])
				onSpent(each, (coins) => [rewards++, bob.increment("xp", coins), guild.increment("xp", coins)]);
			pcall(run, () => [pay(ann, bob, 10), guild.increment("coins", 10), error("no luck")]);
			same(rewards > 0, true, "the undo event");
			for (const each of [bob, guild]) {
				(each as Profile<Data>).increment("coins", 1).unwrap();
				each.save().unwrap();
				same((lobby.record(each.key)!.Data as Data).xp, 0, "the stored reward");
			}
		});
	});

	it("a listener's edit during a rollback is visible to it, fires no onChanged, and hides no other rollback event", () => {
		withScene({}, (scene) => {
			const { ann, bob, cat } = scene;
			const heard = new Array<string>();
			onSpent(bob, () => heard.push(`read ${cat.increment("coins", 7).unwrap().coins}`));
			cat.onChanged.connect((now, before) => heard.push(`${before.coins} to ${now.coins}`));
			ann.edit(() => [pay(ann, cat, 100), pay(ann, bob, 100)]);
			cat.increment("coins", 1);
			same(heard.join(), "50 to 150, read 57, 150 to 50, 50 to 51", "the events");
		});
	});

	it("a listener that refunds every loss of coins gains nothing from a rollback, and does not loop", () => {
		withScene({}, (scene) => {
			onSpent(scene.bob, (coins) => scene.bob.increment("coins", coins));
			overpay(scene);
			scene.expectCoins("50, 50, 50");
		});
	});

	it("a listener's edit of an enclosing draft in response to a rollback is undone", () => {
		withScene({}, (scene) => {
			onSpent(scene.bob, (coins) => scene.cat.increment("coins", coins));
			const payAndThrow = () => [pay(scene.ann, scene.bob, 10), error("no luck")];
			scene.cat.edit((data) => [pcall(() => scene.ann.edit(payAndThrow)), data.coins++]).unwrap();
			scene.expectCoins("50, 50, 51");
		});
	});

	it("send throws if a listener calls it in response to a rollback", () => {
		withScene({}, (scene) => {
			let thrown: unknown;
			onSpent(scene.bob, (coins) => (thrown = pcall(() => scene.gift.send(9, coins))[1]));
			overpay(scene);
			scene.wait();
			expectText(tostring(thrown), "was rolled back");
			scene.expectCoins("50, 50, 50");
		});
	});

	it("a failed edit in one participant's onChanged does not undo what the other's listener did for the same commit", () => {
		withScene({}, (scene) => {
			const { ann, bob, cat } = scene;
			const guild = scene.guild();
			for (const each of [bob, guild]) onSpent(each, (coins) => cat.increment("coins", coins));
			ann.onChanged.connect(() => ann.edit(() => [pay(ann, bob, 1000), guild.increment("coins", 1000)]));
			trade<Data>(
				ann,
				bob,
				editing((a, b) => {
					a.coins += 1;
					b.coins -= 1;
					return true;
				}),
			).unwrap();
			transaction([ann, guild], (ctx) => {
				ctx.edit(ann, (data) => (data.coins += 2));
				ctx.edit(guild, (data) => (data.coins -= 2));
			}).unwrap();
			scene.expectCoins("53, 49, 53");
		});
	});

	it("during a rollback, a later listener does not see an earlier listener's edit in profile.data", () => {
		withScene({}, (scene) => {
			const { bob } = scene;
			let mirror: unknown;
			onSpent(bob, (coins) => bob.increment("xp", coins));
			bob.onChanged.connect(() => (mirror = bob.data.xp));
			overpay(scene);
			same(mirror, 0, "the mirror");
		});
	});

	it("an edit made by a leaderstat's Changed handler is undone with the failed edit, in the data and the stats", () => {
		const cloud = new Cloud({ services: "fast", switches: { deferredSignals: false } });
		const server = cloud.startServer({ scripts: false });
		const { DataDriver, leaderstats } = server.require<typeof Baton>("ServerScriptService/Baton/src");
		const driver = server.run(() => new DataDriver({ name: "PlayerData", defaults }));
		server.run(() => [leaderstats(driver, { Coins: ({ coins }) => coins, Xp: ({ xp }) => xp }), driver.attach()]);
		for (const userId of [1, 2]) server.join(userId);
		cloud.wait(5);
		server.run(() => {
			const [ann, bob] = [driver.get(1)!, driver.get(2)!];
			const stat = (name: string) => bob.player!.FindFirstChild(name, true) as IntValue;
			let rewards = 0;
			stat("Coins").Changed.Connect(() => [rewards++, bob.increment("xp", 1)]);
			pcall(() => ann.edit(() => [pay(ann, bob, 10), error("no luck")]));
			same(`${rewards} ${bob.data.xp} ${stat("Xp").Value}`, "2 0 0", "the handler's calls and the rewards");
		});
	});
};
