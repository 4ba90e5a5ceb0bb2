import { expectText, same } from "../assertions";
import { Game, play, playWith } from "../game";

const DAY = 86_400;

export = () => {
	it("rule T1.1: a gift is not copied if no server runs for 43 days between its players' returns", () => {
		playWith({ maxSeconds: 50 * DAY }, (lobby, world) => {
			const [ann, bob] = [lobby.join(1).profile, lobby.join(2).profile];
			lobby.set(ann, 1);
			lobby.save(ann).unwrap();
			lobby.set(ann, 0);
			lobby.set(bob, 1);
			world.wait(7);
			lobby.server.crash();
			const visit = (user: number): number => {
				const other = new Game(world).attach();
				const { coins } = other.joinUntilIn(user).profile.data;
				other.server.shutdown();
				return coins;
			};
			same(visit(2), 1, "the recipient's coins");
			world.wait(43 * DAY);
			same(visit(1), 0, "the giver's coins");
		});
	});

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
