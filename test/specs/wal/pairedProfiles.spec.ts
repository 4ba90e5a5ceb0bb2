import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile, trade, transaction } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { same } from "../assertions";
import { keyOf } from "../commits/petShop";
import { Coins, Game, playWith, SETTLE_SECONDS, STORE } from "../game";
import { ANN, BOB, CAT, freezeAndHop, playGifts } from "./gifts";

const PLOTS = "Plots";

interface Scene {
	readonly world: World;
	readonly home: Game;
	readonly wallet: Profile<Coins>;
	readonly plot: Profile<Coins>;
	/** The drivers of the server to which Ann hops, by store. */
	readonly away: Record<string, Game>;
	readonly bystander: Profile<Coins>;
	/** Starts a trade between Bob and Cat. */
	readonly startTrade: () => void;
}

interface Story {
	/** Runs right before the freeze. May yield. */
	readonly before?: (scene: Scene) => void;
	/** Runs during the freeze. May yield. */
	readonly during?: (scene: Scene) => void;
	/** Runs as the server wakes. May yield. */
	readonly afterwards?: (scene: Scene) => void;
	/** Runs first in the handler of Bob's wallet. */
	readonly onLeave?: (scene: Scene) => void;
	/** How long the game's own `onSessionEnd` waits before it kicks, in seconds. */
	readonly kickSeconds?: number;
	/** Whether the game loads the plot by its key, and releases it in `PlayerRemoving`. */
	readonly isUnattached?: boolean;
}

/**
 * At Bob's leave, one handler empties the till of his plot, and another pays its 1,000 coins into his wallet. The server
 * freezes, and Ann hops. Returns the till and the wallet as a later server loads them.
 */
function afterRewind({ before, during, afterwards, onLeave, kickSeconds, isUnattached }: Story): string {
	let found!: string;
	let kickLater!: (player: Player) => void;
	const driver = kickSeconds === undefined ? {} : { onSessionEnd: (player: Player) => kickLater(player) };
	playWith({ profile: "live", maxSeconds: 2000, driver }, (home, world) => {
		kickLater = (player) => world.after(kickSeconds!, () => home.server.leave(player));
		const [plots, other] = [home.another(PLOTS), new Game(world).attach()];
		if (!isUnattached) plots.attach();
		const away = { [STORE]: other, [PLOTS]: other.another(PLOTS) };
		const [ann, bob, cat] = [home.join(ANN), home.join(BOB), home.join(CAT)];
		const wallet = bob.profile;
		const plot = isUnattached ? plots.run(() => plots.driver.load(keyOf(BOB)).unwrap()) : plots.profile(bob.player);
		const releasePlot = (player: Player): unknown => player === bob.player && plot.release();
		// Connect right after the last load, so that the game's handler is newer than Baton's.
		if (isUnattached)
			home.driver.onReady.connect(() => home.server.platform.players.PlayerRemoving.Connect(releasePlot));
		const startTrade = (): unknown =>
			home.start(() => trade(wallet, cat.profile, (a, b) => [{ ...a }, { coins: b.coins + 1 }]));
		const scene: Scene = { world, home, wallet, plot, away, bystander: home.join(4).profile, startTrade };
		plots.set(plot, 1000).unwrap();
		world.wait(SETTLE_SECONDS);
		plot.onReleasing(() => plot.set("coins", 0));
		wallet.onReleasing(() => {
			onLeave?.(scene);
			wallet.increment("coins", 1000);
		});
		before?.(scene);
		for (const { profile } of [ann, bob]) home.earn(profile, 1);
		home.server.pause();
		home.server.leave(ann.player);
		other.join(ANN);
		during?.(scene);
		home.server.resume();
		afterwards?.(scene);
		world.wait(300);
		const last = new Game(world).attach();
		const lastPlots = last.another(PLOTS).attach();
		const { player, profile } = last.joinUntilIn(BOB);
		found = `${lastPlots.profile(player).data.coins} ${profile.data.coins}`;
	});
	return found;
}

/** Returns a step in which another server takes Bob's lock in `store`, although he stays. */
function takeLock(store: string): (scene: Scene) => void {
	return ({ away: { [store]: other } }) => other.run(() => other.driver.load(keyOf(BOB)).unwrap().release());
}

const [PAID, UNPAID] = ["0 1000", "1000 0"];

export = () => {
	describe("rule T3.8: a rewind of a payout between one player's two profiles", () => {
		for (const isUnattached of [false, true]) {
			const how = isUnattached ? "loaded by its key" : "attached";
			it(`keeps both halves if the plot is ${how}`, () =>
				same(afterRewind({ isUnattached }), PAID, "the till and the wallet"));

			it(`keeps neither half if the till has just changed, and the plot is ${how}`, () => {
				const before = ({ home, plot }: Scene): unknown => home.earn(plot, 1);
				same(afterRewind({ before, isUnattached }), UNPAID, "the till and the wallet");
			});
		}

		for (const store of [PLOTS, STORE]) {
			for (const [seconds, expected] of [
				[3.5, UNPAID],
				[15, PAID],
			] as const) {
				it(`is atomic if the releases in ${store} fail, and the server crashes after ${seconds} s`, () => {
					const afterwards = ({ home: { server }, world }: Scene): void => {
						world.faults.add({
							service: "DataStore",
							op: "UpdateAsync",
							store,
							server,
							effect: "failBefore",
						});
						world.wait(seconds);
						server.crash();
					};
					same(afterRewind({ afterwards }), expected, "the till and the wallet");
				});
			}
		}

		it("keeps both halves if the game kicks late, and only the wallet has unlogged changes [long]", () => {
			for (const kickSeconds of [0.5, 1.5, 2.2, 2.5, 3, 10])
				same(afterRewind({ kickSeconds }), PAID, `the till and the wallet after ${kickSeconds} s`);
		});

		for (const store of [PLOTS, STORE]) {
			it(`keeps neither half if another server takes only the lock in ${store}`, () => {
				for (const isUnattached of [false, true])
					same(afterRewind({ during: takeLock(store), isUnattached }), UNPAID, "the till and the wallet");
			});
		}

		it("keeps neither half if another server takes only one of a drop-in's locks", () => {
			simulate({ profile: "live", maxSeconds: 2000 }, (world) => {
				const start = () => {
					const server = world.startServer();
					const library = server.run(() => create(server.platform));
					const open = (store: string, Steal = false) =>
						server.run(() => library.New(store, { coins: 0 }).StartSessionAsync(keyOf(BOB), { Steal }));
					return { server, open };
				};
				const [home, away] = [start(), start()];
				const bob = home.server.join(BOB);
				const [wallet, plot] = [home.open(STORE), home.open(PLOTS)];
				home.server.run(() => {
					plot.Data.coins = 1000;
					plot.Save();
					plot.OnLastSave.Connect(() => (plot.Data.coins = 0));
					wallet.OnLastSave.Connect(() => (wallet.Data.coins += 1000));
					plot.OnSessionEnd.Connect(() => bob.Kick());
					home.server.platform.players.PlayerRemoving.Connect(() => wallet.EndSession());
				});
				world.wait(SETTLE_SECONDS);
				home.server.run(() => [wallet, plot].forEach(({ Data }) => (Data.coins += 1)));
				home.server.pause();
				world.wait(15);
				// `Steal` sends no release request, so the plot's listener never runs.
				const till = away.open(PLOTS, true).Data.coins;
				home.server.resume();
				world.wait(60);
				same(`${till} ${away.open(STORE).Data.coins}`, UNPAID, "the till and the wallet");
			});
		});

		for (const [how, plotKey, leaveSeconds] of [
			["a drop-in's plot names no user", "Meadow", undefined],
			["a drop-in's player has left before the freeze", keyOf(BOB), 0.5],
		] as const) {
			it(`keeps neither half if the till has just changed, and ${how}`, () =>
				playGifts("drop-in", (scene) => {
					const { home, away, world } = scene;
					const open = ({ server }: typeof home, store: string, key: string) =>
						server.run(() => create(server.platform).New(store, { coins: 0 }).StartSessionAsync(key));
					home.server.platform.players.PlayerRemoving.Connect(({ UserId }) => {
						if (UserId !== BOB) return;
						for (const profile of [plot, wallet]) {
							if (leaveSeconds !== undefined) home.server.task.wait(leaveSeconds);
							profile.EndSession();
						}
					});
					const [wallet, plot] = [open(home, "Wallets", keyOf(BOB)), open(home, PLOTS, plotKey)];
					home.server.run(() => {
						plot.Data.coins = 1000;
						plot.Save();
						plot.OnLastSave.Connect(() => (plot.Data.coins = 0));
						wallet.OnLastSave.Connect(() => (wallet.Data.coins += 1000));
					});
					world.wait(SETTLE_SECONDS);
					if (leaveSeconds !== undefined) home.leave(BOB);
					world.wait(0.1);
					home.edit(ANN, (data) => (data.coins += 1));
					home.server.run(() => [wallet, plot].forEach(({ Data }) => (Data.coins += 1)));
					freezeAndHop(scene, ANN);
					world.wait(60);
					const [till, coins] = [open(away, PLOTS, plotKey), open(away, "Wallets", keyOf(BOB))];
					same(`${till.Data.coins} ${coins.Data.coins}`, UNPAID, "the till and the wallet");
				}));
		}

		it("keeps both halves beside an unsent trade, even if a handler calls release", () => {
			const story: Story = {
				afterwards: ({ startTrade }) => startTrade(),
				onLeave: ({ wallet }) => wallet.release(),
			};
			same(afterRewind(story), PAID, "the till and the wallet");
		});

		it("keeps both halves if a transaction of the plot starts after the kick", () => {
			const afterwards = ({ world, home, plot, bystander }: Scene): void => {
				world.waitUntil(() => home.server.kicks.some(({ userId }) => userId === BOB), 30);
				home.start(() => transaction([plot, bystander], (context) => context.set(bystander, { coins: 1 })));
			};
			same(afterRewind({ afterwards }), PAID, "the till and the wallet");
		});

		it("keeps neither half if a half-written trade delays the wallet's handler", () => {
			const before = ({ world, home, startTrade }: Scene): void => {
				const write = { store: STORE, key: keyOf(BOB) };
				const since = world.now();
				startTrade();
				world.waitUntil(() => home.writes({ ...write, since }) > 0);
				home.fault({ ...write, op: "UpdateAsync", count: 1, effect: "delay", seconds: 8 });
			};
			same(afterRewind({ before }), UNPAID, "the till and the wallet");
		});

		it("keeps neither half if the wallet's handler runs later, and edits another player", () => {
			const story: Story = {
				afterwards: ({ startTrade }) => startTrade(),
				onLeave: ({ bystander }) => bystander.increment("coins", 1),
			};
			same(afterRewind(story), UNPAID, "the till and the wallet");
		});
	});
};
