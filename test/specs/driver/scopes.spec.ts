import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { thrownBy } from "../assertions";
import { Coins, Game, KEY, play, SETTLE_SECONDS, STORE, USER } from "../game";

const ARENA = "Arena";

/** Two servers, each with a driver of the same store in two scopes. */
function twice(world: World): { readonly main: [Game, Game]; readonly arena: [Game, Game] } {
	const main: [Game, Game] = [new Game(world).attach(), new Game(world).attach()];
	const also = ({ server }: Game) => new Game(world, { on: server, driver: { scope: ARENA } }).attach();
	const arena: [Game, Game] = [also(main[0]), also(main[1])];
	world.wait(SETTLE_SECONDS);
	return { main, arena };
}

const coinsIn = (host: Game, scope?: string) => (host.record(KEY, scope)!.Data as Coins).coins;

export = () => {
	describe("drivers of one store in several scopes", () => {
		it("both hand off a player's profile within 5 s when the player changes servers", () => {
			simulate({}, (world) => {
				const { main, arena } = twice(world);
				const player = main[0].server.join(USER);
				main[0].set(main[0].profile(player), 1);
				arena[0].set(arena[0].profile(player), 2);
				const back = main[1].server.join(USER);
				const since = world.now();
				expect(main[1].profile(back).data.coins).to.equal(1);
				expect(arena[1].profile(back).data.coins).to.equal(2);
				expect(world.now() - since < 5).to.equal(true);
			});
		});

		it("a release request for a key in one scope does not reach the same key's session in the other", () => {
			simulate({}, (world) => {
				const { main, arena } = twice(world);
				const held = main[0].load(KEY);
				const other = arena[0].load(KEY);
				let asked = 0;
				held.onReleaseRequested.connect(() => (asked += 1));
				other.onReleaseRequested.connect(() => arena[0].server.spawn(() => other.release()));
				arena[1].load(KEY, { waitForLock: true });
				expect(asked).to.equal(0);
				expect(held.active).to.equal(true);
			});
		});

		it("after a crash each record gets its own unsaved changes back", () => {
			simulate({}, (world) => {
				const { main, arena } = twice(world);
				const player = main[0].server.join(USER);
				main[0].set(main[0].profile(player), 1);
				arena[0].set(arena[0].profile(player), 2);
				world.wait(10);
				expect(coinsIn(main[0])).to.equal(0);
				main[0].server.crash();
				const back = main[1].server.join(USER);
				expect(main[1].profile(back).data.coins).to.equal(1);
				expect(arena[1].profile(back).data.coins).to.equal(2);
				expect(coinsIn(main[1], ARENA)).to.equal(2);
			});
		});

		it('a second driver for the same scope throws, and "global" counts as the default scope', () => {
			play((lobby) => {
				lobby.run(() => lobby.newDriver({ scope: ARENA }));
				lobby.run(() => {
					thrownBy(() => lobby.newDriver({ scope: ARENA }), `${STORE}/${ARENA}`);
					thrownBy(() => lobby.newDriver({ scope: "global" }), STORE);
				});
			});
		});
	});

	describe("a driver that the game has closed", () => {
		it("frees its name for a new driver, which loads the players who are already there", () => {
			play((lobby) => {
				const { player, profile } = lobby.join();
				lobby.set(profile, 5);
				lobby.run(() => lobby.driver.close()).unwrap();
				const second = new Game(lobby.world, { on: lobby.server }).attach();
				expect(second.profile(player).data.coins).to.equal(5);
				// A second call must not free the name of the new one.
				lobby.run(() => lobby.driver.close()).unwrap();
				thrownBy(() => lobby.run(() => lobby.newDriver()), STORE);
				lobby.server.leave(player);
				second.waitUntilFree();
			});
		});

		it("keeps its name reserved until all its profiles are saved", () => {
			play((lobby) => {
				lobby.set(lobby.load(), 5);
				const failing = lobby.fault({ effect: "failBefore" });
				expect(lobby.run(() => lobby.driver.close()).success).to.equal(false);
				thrownBy(() => lobby.run(() => lobby.newDriver()), STORE);
				failing.remove();
				lobby.run(() => lobby.driver.close()).unwrap();
				const second = new Game(lobby.world, { on: lobby.server });
				expect(second.load().data.coins).to.equal(5);
			});
		});
	});
};
