import assert from "node:assert/strict";
import { test } from "node:test";
import { fromRoot } from "../../../tools/lib/root.ts";
import { PLANTED } from "../../../tools/planted/measure.ts";
import { socialScripts } from "../../../tools/planted/measureUpdates.ts";
import { edited, plant, scriptsIn } from "../../../tools/planted/plant.ts";
import { CORRECT_UPDATES, MISTAKEN_UPDATES, type Version } from "../../../tools/planted/updates.ts";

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

void test("the edits of every planted update fit its game, and its two versions differ", () => {
	const scripts: Record<string, Record<string, string>> = {
		social: socialScripts(),
		example: scriptsIn(fromRoot("example"), "src"),
		"Baton.DataDriver": scriptsIn(fromRoot("test", "tutorials"), "driver"),
	};
	const filesOf = ({ game, edits }: Version) => [game, edited(scripts[game] ?? {}, edits)];
	for (const [name, { live, next }] of Object.entries({ ...MISTAKEN_UPDATES, ...CORRECT_UPDATES }))
		assert.notDeepEqual(filesOf(live), filesOf(next), name);
});

void test("an edit that matches nothing is an error", () => {
	assert.throws(() => plant([["no such code", ""]]), /0 times instead of once/);
});
