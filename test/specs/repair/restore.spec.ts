import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { expectText, failureOf, same } from "../assertions";
import { Office } from "../admin/office";
import { Coins, Game, KEY, recordOf, recordWith, SETTLE_SECONDS, STORE, USER } from "../game";
import { open, reload } from "../trade/market";

const HOUR = 3600;
const driver = { check: (data: unknown) => (data as Coins).coins >= 0 };

/** Stores `old`, and an hour later `today`. Returns a moment in between. */
function history(world: World, old: unknown, today: unknown): number {
	world.store(STORE).set(KEY, old);
	const moment = world.cloudTime() + 60;
	world.wait(HOUR);
	world.store(STORE).set(KEY, today);
	return moment;
}

function inGame(world: World, user: number, moment: number) {
	const tool = new Game(world, { driver });
	return tool.run(() => tool.driver.restoreAt(user, moment));
}

function atDesk(world: World, user: number, moment: number) {
	return new Office(world).ask((desk) => desk.restore(user, moment));
}

export = () => {
	for (const [where, restore] of [
		["in the game", inGame],
		["at the desk", atDesk],
	] as const) {
		describe(`a restore ${where === "at the desk" ? "with the admin CLI" : where}`, () => {
			for (const [what, today] of [
				["went through a migration that was taken back", recordWith({ gold: 1 }, ["rename"])],
				["fail the check", recordOf(-5)],
				["are a stray number", 0],
				["have lost their Meta", { Data: { coins: 1 } }],
			] as const) {
				it(`works if the current data ${what}`, () => {
					simulate({}, (world) => {
						restore(world, USER, history(world, recordOf(70), today)).unwrap();
						same(new Game(world, { driver }).attach().join().profile.data.coins, 70, "coins");
					});
				});
			}

			for (const cameBack of [[], [2], [1, 2]]) {
				it(`keeps a trade atomic that had crashed at any write, if ${cameBack.size()} of its players have loaded since`, () => {
					for (let nth = 1; nth <= 6; nth++) {
						open((market, world) => {
							market.atWrite(nth, "crashAfter");
							market.begin();
							world.waitUntil(() => !market.server.alive, 60);
							const moment = world.cloudTime() + 900;
							world.wait(2 * HOUR);
							const later = new Game(world);
							for (const user of cameBack) later.release(later.load(`Player_${user}`)).unwrap();
							for (const user of [1, 2]) restore(world, user, moment).unwrap();
							same(reload(world), nth >= 4 ? "90/110" : "100/100", `the coins after write ${nth}`);
						});
					}
				});
			}

			it("returns unresolved_transaction, with the journal's key, if the old version's trade has lost its journal", () => {
				simulate({}, (world) => {
					const Meta = { Turn: 1, Migrations: [], PendingTransaction: { Key: "CKTxn_a", Token: "t1" } };
					const cause = failureOf(restore(world, USER, history(world, recordOf(1, { Meta }), recordOf(2))));
					same(cause.type, "unresolved_transaction", "the error");
					expectText(cause.message, KEY, "CKTxn_a", '"t1"');
					same(new Game(world).coins(), 2, "coins");
				});
			});

			it("uses a transaction's original outcome, even if its marker was deleted and later recreated as aborted", () => {
				simulate({}, (world) => {
					const Pending = { Id: "t", Data: { coins: 9 }, Migrations: [], JobId: "j" };
					const Inbox = ["t", "never"].map((Tx) => ({ Id: `1~${Tx}`, Name: "grant", Value: 100, Tx }));
					const markers = world.store(MARKER_STORE);
					markers.set("t", "committed");
					const old = recordOf(1, { Pending, Meta: { Turn: 1, Migrations: [], Inbox } });
					const moment = history(world, old, recordOf(2));
					markers.remove("t");
					markers.set("t", "aborted");
					restore(world, USER, moment).unwrap();
					const lobby = new Game(world);
					lobby.driver.message("grant", ({ coins }, more: number) => ({ coins: coins + more }));
					same(lobby.load().data.coins, 109, "coins");
				});
			});
		});
	}

	it("with waitForLock, restoreAt kicks a player of its own server, too", () => {
		simulate({}, (world) => {
			const moment = history(world, recordOf(70), recordOf(900));
			const lobby = new Game(world).attach();
			lobby.set(lobby.join().profile, 1000).unwrap();
			lobby.run(() => lobby.driver.restoreAt(USER, moment, { waitForLock: true })).unwrap();
			expectText(lobby.server.kicks[0].message, "being updated");
			same(lobby.joinUntilIn().profile.data.coins, 70, "coins");
		});
	});

	it("restoreAt returns profile_locked if a server with newer migrations has the lock, and succeeds with waitForLock", () => {
		simulate({}, (world) => {
			const moment = history(world, recordOf(70), recordOf(80));
			const migrations = [{ name: "bad", migrate: () => ({ coins: 0 }) }];
			const [newer, older] = [new Game(world, { driver: { migrations } }).attach(), new Game(world).attach()];
			world.wait(SETTLE_SECONDS);
			newer.save(newer.join().profile).unwrap();
			same(failureOf(older.run(() => older.driver.restoreAt(USER, moment))).type, "profile_locked", "the error");
			older.run(() => older.driver.restoreAt(USER, moment, { waitForLock: true })).unwrap();
			same(older.join().profile.data.coins, 70, "coins");
		});
	});

	it("a game that has removed a migration can restore outdated players from onLoadFailed", () => {
		simulate({}, (world) => {
			const moment = history(world, recordOf(70), recordWith({}, ["bad"]));
			const lobby = new Game(world).attach();
			lobby.driver.onLoadFailed.connect((player) => lobby.driver.restoreAt(player.UserId, moment).unwrap());
			same(lobby.joinUntilIn().profile.data.coins, 70, "coins");
			same(lobby.failed.map(({ cause }) => cause.type).join(), "outdated", "the failed loads");
		});
	});

	it("a failed restoreAt whose write arrives late does not overwrite a later session's data", () => {
		simulate({}, (world) => {
			const moment = history(world, recordOf(70), recordOf(80));
			const [tool, lobby] = [new Game(world), new Game(world)];
			tool.fault({ op: "UpdateAsync", key: KEY, effect: "landLate", seconds: 100 });
			same(failureOf(tool.run(() => tool.driver.restoreAt(USER, moment))).type, "roblox", "the error");
			const profile = lobby.load();
			lobby.earn(profile, 1).unwrap();
			lobby.release(profile).unwrap();
			world.wait(200);
			same(lobby.coins(), 81, "coins");
		});
	});
};
