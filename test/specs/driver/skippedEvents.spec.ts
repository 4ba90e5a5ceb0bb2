import { must, same } from "../assertions";
import { Game, play, USER } from "../game";

/** Runs `body` while `PlayerAdded` reaches no handler, as after a script timeout. */
function skipping<R>({ server }: Game, body: () => R): R {
	const signal = server.platform.players.PlayerAdded as unknown as { fire?: () => void };
	signal.fire = () => {};
	const result = body();
	signal.fire = undefined;
	return result;
}

export = () => {
	describe("rule 2.6: if Roblox skips", () => {
		it("PlayerAdded, the player is loaded within 6 s", () => {
			play((lobby, world) => {
				const player = skipping(lobby, () => lobby.server.join(USER));
				world.wait(6);
				must(lobby.ready.size() === 1 && lobby.ready[0].player === player, "onReady has not fired once");
			});
		});

		it("PlayerAdded of a player who rejoins, only the newer instance gets the profile", () => {
			play((lobby, world) => {
				const older = skipping(lobby, () => lobby.server.join(USER));
				const { player, profile } = lobby.join();
				world.wait(6);
				lobby.server.leave(older);
				world.wait(6);
				must(profile.active && profile.player === player, "the newer instance has lost the profile");
			});
		});

		it("PlayerAdded of the newer instance, it gets the profile once the older has left", () => {
			play((lobby, world) => {
				const older = lobby.join();
				lobby.earn(older.profile, 5);
				const player = skipping(lobby, () => lobby.server.join(USER));
				lobby.server.leave(older.player);
				world.wait(7);
				same(lobby.run(() => lobby.driver.profileOf(player))?.data.coins, 5, "coins");
			});
		});
	});
};
