import { expectText, same } from "../assertions";
import { Game, play } from "../game";

const DAY = 86_400;

export = () => {
	it("a load after an idle player's log has expired says that nothing may be lost", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			lobby.earn(profile, 5);
			lobby.save(profile).unwrap();
			world.wait(60);
			lobby.server.crash();
			world.wait(DAY);
			const other = new Game(world).attach();
			same(other.joinUntilIn().profile.data.coins, 5, "coins");
			const warning = other.server.warnings.find((text) => text.find("took the lock", 1, true)[0] !== undefined);
			expectText(warning, "[log_missing]", "It may have had none");
		});
	});
};
