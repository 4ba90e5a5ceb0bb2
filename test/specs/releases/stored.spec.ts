import { Migration } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { must, same } from "../assertions";
import { KEY } from "../game";
import { LATER_RELEASES, RELEASES } from "./builds";
import { Inventory, MixedGame, plus, sameData, withBuilds } from "./mixedGame";

const RICH: Inventory = {
	coins: 2 ** 53 - 1,
	pets: [
		{ name: 'Réx "🐕"\n', level: 0.1 },
		{ name: "", level: -3 },
		{ name: "Max", level: 1 },
	],
	flags: { off: false, empty: {}, "1": "one", deep: { grid: [[1, 2], [3]] } },
};

const migration = (name: string, coins: number): Migration => ({
	name,
	migrate: (data) => plus(data as Inventory, coins),
});

export = () => {
	for (const release of RELEASES) {
		describe(`with data stored by version ${release}, the current version`, () => {
			for (const ending of ["shutdown", "crash"] as const) {
				it(`peeks and loads a record unchanged after a ${ending}`, () => {
					withBuilds([release, "today"], (old, fresh) => {
						const { profile } = old.join();
						old.change(profile, () => RICH);
						old.save(profile).unwrap();
						if (ending === "crash") old.server.crash();
						else old.server.shutdown();
						sameData(fresh.run(() => fresh.driver.peek(KEY)).unwrap(), RICH);
						sameData(fresh.join().profile.data, RICH);
					});
				});
			}

			it("loads a record in a scope, and runs only the migrations that it lacks", () => {
				simulate({}, (world) => {
					const migrations = [migration("first", 1000), migration("second", 1)];
					const old = new MixedGame(world, release, { scope: "S", migrations: [migrations[0]] });
					old.release(old.load()).unwrap();
					expect(new MixedGame(world, "today", { scope: "S", migrations }).load().data.coins).to.equal(101);
				});
			});

			it("recognizes a trade's id, and does not repeat that trade", () => {
				withBuilds([release, "today"], (old, fresh) => {
					for (const host of [old, fresh]) {
						const [a, b] = [host.join(7).profile, host.join(8).profile];
						host.run(() =>
							host.baton.trade(a, b, (x, y) => [plus(x, -1), plus(y, 1)], { id: "deal" }),
						).unwrap();
						sameData([a.data.coins, b.data.coins], [99, 101]);
					}
				});
			});

			it("can take turns with that version in writing a lockless record", () => {
				withBuilds([release, "today"], (old, fresh) => {
					for (const host of [old, fresh, old, fresh]) {
						const bank = host.bank();
						host.run(() => bank.update((data) => plus(data, 1))).unwrap();
						host.save(bank).unwrap();
					}
					sameData([old.bankCoins(), fresh.bankCoins()], [104, 104]);
				});
			});
		});
	}

	for (const release of LATER_RELEASES) {
		describe(`with messages, logs and leaderboards stored by version ${release}, the current version`, () => {
			const builds = [release, "today"] as const;

			it("applies a queued message, and ignores a second one with its id", () => {
				withBuilds(builds, (old, fresh, world) => {
					const holder = new MixedGame(world, release).attach();
					holder.join();
					world.wait(20);
					holder.server.crash();
					same(old.run(() => old.gift!.send(7, 5, { id: "once" })).unwrap(), "queued", "the message");
					const { profile } = fresh.join();
					expect(profile.data.coins).to.equal(105);
					fresh.run(() => fresh.gift!.send(7, 5, { id: "once" })).unwrap();
					world.wait(5);
					expect(profile.data.coins).to.equal(105);
				});
			});

			it("recovers logged additions, replacements and removals in fields and arrays", () => {
				const changes: ReadonlyArray<(data: Inventory) => Inventory> = [
					(data) => ({ ...data, coins: 1, flags: { ...data.flags, off: undefined, added: [true] } }),
					(data) => ({ ...data, pets: [...data.pets, { name: "New", level: 1 }] }),
					(data) => ({ ...data, pets: [data.pets[0], data.pets[2]] }),
					(data) => ({ ...data, pets: [data.pets[0], { name: "Mid", level: 2 }, data.pets[2]] }),
					(data) => ({ ...data, pets: [], flags: { ...data.flags, deep: { grid: "gone" } } }),
				];
				for (const change of changes) {
					withBuilds(builds, (old, fresh, world) => {
						const { profile } = old.join();
						old.change(profile, () => RICH);
						old.save(profile).unwrap();
						old.change(profile, change);
						world.wait(5);
						old.server.crash();
						sameData(old.record()!.Data, RICH);
						sameData(fresh.join().profile.data, change(RICH));
					});
				}
			});

			it("loads buffers from both the record and the log", () => {
				withBuilds(builds, (old, fresh, world) => {
					const { profile } = old.join();
					const put = (name: string) =>
						old.change(profile, (data) => ({
							...data,
							flags: { ...data.flags, [name]: buffer.fromstring(name) },
						}));
					put("saved");
					old.save(profile).unwrap();
					put("unsaved");
					world.wait(5);
					old.server.crash();
					const { flags } = fresh.join().profile.data;
					for (const name of ["saved", "unsaved"])
						expect(buffer.tostring(flags[name] as buffer)).to.equal(name);
				});
			});

			it("recovers the logged changes of 100 players, which exceed one MemoryStore key", () => {
				withBuilds(builds, (old, fresh, world) => {
					const users = new Array<number>();
					for (const user of $range(1, 100)) users.push(user);
					const joinAll = (host: MixedGame) =>
						users.map((user) => host.coming(user)).map((each) => each.wait().profile!);
					const played = (place: number) => ({ coins: place, pets: [], flags: { note: "x".rep(300) } });
					const profiles = joinAll(old);
					world.wait(10);
					profiles.forEach((profile, place) => old.change(profile, () => played(place)));
					const since = world.now();
					world.wait(7);
					old.server.crash();
					const sent = { server: old.server, since, outcome: "ok" } as const;
					const entries = world.trace
						.select({ ...sent, service: "MemoryStore" })
						.mapFiltered(({ key }) => key);
					// 70559e7 splits them over further primary logs. Later releases spill them into a data store.
					if (release === "70559e7") must(new Set(entries).size() > 1, "the tails took one entry");
					else must(world.trace.durableWrites(sent) > 0, "the tails were not spilled");
					same(old.writes({ since }), 0, "the number of saves");
					joinAll(fresh).forEach((profile, place) => sameData(profile.data, played(place)));
				});
			});

			for (const weekly of [false, true]) {
				it(`shares ${weekly ? "a weekly" : "an all-time"} leaderboard with that version`, () => {
					simulate({}, (world) => {
						const tops = builds.map((build, place) => {
							const host = new MixedGame(world, build);
							const board = host.run(() =>
								host.baton.leaderboard(host.driver, "Coins", (data) => data.coins, { weekly }),
							);
							const { player, profile } = host.attach().join(7 + place);
							host.change(profile, (data) => plus(data, place + 1));
							host.server.leave(player);
							return () => host.run(() => board.top(10)).unwrap();
						});
						world.wait(30);
						for (const top of tops)
							sameData(
								top().map(({ userId, value }) => `${userId}: ${value}`),
								["8: 102", "7: 101"],
							);
					});
				});
			}
		});
	}
};
