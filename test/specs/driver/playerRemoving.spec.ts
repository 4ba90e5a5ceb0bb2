import { Cloud } from "../../../kit/api";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { Switches } from "../../../kit/cloud/switches";
import { escrow, leaderboard, receipts, trade } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { must, same } from "../assertions";
import { Coins, Game, playWith } from "../game";
import { receiptOf } from "../receipts/shop";

/** `isEarly`: the game connects its handler before `attach`. */
type Setting = readonly [isEarly: boolean, switches: Partial<Switches>];

const SETTINGS = new Array<Setting>();
for (const isEarly of [true, false]) {
	for (const deferredSignals of [true, false]) {
		for (const handlerOrder of ["newestFirst", "oldestFirst"] as const) {
			SETTINGS.push([isEarly, { deferredSignals, handlerOrder }]);
		}
	}
}

/** Plays `body` on a server whose game has that handler. `prepare` runs before `attach`, and returns the handler. */
function withHandler(
	[isEarly, switches]: Setting,
	prepare: (lobby: Game) => (player: Player) => unknown,
	body: (lobby: Game) => void,
): void {
	playWith({ attach: false, switches }, (lobby) => {
		const handler = lobby.run(() => prepare(lobby));
		if (!isEarly) lobby.attach();
		lobby.run(() => lobby.server.platform.players.PlayerRemoving.Connect(handler));
		if (isEarly) lobby.attach();
		body(lobby);
	});
}

const payFive = (lobby: Game) => (player: Player) => lobby.driver.profileOf(player)?.edit((data) => (data.coins += 5));

/** Lets user 7 come and go, and returns the coins that a later load finds. */
function visit(lobby: Game): number {
	lobby.server.leave(lobby.join().player);
	lobby.world.wait(10);
	lobby.waitUntilFree();
	return lobby.join().profile.data.coins;
}

export = () => {
	for (const setting of SETTINGS) {
		const [isEarly, switches] = setting;
		const signals = `${switches.deferredSignals === true ? "deferred" : "immediate"} signals, ${switches.handlerOrder}`;
		describe(`a PlayerRemoving handler connected ${isEarly ? "before" : "after"} attach, with ${signals}`, () => {
			it("has its edit stored by the release, which begins in the same frame", () => {
				withHandler(setting, payFive, (lobby) => {
					const { player, profile } = lobby.join();
					const since = lobby.world.now();
					let releasedAt: number | undefined;
					profile.onReleasing(() => (releasedAt = lobby.world.now()));
					lobby.server.leave(player);
					lobby.waitUntilFree();
					same(releasedAt, since, "the moment of the release");
					same(`${lobby.coins()} ${lobby.writes({ since })}`, "5 1", "coins and writes");
					same(lobby.driver.profileOf(player), undefined, "the profile");
				});
			});

			for (const order of ["removingFirst", "closeFirst", "interleaved"] as Array<ShutdownOrder>) {
				it(`has its edits stored at a shutdown: ${order}`, () => {
					withHandler(setting, payFive, (lobby) => {
						const users = new Array<number>(50, 0).map((_, index) => index + 1);
						for (const coming of users.map((user) => lobby.coming(user))) coming.wait();
						lobby.server.shutdown({ order });
						for (const key of users.map((user) => `Player_${user}`))
							same(`${lobby.coins(key)} ${lobby.lock(key)}`, "5 nil", `coins and lock of ${key}`);
					});
				});
			}

			it("gets the profile from waitForProfile, and its edit reaches a leaderboard", () => {
				let top: (() => number | undefined) | undefined;
				withHandler(
					setting,
					({ driver }) => {
						const board = leaderboard(driver, "Coins", ({ coins }) => coins);
						top = () => board.top(1).unwrap()[0]?.value;
						return (player) =>
							driver
								.waitForProfile(player)
								.unwrap()
								.edit((data) => (data.coins += 5));
					},
					(lobby) => same(`${visit(lobby)} ${lobby.run(top!)}`, "5 5", "coins and score"),
				);
			});

			const COMMITS: Record<string, (lobby: Game) => (player: Player) => unknown> = {
				"a trade": ({ driver }) => {
					const other = driver.load(8).unwrap();
					const gift = (mine: Coins, yours: Coins): [Coins, Coins] => [{ coins: mine.coins + 5 }, yours];
					return (player) => trade(driver.profileOf(player)!, other, gift).unwrap();
				},
				"a receipt": ({ driver }) => {
					const process = receipts(driver, { [receiptOf().ProductId]: () => ({ coins: 5 }) });
					return () => process(receiptOf());
				},
				"an escrow": (lobby) => {
					const prize = escrow(lobby.driver, lobby.newDriver({ name: "Banks" }), "prize", {
						take: () => true,
						decide: () => true,
						give: (data) => {
							data.coins += 5;
						},
						refund: () => {},
					});
					return (player) => prize.run(lobby.driver.profileOf(player)!, "Bank", true);
				},
			};
			for (const name of ["a trade", "a receipt", "an escrow"]) {
				// With deferred signals the buyer is gone by then, so the receipt is left for the next join.
				if (name === "a receipt" && switches.deferredSignals === true) continue;
				it(`can begin ${name}`, () => {
					withHandler(setting, COMMITS[name], (lobby) => {
						visit(lobby);
						lobby.world.wait(5);
						same(lobby.driver.get(7)!.data.coins, 5, "the coins");
					});
				});
			}

			it("edits and ends a session of the drop-in", () => {
				let start: (() => unknown) | undefined;
				withHandler(
					setting,
					({ server }) => {
						const store = create(server.platform).New("Old", { coins: 0 });
						const profile = store.StartSessionAsync("a");
						start = () => store.StartSessionAsync("a").Data.coins;
						return () => {
							profile.Data.coins += 5;
							profile.EndSession();
						};
					},
					(lobby) => {
						visit(lobby);
						same(lobby.run(start!), 5, "the coins");
					},
				);
			});

			it("sees its edit in leaderstats", () => {
				const cloud = new Cloud({ services: "fast", switches });
				const server = cloud.startServer({ scripts: false });
				const baton = server.require<typeof import("../../../src")>("ServerScriptService/Baton/src");
				const driver = server.run(() => new baton.DataDriver({ name: "PlayerData", defaults: { coins: 0 } }));
				let [stat, seen]: [NumberValue?, number?] = [];
				const connect = () =>
					driver.platform.players.PlayerRemoving.Connect((player) => {
						driver.profileOf(player)?.edit((data) => (data.coins += 5));
						seen = stat!.Value;
					});
				server.run(() => {
					if (isEarly) connect();
					driver.attach();
					baton.leaderstats(driver, { Coins: ({ coins }) => coins });
					baton.replicate(driver, ({ coins }) => ({ coins }));
					if (!isEarly) connect();
				});
				const ann = server.join(1);
				same(ann.replica("PlayerData").coins, 0, "the replica");
				stat = ann.player.FindFirstChild("leaderstats")!.FindFirstChild("Coins") as NumberValue;
				ann.leave();
				cloud.wait(2);
				same(`${seen} ${server.server.warnings.size()}`, "5 0", "the stat, and the warnings");
			});
		});
	}

	it("a shutdown waits 1 s for players to leave before releasing them, and driver.close does not wait", () => {
		for (const [how, wanted] of [
			["shutdown", 1],
			["close", 0],
		] as const) {
			playWith({}, (lobby, world) => {
				let waited = math.huge;
				const { profile } = lobby.join();
				const since = world.now();
				profile.onReleasing(() => (waited = world.now() - since));
				if (how === "close") lobby.run(() => lobby.driver.close()).unwrap();
				else lobby.server.shutdown({ order: "closeOnly" });
				must(math.abs(waited - wanted) < 0.06, `${how} has waited for ${waited} s`);
				same(lobby.lock(), undefined, "the lock");
			});
		}
	});

	it("during a shutdown, lockless profiles accept edits for as long as players' profiles do", () => {
		playWith({}, (lobby, world) => {
			const guilds = lobby.another("Guilds");
			const guild = lobby.run(() => guilds.driver.lockless("Guild")).unwrap();
			const { profile } = lobby.join();
			lobby.server.task.delay(0.5, () => {
				profile.increment("coins", -5);
				guild.increment("coins", 5);
			});
			lobby.server.shutdown({ order: "closeOnly" });
			same(`${lobby.coins()} ${guilds.coins("Guild")} ${world.threadErrors.size()}`, "-5 5 0", "the gift");
		});
	});

	it("players who leave one by one delay a shutdown's remaining releases by at most 3 s", () => {
		playWith({}, (lobby, world) => {
			const stays = [1, 2, 3, 4, 5, 6, 7, 8].map((user) => lobby.join(user));
			const since = world.now();
			let waited = math.huge;
			stays[7].profile.onReleasing(() => (waited = world.now() - since));
			stays.forEach(({ player }, index) => world.after(0.7 * (index + 1), () => lobby.server.leave(player)));
			lobby.server.shutdown({ order: "closeOnly" });
			must(math.abs(waited - 3) < 0.06, `the last one has waited for ${waited} s`);
		});
	});
};
