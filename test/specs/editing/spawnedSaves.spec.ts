import { editing, Result, trade, transaction } from "../../../src";
import { failureOf, holds, same, thrownBy } from "../assertions";
import { COMMITS, Data, forEachWay, Scene, Ways, withScene } from "./scene";

const WAYS: Ways = { ...COMMITS, "a product": (scene, change) => scene.buy(change) };

interface Savable {
	increment(field: "coins", amount: number): unknown;
	save(): Result<undefined>;
}

/** The profile that a helper pays, and the key of its record. Ann takes part in every commit. */
const TARGETS: Record<string, (scene: Scene) => [Savable, string]> = {
	"a listed profile": ({ ann }) => [ann, ann.key],
	"an unlisted profile": ({ bob }) => [bob, bob.key],
	"an unlisted lockless profile": (scene) => [scene.guild(), "Guild"],
};

/** Returns a helper that adds 5 coins and spawns a save, and a function that waits for that save's outcome. */
function helperFor({ lobby }: Scene, [profile, key]: [Savable, string]): [() => void, () => string] {
	let outcome: string | undefined;
	const award = (): void => {
		profile.increment("coins", 5);
		lobby.server.task.spawn(() => {
			const saved = profile.save();
			outcome = saved.success ? `${lobby.driver.peek(key).unwrap()?.coins} stored` : saved.error.type;
		});
	};
	const awaitOutcome = (): string => {
		while (outcome === undefined) lobby.server.task.wait(1);
		return outcome;
	};
	return [award, awaitOutcome];
}

export = () => {
	for (const [name, targetOf] of pairs(TARGETS)) {
		// A product cannot edit a lockless profile.
		const ways = holds(name, "lockless") ? COMMITS : WAYS;
		describe(`rule E25: a save of ${name} that a commit's function spawns`, () => {
			it("returns once the change is stored", () =>
				forEachWay(ways, {}, (scene, run) => {
					const [award, awaitOutcome] = helperFor(scene, targetOf(scene));
					run(() => award());
					same(awaitOutcome(), "55 stored", "the outcome");
				}));

			it("returns aborted if the function throws", () =>
				forEachWay(ways, {}, (scene, run) => {
					const [award, awaitOutcome] = helperFor(scene, targetOf(scene));
					pcall(run, () => {
						award();
						error("no room");
					});
					same(awaitOutcome(), "aborted", "the outcome");
					scene.expectCoins("50, 50, 50");
				}));

			it("returns aborted if the commit is rolled back after the function has returned", () =>
				withScene({}, (scene) => {
					const { ann, cat, lobby } = scene;
					const [award, awaitOutcome] = helperFor(scene, targetOf(scene));
					// Cat's lock is gone, which only the trade's first write to that record finds out.
					lobby.leaveOrphan(cat.key);
					const change = (_: Data, second: Data): true => {
						second.coins -= 5;
						award();
						return true;
					};
					same(failureOf(trade<Data>(ann, cat, editing(change))).type, "aborted", "the trade's error");
					same(awaitOutcome(), "aborted", "the outcome");
					scene.expectCoins("50, 50, 50");
				}));
		});
	}

	it("save throws if it is called directly in a commit's function", () =>
		forEachWay(COMMITS, {}, ({ ann }, run) => {
			thrownBy(() => run(() => ann.save()), "profile.save was called inside the function");
		}));

	it("a save spawned in a transaction's function throws for a lockless profile of that transaction", () =>
		withScene({}, (scene) => {
			const guild = scene.guild();
			transaction([scene.ann, guild], (ctx) => {
				ctx.edit(guild, (data) => (data.coins += 5));
				scene.lobby.server.task.spawn(() => thrownBy(() => guild.save(), "inside a transaction's function"));
			}).unwrap();
			same(guild.data?.coins, 55, "the guild's coins");
		}));
};
