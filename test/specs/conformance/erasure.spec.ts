import { eraseUser, ErasureRule } from "../../../kit/cloud/erasure";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { same, thrownBy } from "../assertions";

/** What is left of these stores, each with its scope. */
function left(world: World, places: ReadonlyArray<readonly [name: string, scope?: string]>): string {
	return places.map(([name, scope]) => world.store(name, scope).keys().join(" ")).join(" | ");
}

// What Roblox erases by itself when somebody asks to be forgotten.
export = () => {
	it("an erasure template matches one key, with the user id in its name or scope [docs: right-to-be-forgotten]", () => {
		simulate({}, (world) => {
			for (const key of ["Player_7", "Player_77", "7"]) world.store("Pets").set(key, 1);
			world.store("Pets", "v2").set("Player_7", 1);
			world.store("Pets", "User7").set("bag", 1);
			eraseUser(world, 7, [
				{ kind: "Standard Key", dataStore: "Pets", keyPattern: "Player_{UserId}" },
				{ kind: "Standard Key", dataStore: "Pets", keyPattern: "bag", scope: "User{UserId}" },
			]);
			same(
				left(world, [["Pets"], ["Pets", "v2"], ["Pets", "User7"]]),
				"Player_77 7 | Player_7 | ",
				"what is left",
			);
		});
	});

	it("an erasure template may name a whole DataStore, or a key of an ordered one [docs: right-to-be-forgotten]", () => {
		simulate({}, (world) => {
			world.store("Save_7").set("slot1", 1);
			world.store("Save_7", "old").set("slot1", 1);
			world.store("Save_8").set("slot1", 1);
			const board = world.dataStores.orderedValues("Board", "global");
			board.set("Player_7", 5);
			board.set("Player_8", 6);
			eraseUser(world, 7, [
				{ kind: "Standard Data Store", dataStore: "Save_{UserId}" },
				{ kind: "Ordered Key", dataStore: "Board", keyPattern: "Player_{UserId}" },
			]);
			same(left(world, [["Save_7"], ["Save_7", "old"], ["Save_8"]]), " |  | slot1", "what is left");
			expect(board.get("Player_7")).to.equal(undefined);
			expect(board.get("Player_8")).to.equal(6);
		});
	});

	it("there are at most 100 templates, and each has the token {UserId}, case-sensitive [docs: right-to-be-forgotten]", () => {
		simulate({}, (world) => {
			const rule: ErasureRule = { kind: "Standard Key", dataStore: "Pets", keyPattern: "{UserId}" };
			thrownBy(() => eraseUser(world, 7, table.create(101, rule)), "at most 100");
			thrownBy(() => eraseUser(world, 7, [{ ...rule, keyPattern: "{userId}" }]), "no {UserId}");
		});
	});
};
