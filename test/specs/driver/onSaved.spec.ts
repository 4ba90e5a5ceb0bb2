import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { Coins, Game, KEY, play, playWith, USER } from "../game";

/** What the driver tells from now on: `user: coins`. */
function listen(host: Game): Array<string> {
	const told = new Array<string>();
	host.run(() => host.driver.onSaved.connect((userId, data) => told.push(`${userId}: ${data?.coins}`)));
	return told;
}

export = () => {
	describe("driver.onSaved", () => {
		it("fires with the stored data once a save or release has succeeded", () => {
			play((lobby, world) => {
				const told = listen(lobby);
				const { player, profile } = lobby.join();
				lobby.set(profile, 5);
				const failing = lobby.fault({ effect: "failBefore" });
				const saving = lobby.start(() => profile.save());
				world.wait(2);
				same(told.join(), "", "before the save has landed");
				failing.remove();
				world.waitUntil(() => saving.answer !== undefined);
				same(told.join(), `${USER}: 5`, "after the save");
				lobby.set(profile, 6);
				lobby.server.leave(player);
				lobby.waitUntilFree();
				// The answer is on its way.
				world.wait(1);
				same(told.join(), `${USER}: 5, ${USER}: 6`, "after the release");
			});
		});

		it("fires with both players' results of a trade and of a transaction", () => {
			play((lobby) => {
				const [a, b] = [lobby.join(7).profile, lobby.join(8).profile];
				const told = listen(lobby);
				const give = (from: Coins, to: Coins): [Coins, Coins] => [
					{ coins: from.coins - 3 },
					{ coins: to.coins + 3 },
				];
				lobby.run(() => trade(a, b, give)).unwrap();
				for (const wanted of ["7: -3", "8: 3"]) same(told.includes(wanted), true, `${wanted} after the trade`);
				lobby
					.run(() =>
						transaction([a, b], (ctx) => {
							ctx.set(a, { coins: 10 });
							ctx.set(b, { coins: 20 });
						}),
					)
					.unwrap();
				for (const profile of [a, b]) lobby.save(profile).unwrap();
				for (const wanted of ["7: 10", "8: 20"])
					same(told.includes(wanted), true, `${wanted} after the transaction`);
			});
		});

		it("fires for offline players' keys opened with load or lockless, but not for other keys", () => {
			play((lobby) => {
				const told = listen(lobby);
				for (const who of [KEY, 8]) {
					const profile = lobby.run(() => lobby.driver.load(who)).unwrap();
					lobby.set(profile, 5);
					lobby.release(profile).unwrap();
				}
				const shared = lobby.run(() => lobby.driver.lockless("Player_9")).unwrap();
				lobby.run(() => shared.set("coins", 5));
				lobby.run(() => shared.close()).unwrap();
				lobby.release(lobby.load("no user")).unwrap();
				same(told.join(), "7: 5, 8: 5, 9: 5", "told");
			});
		});

		it("fires immediately for a message to an offline player, and at the next save for an online one", () => {
			simulate({}, (world) => {
				const lobby = new Game(world);
				const gift = lobby.run(() =>
					lobby.driver.message("gift", ({ coins }, more: number) => ({ coins: coins + more })),
				);
				lobby.attach();
				const told = listen(lobby);
				same(lobby.run(() => gift.send(9, 5)).unwrap(), "applied", "to an absent user");
				same(told.join(), "9: 5", "told");
				const { profile } = lobby.join();
				same(lobby.run(() => gift.send(USER, 5)).unwrap(), "queued", "to a user who is here");
				same(told.join(), "9: 5", "told before the save");
				lobby.save(profile).unwrap();
				same(told.join(), "9: 5, 7: 5", "told after the save");
			});
		});

		it("uses the key option to decide which records belong to a user", () => {
			playWith({ driver: { key: ({ UserId }) => `slot-${UserId}` } }, (lobby) => {
				const told = listen(lobby);
				lobby.release(lobby.join(8).profile).unwrap();
				lobby.release(lobby.load("slot-9", { userIds: [1, 9] })).unwrap();
				lobby.release(lobby.load("Player_9")).unwrap();
				same(told.join(), "8: 0, 9: 0", "told");
			});
		});
	});
};
