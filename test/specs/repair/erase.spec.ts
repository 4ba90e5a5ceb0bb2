import { simulate } from "../../../kit/cloud/simulate";
import { fromDataStore2 } from "../../../src";
import { same, textOf, thrownBy } from "../assertions";
import { Office } from "../admin/office";
import { Coins, Game, KEY, play, playWith, STORE, USER } from "../game";
import { KEY_A, open, reload, theJournal } from "../trade/market";

export = () => {
	it("erase also removes keys that extend the user's key and are tagged with only that user, such as save slots", () => {
		play((lobby, world) => {
			for (const [key, userIds] of [
				["Player_1", [1]],
				["Player_1_slot2", [1]],
				["Player_1_duel", [1, 2]],
				["Player_1_untagged", []],
				["Player_12", [12]],
				["Slot3_1", [1]],
			] as const) {
				lobby.release(lobby.load(key, { userIds })).unwrap();
			}
			const inPlay = lobby.load("Player_1/4", { userIds: [1] });
			const left = () => [...world.store(STORE).keys()].sort().join(" ");
			lobby.run(() => lobby.driver.erase(1)).unwrap();
			world.waitUntil(() => !inPlay.active, 2);
			same(left(), "Player_12 Player_1_duel Player_1_untagged Slot3_1", "the keys");
			same(lobby.warned("[erasure_skipped_key]"), 2, "warnings");
			lobby.run(() => lobby.driver.erase("Slot3_1")).unwrap();
			same(left(), "Player_12 Player_1_duel Player_1_untagged", "the keys");
			thrownBy(() => lobby.run(() => lobby.driver.erase("12")), "as a number");
		});
	});

	it("erase works in Studio", () => {
		playWith({ server: { isStudio: true } }, (lobby) => {
			lobby.release(lobby.load()).unwrap();
			lobby.run(() => lobby.driver.erase(USER)).unwrap();
			same(lobby.record(KEY, "Studio"), undefined, "the record");
		});
	});

	it("erase clears the user's data from a crashed trade's journal with two list requests, despite 5,000 past trades", () => {
		open((market, world) => {
			const store = world.store(STORE);
			for (let past = 0; past < 5000; past++) {
				store.set(`CKTxn_!${past}`, 1);
				store.remove(`CKTxn_!${past}`);
			}
			market.atWrite(4, "crashAfter");
			market.begin();
			world.waitUntil(() => !market.server.alive, 60);
			const tool = new Game(world);
			tool.run(() => tool.driver.erase(1)).unwrap();
			same(world.trace.select({ op: "ListKeysAsync" }).size(), 2, "list requests");
			same(textOf(theJournal(world).Entries[KEY_A].Data), "{}", "the copy");
			same(tool.warned("baton sweep"), 1, "warnings");
		});
	});

	it("the admin CLI's sweep removes an erased user's data from a journal that the partner still needs", () => {
		open((market, world) => {
			market.atWrite(4, "crashAfter");
			market.begin();
			world.wait(90_000);
			world.store(STORE).remove(KEY_A);
			same(new Office(world).ask((desk) => desk.sweep({ isDry: false })).unwrap().kept, 1, "kept");
			const { Entries, Meta } = theJournal(world);
			same(`${textOf(Entries[KEY_A].Data)} ${Meta.UserIds.join()}`, "{} 2", "the copy and the user ids");
			same(reload(world), "0/110", "the coins");
		});
	});

	for (const how of ["before the first join", "in the game", "at the desk"]) {
		it(`a user who is erased ${how === "at the desk" ? "with the admin CLI" : how} is not imported from DataStore2 again`, () => {
			simulate({}, (world) => {
				world.store("Main").set(`${USER}`, { coins: 70 });
				const importLegacy = fromDataStore2("Main", (old) => old as Coins);
				const lobby = new Game(world, { driver: { importLegacy } });
				if (how !== "before the first join") lobby.release(lobby.load()).unwrap();
				same(lobby.run(() => lobby.driver.peek(USER)).unwrap()?.coins, 70, "the coins before");
				if (how === "at the desk") new Office(world).ask((desk) => desk.erase(USER)).unwrap();
				else lobby.run(() => lobby.driver.erase(USER)).unwrap();
				same(lobby.run(() => lobby.driver.peek(USER)).unwrap(), undefined, "what peek shows");
				same(lobby.load().data.coins, 0, "the coins after");
			});
		});
	}
};
