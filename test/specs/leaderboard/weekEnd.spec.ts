import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must, same } from "../assertions";
import { Arena, BANNED, SUNDAY } from "./arena";

const MIDNIGHT = SUNDAY + 3600;
const WEEKLY = { weekly: true };

/** Plays `body` on a server with a weekly board, which starts so many seconds before the week ends. */
function before(seconds: number, body: (arena: Arena, world: World) => void): void {
	simulate({ startTime: MIDNIGHT - seconds, maxSeconds: math.huge }, (world) =>
		body(new Arena(world, WEEKLY), world),
	);
}

function waitUntil(world: World, secondsPastMidnight: number): void {
	world.wait(MIDNIGHT + secondsPastMidnight - world.cloudTime());
}

/** Last week's list and this week's, as a new server reads them once things are quiet. */
function lists(world: World): string {
	world.wait(130);
	const reader = new Arena(world, WEEKLY);
	return `${reader.places(100, 1)} | ${reader.places(100)}`;
}

/** User 7 earns 290 coins, which are not saved, and the server crashes 30 s before the week ends. */
function crashOnSunday(arena: Arena, world: World): void {
	const { profile } = arena.join(7);
	waitUntil(world, -40);
	arena.set(profile, 290).unwrap();
	waitUntil(world, -30);
	arena.server.crash();
	same(arena.coins(), 0, "the stored coins");
}

export = () => {
	describe("a weekly leaderboard after a crash", () => {
		it("counts recovered changes for the old week if the player rejoins in the new one", () => {
			before(330, (arena, world) => {
				crashOnSunday(arena, world);
				waitUntil(world, 10);
				const monday = new Arena(world, WEEKLY);
				const { profile } = monday.joinUntilIn(7);
				monday.set(profile, 3).unwrap();
				monday.release(profile).unwrap();
				same(lists(world), "7: 290 | 7: 3", "the lists");
			});
		});

		for (const [start, wanted] of [
			[60, "7: 290 | "],
			[7200, " | 7: 290"],
		] as const) {
			it(`lists a score recovered in the background in the right week, if the player joined ${start} s before the week's end [long]`, () => {
				before(start, (arena, world) => {
					const { profile } = arena.join(7);
					world.wait(20);
					arena.set(profile, 290).unwrap();
					world.wait(10);
					arena.server.crash();
					new Arena(world, WEEKLY).waitUntilFree(undefined, 3600);
					same(lists(world), wanted, "the lists");
				});
			});
		}

		for (const [sent, wanted] of [
			[-20, " | "],
			[5, "7: 290 | "],
		] as const) {
			it(`applies a score-clearing message to the old week only if it was sent in that week (${sent} s past its end)`, () => {
				before(330, (arena, world) => {
					const other = new Arena(world, WEEKLY);
					crashOnSunday(arena, world);
					waitUntil(world, sent);
					other.send(7, BANNED);
					waitUntil(world, 10);
					other.joinUntilIn(7);
					same(lists(world), wanted, "the lists");
				});
			});
		}

		it("recovers the old week's unwritten final scores, although the game has already reset the data [long]", () => {
			before(100, (arena, world) => {
				const users = [1, 2, 3, 4, 5, 6];
				const profiles = users.map((user) => arena.join(user).profile);
				waitUntil(world, -10);
				profiles.forEach((profile, index) => arena.set(profile, 10 - index).unwrap());
				waitUntil(world, 0);
				for (const profile of profiles) arena.set(profile, BANNED).unwrap();
				waitUntil(world, 5);
				arena.server.crash();
				const monday = new Arena(world, WEEKLY);
				for (const user of users) monday.joinUntilIn(user);
				same(lists(world), "1: 10, 2: 9, 3: 8, 4: 7, 5: 6, 6: 5 | ", "the lists");
			});
		});

		it("does not list a profile that was opened with driver.load instead of by a join", () => {
			before(330, (arena, world) => {
				const profile = arena.load();
				waitUntil(world, -40);
				arena.set(profile, 290).unwrap();
				waitUntil(world, -30);
				arena.server.crash();
				waitUntil(world, 10);
				same(new Arena(world, WEEKLY).load(undefined, { waitForLock: true }).data.coins, 290, "the coins");
				same(lists(world), " | ", "the lists");
			});
		});

		it("does not cause a migration that mutates its argument to be applied twice", () => {
			before(330, (arena, world) => {
				crashOnSunday(arena, world);
				waitUntil(world, 10);
				const migrate = (stored: unknown) => {
					(stored as { coins: number }).coins *= 2;
					return stored;
				};
				const monday = new Arena(world, WEEKLY, { driver: { migrations: [{ name: "doubled", migrate }] } });
				same(monday.arrive(7).profile?.data.coins, 580, "the coins");
			});
		});

		it("leaves a log from which the last release can recover the player's changes", () => {
			before(330, (arena, world) => {
				const old = new Arena(world, WEEKLY, { build: "released" });
				crashOnSunday(arena, world);
				same(old.joinUntilIn(7).profile.data.coins, 290, "the coins");
			});
		});
	});

	describe("a weekly leaderboard at the end of a week", () => {
		it("spreads the writes of 40 players' final scores over a minute [long]", () => {
			before(100, (arena, world) => {
				const profiles = new Array<ReturnType<Arena["load"]>>();
				for (const user of $range(1, 40)) profiles.push(arena.join(user).profile);
				waitUntil(world, -10);
				for (const profile of profiles) arena.set(profile, 5).unwrap();
				waitUntil(world, 62);
				const perSecond = new Map<number, number>();
				for (const { at } of world.trace.select({ op: "SetAsync", store: "Coins_1" })) {
					if (at >= 90) perSecond.set(math.floor(at), (perSecond.get(math.floor(at)) ?? 0) + 1);
				}
				const counts = [...perSecond].map(([, count]) => count);
				must(counts.size() >= 20 && math.max(...counts) <= 5, `the writes in a second are ${counts.join()}`);
				same(new Arena(world, WEEKLY).places(100, 1).gsub(": 5", "")[1], 40, "the final scores");
			});
		});

		for (const how of ["saves", "closes"] as const) {
			it(`writes a final score at once if the server ${how}`, () => {
				before(100, (arena, world) => {
					const { profile } = arena.join(7);
					waitUntil(world, -10);
					arena.set(profile, 290).unwrap();
					waitUntil(world, 0);
					arena.set(profile, 0).unwrap();
					if (how === "closes") arena.server.shutdown();
					else arena.save(profile).unwrap();
					world.wait(1);
					same(new Arena(world, WEEKLY).places(100, 1), "7: 290", "last week's list");
				});
			});
		}
	});
};
