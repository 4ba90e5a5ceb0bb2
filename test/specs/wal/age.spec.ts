import { withTail } from "../../../src/record/tail";
import { tailFor, tailIn } from "../../../src/wal/generation";
import { must } from "../assertions";
import { Game, STORE } from "../game";
import { CROWD, Plot, Town, withSpill, withTown } from "./town";

const FIRST = { driver: STORE, key: "Player_1" };
const LAST = { driver: STORE, key: `Player_${CROWD}` };

/** The first player builds ten times a second. Returns the most seconds of that which a crash would have cost. */
function worstLoss(town: Town, seconds: number, onTenth: (tenth: number) => void): number {
	const [profile] = town.profiles;
	const start = profile.data.coins;
	const builtAt = new Array<number>();
	let worst = 0;
	for (let tenth = 1; tenth <= seconds * 10; tenth++) {
		onTenth(tenth);
		town.build(start + builtAt.push(town.world.now()), 2000, [profile]);
		town.world.wait(0.1);
		const record = town.record(FIRST.key)!;
		const tail = tailFor({ entry: town.entry(), spill: town.spill() }, FIRST, record.Lock!.Token);
		const { coins } = withTail(record, record.Lock!, tail).Data as Plot;
		worst = math.max(worst, town.world.now() - (builtAt[coins - start] ?? math.huge));
	}
	return worst;
}

export = () => {
	describe("on a one-player server, a save that replaces a large log write", () => {
		for (const effect of ["hang", "failBefore", "landLate"] as const) {
			it(`falls back to the log and warns with solo_save_slow if it has the fault ${effect} [long]`, () => {
				for (let seed = 1; seed <= 4; seed++) {
					const body = (town: Town) => {
						town.fault({ op: "UpdateAsync", effect, nth: 2 + seed, count: 2 });
						const worst = worstLoss(town, 40, () => {});
						must(worst <= 5.75, `${worst} s would be lost`);
						expect(town.gaps.join()).to.equal("save");
						expect(town.warned("[solo_save_slow]")).to.equal(1);
					};
					withTown(1, body, { profile: "live", seed });
				}
			});
		}

		it("is reported as slow if it hangs, even if the changes fit in the MemoryStore log again by then", () => {
			withTown(1, (town, world) => {
				worstLoss(town, 4, () => {});
				const since = world.now();
				town.fault({ op: "UpdateAsync", effect: "hang" });
				world.waitUntil(() => world.trace.count({ key: FIRST.key, op: "UpdateAsync", since }) > 0, 10);
				town.build(0, 0);
				world.wait(1);
				expect(town.gaps.join()).to.equal("save");
			});
		});

		it("is not reported as slow if it succeeds promptly and the player leaves right after it", () => {
			for (const after of [0, 0.2, 0.4]) {
				withTown(1, (town, world) => {
					worstLoss(town, 4, () => {});
					const since = world.now();
					world.waitUntil(() => town.writes({ key: FIRST.key, since }) > 0, 10);
					world.wait(after);
					town.release(town.profiles[0]).unwrap();
					world.wait(5);
					expect(town.gaps.join()).to.equal("");
				});
			}
		});

		it("does not double the number of writes if the DataStore is always slow", () => {
			withTown(1, (town, world) => {
				const since = world.now();
				town.fault({ effect: "delay", seconds: 1 });
				worstLoss(town, 120, () => {});
				expect(world.trace.count({ service: "DataStore", op: "UpdateAsync", since }) <= 32).to.equal(true);
			});
		});
	});

	describe("erasing a player whose server also keeps its log in a DataStore", () => {
		it("never leaves another player's changes unlogged for more than 4 s [long]", () => {
			for (let at = 1; at <= 30; at += 4) {
				const body = (town: Town) => {
					const tool = new Town(town.world);
					const worst = worstLoss(town, 10, (tenth) => {
						if (tenth === 15 + at) tool.start(() => tool.driver.erase(CROWD).unwrap());
					});
					must(math.round(worst * 10) <= 40, `${worst} s would be lost`);
					expect(town.record(LAST.key)).to.equal(undefined);
				};
				withSpill(body, { profile: "live", seed: at });
			}
		});

		it("does not interrupt that server's DataStore log if the changes are in MemoryStore", () => {
			withTown(3, (town, world) => {
				const { O } = town.spill()!;
				const tool = new Game(world);
				tool.run(() => tool.driver.erase(3)).unwrap();
				world.waitUntil(() => !town.profiles[2].active, 10);

				world.wait(0.5);
				expect(town.spill()!.O).to.equal(O);
			});
		});

		it("rule T5.11: keeps the player out of the log even if earlier log writes are applied late", () => {
			withSpill((town, world) => {
				const late = town.spillFault({ effect: "landLate", seconds: 20 });
				town.build(6);
				world.wait(6);
				late.remove();
				town.spillFault({ effect: "failBefore" });
				const tool = new Game(world);
				tool.run(() => tool.driver.erase(CROWD)).unwrap();
				const { G } = town.spill()!;
				world.wait(25);
				expect(town.spill()!.G > G + 1).to.equal(true);
				expect(tailIn(town.spill(), LAST)).to.equal(undefined);
				town.server.crash();
				expect(new Game(world, { build: "released" }).attach().joinUntilIn(1).profile.data.coins).to.equal(6);
			});
		});

		it("leaves the player's later changes recoverable if the erase fails", () => {
			withSpill((town, world) => {
				const tool = new Game(world);
				tool.fault({ op: "RemoveAsync", effect: "failBefore" });
				expect(tool.run(() => tool.driver.erase(CROWD)).success).to.equal(false);
				for (const coins of [6, 7]) {
					town.build(coins);
					town.beat();
				}
				expect(town.spill()!.E!.size()).to.equal(0);
				expect(town.crashed().wealth()).to.equal("7");
			});
		});
	});
};
