import assert from "node:assert/strict";
import { test } from "node:test";
import { runNode, runProgram } from "../../../tools/lib/process.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { generate } from "../../../tools/mutate/generate.ts";
import { Catches, chooseSpecs, huntFile } from "../../../tools/mutate/huntFile.ts";
import { huntBuilds, type Hunts } from "../../../tools/mutate/huntBuilds.ts";
import { huntRules, isCaught, linesOn, readRuleMutants } from "../../../tools/mutate/huntRules.ts";
import { survivorTable } from "../../../tools/mutate/show.ts";
import { describing, withPlace } from "../support/fixture.ts";
import { tempFolder } from "../support/tempFolder.ts";

const CODE = `export function pay(coins: number, price: number, shop: { sold: number }): number {
	if (coins < price) return coins;
	shop.sold += 1;
	return coins - price;
}
`;

test("a mutant leaves out a condition or a statement, and nothing else changes", async () => {
	const { marked, mutants } = await generate("src/pay.ts", CODE);
	const told = mutants.map(({ line, original, changed, mark }) => [line, original.split("\n")[0], changed, mark]);
	assert.deepEqual(told, [
		[1, "{", "{}", 0],
		[2, "coins < price", "true", 0],
		[2, "coins < price", "false", 0],
		[3, "shop.sold += 1;", "{}", 1],
	]);
	assert.match(mutants[2]!.text, /if \(\(\(coins < price\) && .*\) return coins;\n\t{shop\.sold \+= 1;}\n/);
	assert.match(mutants[3]!.text, /if \(coins < price\) return coins;\n\t{}\n\treturn coins - price;\n/);
	assert.match(marked, /\n\t__BATON_REACHED\(0\); if \(coins < price\) return coins;\n/);
	assert.equal(marked.split("\n").length, CODE.split("\n").length);
});

test("specs that caught something run first, then the quick ones, until the time is over", () => {
	const spec = (path: string, name: string, seconds: number) => ({ path, name, seconds, reached: [] });
	const specs = [spec("a", "slow", 3), spec("a", "quick", 0.1), spec("b", "last", 2), spec("b", "first", 1)];
	const catches = new Catches();
	catches.note(specs[3]!);
	const names = (seconds: number) => chooseSpecs(specs, catches, seconds).map(({ name }) => name);
	assert.deepEqual(names(9), ["first", "last", "quick", "slow"]);
	assert.deepEqual(names(2), ["first", "last"]);
});

test("a spec catches what it tells; what no spec tells survives, and is shown with its line", async () => {
	const module = "return {}";
	const spec = `local pay = require(script.Parent.pay).pay
return function()
	it("takes the price", function() expect(pay(5, 3, { sold = 0 })).to.equal(2) end)
	it("leaves too few coins", function() expect(pay(1, 3, { sold = 0 })).to.equal(1) end)
end`;
	const judged = await withPlace({ "pay.luau": module, "pay.spec.luau": spec }, (place) =>
		huntFile("src/pay.ts", CODE, {
			place,
			specs: ["ServerScriptService/Fixture/pay.spec"],
			moduleOf: () => "ServerScriptService/Fixture/pay",
			workers: 1,
		}),
	);
	assert.deepEqual(
		judged.map(({ verdict }) => verdict.kind),
		["refused", "caught", "caught", "survived"],
	);
	assert.match(survivorTable(judged), /src\/pay\.ts:3 .* shop\.sold \+= 1; .* \(left out\)/);
	assert.doesNotMatch(survivorTable(judged), /src\/pay\.ts:2/);
});

test("every numbered rule of the protocol has a mutant that names it, and each mutant a name of its own", async () => {
	const mutants = await readRuleMutants();
	// Rules 1.1 to 1.4, 2.1 to 2.6, and so on; 8 is how they are tested. Of the record's, only 0.4 is about a call.
	const counts = [4, 6, 6, 8, 8, 10, 5, 0, 17, 5];
	// Two rules of messages only say what there is not: no way of its own for a player who is here, and no absent reader.
	const withoutMutant = ["9.12", "10.4"];
	const numbers = counts
		.flatMap((count, index) => Array.from({ length: count }, (_, rule) => `${index + 1}.${rule + 1}`))
		.concat("0.4")
		.filter((rule) => !withoutMutant.includes(rule))
		.sort();
	const named = new Set(mutants.flatMap(({ rules }) => rules));
	// The rules of tails have a T before the number, those of shared records an S, those of edits an E, those of escrows an X.
	assert.deepEqual([...named].filter((rule) => !/^[TSEX]/.test(rule)).sort(), numbers);
	assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
});

test("the titles and comments of specs tell which rules they are about", () => {
	const text = `// Protocol 1.1\nit("rule 2.3: so", () => {\ndescribe("5.1 and 5.4", () => {\nworld.wait(2.5);`;
	const found = ["1.1", "2.3", "5.1", "5.4", "2.5", "1.10"].filter((rule) => linesOn([rule], text) > 0);
	assert.deepEqual(found, ["1.1", "2.3", "5.1", "5.4"]);
});

test("a broken rule is caught by a spec that passes without the mutant, and by no other", async () => {
	const sources = {
		"maths.luau": "return { sum = function(a, b) return a + b end }",
		"maths.spec.luau": `local maths = require(script.Parent.maths)
return function()
	it("adds", function() expect(maths.sum(2, 2)).to.equal(4) end)
end`,
		"wrong.spec.luau": describing('it("fails anyway", function() expect(1).to.equal(2) end)'),
		"test/mutants.luau": `return { breakRule = function(name, load)
	if name == "adds wrongly" then load("maths").sum = function() return 5 end end
	if name == "has no such module" then load("physics") end
end }`,
	};
	const hunt = (spec: string, ...names: ReadonlyArray<string>) =>
		withPlace(
			sources,
			(place) =>
				huntRules(
					names.map((name) => ({ name, rules: [] })),
					{ place, specs: [{ path: `ServerScriptService/Baton/${spec}`, text: "" }], workers: 1 },
				),
			"Baton",
		);
	const [caught, harmless, odd] = await hunt("maths.spec", "adds wrongly", "harmless", "has no such module");
	assert.deepEqual(
		[caught, harmless, odd].map((one) => isCaught(one!)),
		[true, false, false],
	);
	assert.equal(caught!.caught?.kind === "spec" && caught!.caught.name, "maths adds");
	assert.match(odd!.problem ?? "", /the mutant does not work/);
	const [nothing] = await hunt("wrong.spec", "harmless");
	assert.match(nothing!.problem ?? "", /fails without the mutant/);
});

test("a broken build is played up to its first alarm, and a second run goes on where the first has stopped", async () => {
	const sources = {
		"faults.luau": "return {}",
		"test/mutants.luau": `return { breakRule = function(name, load) load("faults").seed = tonumber(name) end }`,
		"test/simulation/runSeed.luau": `local faults = require(script.Parent.Parent.Parent.faults)
return { playSeed = function(seed)
	local nth = seed - 1000000
	return { failure = if nth == faults.seed or nth == 40 then "alarm" else nil }
end }`,
	};
	const mutants = ["3", "30", "none"].map((name) => ({ name, rules: [] }));
	await withPlace(
		sources,
		async (place) => {
			const seen = new Set<number>();
			const onProgress = (hunts: Hunts): unknown => seen.add(hunts["30"]?.seeds ?? 0);
			const hunt = (seeds: number) =>
				huntBuilds(mutants, { place, workers: 1, seeds, file: `${place}.json`, onProgress });
			assert.deepEqual(await hunt(10), {
				3: { seeds: 3, alarm: "alarm", isFalse: false },
				30: { seeds: 10 },
				none: { seeds: 10 },
			});
			seen.clear();
			const hunts = await hunt(50);
			assert.deepEqual([...seen], [30]);
			assert.deepEqual(hunts["30"], { seeds: 30, alarm: "alarm", isFalse: false });
			assert.deepEqual(hunts["none"], { seeds: 40, alarm: "alarm", isFalse: true });
		},
		"Baton",
	);
});

test("--changed passes if no source file has changed, and a word that matches no file fails", async () => {
	// An empty repository, so that edits in this clone do not count.
	const env = { ...process.env, GIT_DIR: tempFolder(), GIT_WORK_TREE: fromRoot() };
	await runProgram("git", ["init"], { env });
	const emptyTree = (await runProgram("git", ["write-tree"], { env })).output.trim();
	const run = (word: string) => runNode([fromRoot("tools/cli/mutate.ts"), word], { env });
	const unchanged = await run(`--changed=${emptyTree}`);
	assert.equal(unchanged.code, 0, unchanged.output);
	assert.match(unchanged.output, /Nothing to mutate/);
	const misspelled = await run("ownershop");
	assert.equal(misspelled.code, 1);
	assert.match(misspelled.output, /No path in src\/ contains "ownershop"/);
});
