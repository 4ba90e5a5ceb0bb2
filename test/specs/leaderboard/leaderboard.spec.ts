import { leaderboard } from "../../../src/leaderboard/leaderboard";
import { eraseUser } from "../../../kit/cloud/erasure";
import { simulate } from "../../../kit/cloud/simulate";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { failureOf, must, same, thrownBy } from "../assertions";
import { Arena, SUNDAY, withArena } from "./arena";

export = () => {
	describe("a leaderboard", () => {
		it("ranks players who are offline, the highest first", () => {
			withArena({}, (arena) => {
				arena.visit(7, 3.7);
				arena.visit(8, 5);
				arena.visit(9, -1);
				same(arena.places(), "8: 5, 7: 3", "the board");
				same(arena.places(1), "8: 5", "its first place");
			});
		});

		it("costs one write for each player and minute, however often the data are saved", () => {
			withArena({}, (arena, world) => {
				const { profile } = arena.join(7);
				const since = world.now();
				for (let coins = 1; coins <= 50; coins++) {
					arena.set(profile, coins).unwrap();
					arena.save(profile).unwrap();
					world.wait(2);
				}
				world.wait(120);
				const writes = world.trace.select({ op: "SetAsync", store: "Coins", since });
				expect(writes.size() <= 3).to.equal(true);
				same(arena.places(), "7: 50", "the board");
			});
		});

		it("caches the result of top for a minute", () => {
			withArena({}, (arena, world) => {
				arena.visit(7, 3);
				arena.places();
				arena.visit(7, 4);
				same(arena.places(), "7: 3", "the board within the minute");
				world.wait(60);
				same(arena.places(), "7: 4", "the board after it");
				expect(
					world.trace
						.select({ op: "GetSortedAsync" })
						.filter(({ store }) => store !== ROSTER_NAME)
						.size(),
				).to.equal(2);
			});
		});

		it("with weekly starts empty each week, and top can still read the previous week [long]", () => {
			withArena({ weekly: true }, (arena, world) => {
				arena.visit(7, 9);
				arena.visit(8, 5);
				same(arena.places(), "7: 9, 8: 5", "the board on Sunday");
				world.wait(3600);
				arena.visit(7, 2);
				same(arena.places(), "7: 2", "this week's");
				same(arena.places(10, 1), "7: 9, 8: 5", "last week's");
			});
		});

		it("removes a user who is erased", () => {
			withArena({ weekly: true }, (arena, world) => {
				arena.visit(7, 9);
				arena.run(() => arena.driver.erase(7)).unwrap();
				world.wait(2);
				same(arena.places(), "", "the board");
			});
		});

		for (const [by, weekly] of [
			["Roblox", false],
			["Roblox", true],
			["another server", false],
		] as const) {
			it(`does not list an online player again after ${by} has erased them (${weekly ? "weekly" : "all time"})`, () => {
				withArena({ weekly }, (arena, world) => {
					const elsewhere = new Arena(world, { weekly });
					const { profile } = arena.join(7);
					arena.set(profile, 9).unwrap();
					arena.save(profile).unwrap();
					world.wait(2);
					same(arena.places(), "7: 9", "the board before");
					// This score is written later than the user is erased.
					arena.set(profile, 10).unwrap();
					arena.save(profile).unwrap();
					const { driver, board } = arena;
					if (by === "Roblox") eraseUser(world, 7, [driver.erasureTemplate(), ...board.erasureTemplates()]);
					else elsewhere.run(() => elsewhere.driver.erase(7)).unwrap();
					arena.set(profile, 11).unwrap();
					// Nobody tells this server what Roblox has erased: its next save finds out.
					world.waitUntil(() => !profile.active, by === "Roblox" ? 1000 : 5);
					same(arena.server.kicks[0]?.message, "Your data was erased.", "what the player reads");
					world.wait(120);
					expect(arena.record()).to.equal(undefined);
					same(arena.places(), "", "the board");
				});
			});
		}

		it("retries failed writes until an outage ends, and warns once", () => {
			withArena({}, (arena, world) => {
				const fault = {
					service: "DataStore",
					store: "Coins",
					effect: "failBefore",
					until: world.now() + 200,
				} as const;
				world.faults.add(fault);
				arena.visit(7, 3);
				expect(failureOf(arena.run(() => arena.board.top(10))).type).to.equal("roblox");
				world.wait(300);
				same(arena.places(), "7: 3", "the board");
				expect(arena.warned('the leaderboard "Coins" cannot be written')).to.equal(1);
			});
		});

		it("rewrites a returning player's earlier score if another server has changed it in between", () => {
			simulate({ startTime: SUNDAY }, (world) => {
				const [a, b] = [new Arena(world), new Arena(world)];
				const stay = (at: Arena, coins: number) => {
					const { player, profile } = at.join(7);
					at.set(profile, coins).unwrap();
					at.save(profile).unwrap();
					world.wait(70);
					at.server.leave(player);
					at.waitUntilFree();
					world.wait(70);
				};
				stay(a, 5);
				stay(b, 9);
				stay(a, 5);
				same(a.places(), "7: 5", "the board");
			});
		});

		it("with weekly lists a player in the new week who stays online with an unchanged score [long]", () => {
			simulate({ startTime: SUNDAY }, (world) => {
				const a = new Arena(world, { weekly: true });
				const { profile } = a.join(7);
				a.set(profile, 9).unwrap();
				a.save(profile).unwrap();
				world.wait(3700);
				a.set(profile, 10).unwrap();
				a.set(profile, 9).unwrap();
				a.save(profile).unwrap();
				world.wait(70);
				same(a.places(), "7: 9", "the board");
			});
		});

		it("ends with the latest score if that changes back while a slow write is in flight", () => {
			simulate({ startTime: SUNDAY }, (world) => {
				const a = new Arena(world);
				const { player, profile } = a.join(7);
				a.set(profile, 9).unwrap();
				a.save(profile).unwrap();
				world.wait(70);
				world.faults.add({
					service: "DataStore",
					store: "Coins",
					op: "SetAsync",
					effect: "delay",
					seconds: 10,
					count: 1,
				});
				a.set(profile, 10).unwrap();
				a.save(profile).unwrap();
				world.wait(3);
				a.set(profile, 9).unwrap();
				a.server.leave(player);
				world.wait(200);
				same(a.places(), "7: 9", "the board");
			});
		});

		it("retries a write that hangs, and still writes other players' scores", () => {
			simulate({ startTime: SUNDAY }, (world) => {
				const a = new Arena(world);
				world.faults.add({ service: "DataStore", store: "Coins", op: "SetAsync", effect: "hang", count: 1 });
				const { profile } = a.join(7);
				a.set(profile, 9).unwrap();
				a.save(profile).unwrap();
				world.wait(10);
				const other = a.join(8).profile;
				a.set(other, 5).unwrap();
				a.save(other).unwrap();
				world.wait(200);
				same(a.places(), "7: 9, 8: 5", "the board");
			});
		});

		it("returns from top even if its read hangs, and so does the next call", () => {
			simulate({ startTime: SUNDAY }, (world) => {
				const a = new Arena(world);
				world.faults.add({
					service: "DataStore",
					store: "Coins",
					op: "GetSortedAsync",
					effect: "hang",
					count: 1,
				});
				const first = a.start(() => a.board.top(1));
				world.wait(60);
				const second = a.start(() => a.board.top(1));
				world.wait(60);
				must(first.answer !== undefined && second.answer !== undefined, "never answered");
			});
		});

		it("throws for an empty name, a count over 100, or weeksAgo without weekly", () => {
			withArena({}, ({ driver, board }) => {
				thrownBy(() => leaderboard(driver, "", () => 1), "the name of a leaderboard");
				thrownBy(() => board.top(101), "a count from 1 to 100");
				thrownBy(() => board.top(1, 1), "weeksAgo");
			});
		});
	});
};
