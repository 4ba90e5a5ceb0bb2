import { simulate } from "../../../kit/cloud/simulate";
import { leaderboard, Profile } from "../../../src";
import { must, same } from "../assertions";
import { Coins, Game, KEY, play, playWith, USER } from "../game";

function loadPlots(lobby: Game, count: number): Array<Profile<Coins>> {
	return table.create(count, 0).map((_, index) => lobby.load(`Plot_${index}`));
}

/** Lets each profile earn a coin a second. */
function earnFor(lobby: Game, profiles: ReadonlyArray<Profile<Coins>>, seconds: number): void {
	for (const _ of $range(1, seconds / 5)) {
		for (const profile of profiles) lobby.earn(profile, 5);
		lobby.world.wait(5);
	}
}

export = () => {
	describe("a driver that only calls load", () => {
		it("saves a changed profile about every minute, so that fetch and leaderboards stay current", () => {
			playWith({ attach: false }, (lobby, world) => {
				const board = lobby.run(() => leaderboard(lobby.driver, "Richest", ({ coins }) => coins));
				earnFor(lobby, [lobby.load(KEY, { userIds: [USER] })], 400);
				const other = new Game(world);
				const { coins } = other.run(() => other.driver.lockless(KEY).unwrap().fetch().unwrap());
				must(coins >= 335, `fetch finds ${coins} of 400 coins`);
				const [{ value }] = lobby.run(() => board.top(1).unwrap());
				must(value >= 335, `the score is ${value}`);
			});
		});

		it("still logs the changes between its saves", () => {
			playWith({ attach: false }, (lobby, world) => {
				earnFor(lobby, [lobby.load()], 130);
				must(lobby.coins()! < 130, "the record has every coin");
				lobby.server.crash();
				same(new Game(world).load(KEY, { waitForLock: true }).data.coins, 130, "the coins");
			});
		});

		for (const players of [1, 3]) {
			const limit = 5 + 2 * players;
			it(`shares ${limit} saves a minute among all drivers and profiles, with ${players} players`, () => {
				playWith({ attach: false }, (lobby, world) => {
					for (const user of $range(1, players)) lobby.server.join(user);
					const drivers = [lobby, lobby.another("Farms")];
					const plots = [...loadPlots(drivers[0], 4 + players), ...loadPlots(drivers[1], 4 + players)];
					for (const minute of $range(1, 4)) {
						const since = world.now();
						earnFor(lobby, plots, 60);
						same(drivers[0].writes({ since }) + drivers[1].writes({ since }), limit, `minute ${minute}`);
					}
					for (const driver of drivers)
						for (const { key } of plots) must(driver.coins(key)! >= 115, `${key} has ${driver.coins(key)}`);
				});
			});
		}

		it("does not save an unchanged profile", () => {
			playWith({ attach: false }, (lobby, world) => {
				lobby.load();
				world.wait(200);
				same(lobby.writes(), 1, "the writes");
			});
		});

		it("does not autosave a profile of 1 MB every minute", () => {
			const defaults = { coins: 0, terrain: string.rep("x", 1_000_000) };
			playWith<Coins>({ attach: false, driver: { defaults } }, (lobby) => {
				const plot = lobby.load();
				lobby.save(plot).unwrap();
				earnFor(lobby, [plot], 130);
				same(lobby.coins(), 0, "the stored coins");
			});
		});

		it("autosaves every minute only while the request budget is enough to release every profile", () => {
			simulate({}, (world) => {
				const server = world.startServer();
				let left = 14;
				rawset(server.platform.dataStores, "GetRequestBudgetForRequestType", () => left);
				const lobby = new Game(world, { on: server });
				const [plot] = loadPlots(lobby, 10);
				earnFor(lobby, [plot], 130);
				same(lobby.coins(plot.key), 0, "the stored coins");
				left = 60;
				world.wait(62);
				same(lobby.coins(plot.key), 130, "the stored coins with more budget");
			});
		});
	});

	it("an attached driver does not autosave a profile from load every minute", () => {
		play((lobby) => {
			earnFor(lobby, [lobby.load()], 200);
			same(lobby.coins(), 0, "the stored coins");
		});
	});
};
