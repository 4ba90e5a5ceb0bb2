import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { filesBelow, fromRoot } from "../../../tools/lib/root.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");

const SOURCE = /\[(task|live|engine|docs: [^\]]+|guess|harmless guess|unknown|setting)(; [^\]]+)?\]/;

const switches = [...read("kit/cloud/switches.ts").matchAll(/\/\*\*((?:(?!\*\/)[^])*)\*\/\s+readonly (\w+):/g)].map(
	([, comment, name]) => ({ name: name!, source: SOURCE.exec(comment!)?.[0] }),
);

void test("each switch of the emulated cloud names its source, or is marked as a guess", () => {
	assert.equal(switches.length, read("kit/cloud/switches.ts").match(/^\treadonly /gm)!.length);
	assert.deepEqual(
		switches.filter(({ source }) => source === undefined),
		[],
	);
});

void test("the random search draws each guess that is not harmless", () => {
	const draws = read("test/simulation/common/platforms.ts") + read("test/simulation/common/faultPlan.ts");
	const guesses = switches.filter(({ source = "" }) => /(?<!harmless )guess/.test(source));
	assert.ok(guesses.length > 0);
	assert.deepEqual(
		guesses.filter(({ name }) => !new RegExp(`^\\t+${name}: (\\[.+,.+\\]|.*random\\.)`, "m").test(draws)),
		[],
	);
});

void test("each spec of conformance names its source", () => {
	const titles = filesBelow("test/specs/conformance", ".spec.ts").flatMap((file) =>
		[...read(file).matchAll(/\bit\(\s*["`](.*)["`],/g)].map((match) => match[1]!),
	);
	assert.deepEqual(
		titles.filter((title) => !SOURCE.test(title)),
		[],
	);
});
