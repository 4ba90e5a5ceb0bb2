import { trade } from "../../../src/transaction/trade";
import { restartServer } from "../../../kit/cloud/restart";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf } from "../assertions";
import { Game, play } from "../game";

const PLAYERS = 100;

// DataModel.ServerRestartScheduled: the players of a server are sent to one new server together.
export = () => {
	it("after a scheduled restart, all 100 players load on the new server within 8 s and lose nothing [long]", () => {
		for (const profile of ["fast", "live"] as const) {
			simulate({ seed: 1, profile }, (world) => {
				const old = new Game(world).attach();
				for (let user = 1; user <= PLAYERS; user++) old.coming(user);
				world.waitUntil(() => old.ready.size() === PLAYERS, 60);
				old.server.announceRestart(90);
				for (const { profile: each, player } of old.ready) old.set(each, player.UserId);
				world.wait(82);
				let writes = old.writes({ server: old.server.name });
				expect(writes).to.equal(2 * PLAYERS);
				world.wait(8);
				let replacement: Game | undefined;
				restartServer(old.server, (server) => {
					replacement = new Game(world, { on: server }).attach();
				});
				const since = world.now();
				world.waitUntil(() => replacement!.ready.size() === PLAYERS, 30);
				expect(world.now() - since <= 8).to.equal(true);
				for (const { profile: each, player } of replacement!.ready)
					expect(each.data.coins).to.equal(player.UserId);
				writes = old.writes({ server: old.server.name }) - writes;
				expect(writes).to.equal(PLAYERS);
			});
		}
	});

	it("trade returns profile_closed in the last 10 s before a scheduled restart, and works again if none happens", () => {
		play((lobby, world) => {
			const [a, b] = [lobby.join(1).profile, lobby.join(2).profile];
			const tradeNow = () => lobby.run(() => trade(a, b, (mine, yours) => [yours, mine]));
			lobby.server.announceRestart(60);
			world.wait(45);
			tradeNow().unwrap();
			world.wait(6);
			expect(failureOf(tradeNow()).type).to.equal("profile_closed");
			world.wait(80);
			tradeNow().unwrap();
		});
	});
};
