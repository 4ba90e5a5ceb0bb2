import assert from "node:assert/strict";
import { test } from "node:test";
import { PLANTED } from "../../../tools/planted/measure.ts";
import { plant } from "../../../tools/planted/plant.ts";

void test("every planted bug changes the game, but neither its actions nor its rules", () => {
	for (const [game, kinds] of Object.entries(PLANTED)) {
		const correct = plant([], game);
		for (const [name, edits] of Object.values(kinds).flatMap((bugs) => Object.entries(bugs))) {
			const faulty = plant(edits, game);
			assert.notDeepEqual(faulty, correct, name);
			for (const path of ["src/actions.luau", "src/chaos.luau"]) assert.equal(faulty[path], correct[path], name);
		}
	}
});

void test("an edit that matches nothing is an error", () => {
	assert.throws(() => plant([["no such code", ""]]), /0 times instead of once/);
});
