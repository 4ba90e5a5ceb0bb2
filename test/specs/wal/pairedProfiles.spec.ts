import { World } from "../../../kit/cloud/world";
import { Profile, trade } from "../../../src";
import { same } from "../assertions";
import { keyOf } from "../commits/petShop";
import { Coins, Game, playWith, SETTLE_SECONDS, STORE } from "../game";
import { ANN, BOB, CAT } from "./gifts";

const PLOTS = "Plots";

interface Scene {
	readonly world: World;
	readonly home: Game;
	readonly wallet: Profile<Coins>;
	readonly plot: Profile<Coins>;
	readonly bystander: Profile<Coins>;
	/** Starts a trade between Bob and Cat. */
	readonly startTrade: () => void;
}

interface Story {
	/** Runs right before the freeze. May yield. */
	readonly before?: (scene: Scene) => void;
	/** Runs as the server wakes. May yield. */
	readonly afterwards?: (scene: Scene) => void;
	/** Runs first in the handler of Bob's wallet. */
	readonly onLeave?: (scene: Scene) => void;
}

/**
 * At Bob's leave, one handler empties the till of his plot, and another pays its 1,000 coins into his wallet. The server
 * freezes, and Ann hops. Returns the till and the wallet as a later server loads them.
 */
function afterRewind({ before, afterwards, onLeave }: Story): string {
	let found!: string;
	playWith({ profile: "live", maxSeconds: 2000 }, (home, world) => {
		const [plots, away] = [home.another(PLOTS).attach(), new Game(world).attach()];
		const [ann, bob, cat] = [home.join(ANN), home.join(BOB), home.join(CAT)];
		const [wallet, plot] = [bob.profile, plots.profile(bob.player)];
		const startTrade = (): unknown =>
			home.start(() => trade(wallet, cat.profile, (a, b) => [{ ...a }, { coins: b.coins + 1 }]));
		const scene: Scene = { world, home, wallet, plot, bystander: home.join(4).profile, startTrade };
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
		away.join(ANN);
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

const [PAID, UNPAID] = ["0 1000", "1000 0"];

export = () => {
	describe("rule T3.8: a rewind of a payout between one player's two profiles", () => {
		it("keeps both halves", () => same(afterRewind({}), PAID, "the till and the wallet"));

		it("keeps neither half if the till has just changed", () => {
			const before = ({ home, plot }: Scene): unknown => home.earn(plot, 1);
			same(afterRewind({ before }), UNPAID, "the till and the wallet");
		});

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

		it("keeps both halves beside an unsent trade, even if a handler calls release", () => {
			const story: Story = {
				afterwards: ({ startTrade }) => startTrade(),
				onLeave: ({ wallet }) => wallet.release(),
			};
			same(afterRewind(story), PAID, "the till and the wallet");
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
