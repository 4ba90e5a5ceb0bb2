import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fromRoot } from "../../../tools/lib/root.ts";
import type { SeedReport } from "../../../tools/host/protocol.ts";
import { placeOfCommit } from "../../../tools/simulate/commitPlace.ts";
import { firstDifference } from "../../../tools/simulate/compare.ts";
import { searchText } from "../../../tools/simulate/show.ts";
import { generateSearchPage, SEARCH_PAGE, WRITE_COMMAND } from "../../../tools/simulate/tables.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");

test("the table of scenarios is up to date", async () => {
	assert.equal(readFileSync(SEARCH_PAGE, "utf8"), await generateSearchPage(), `run ${WRITE_COMMAND}`);
});

test("a comparison shows where two traces first differ, also if one is cut short", () => {
	assert.equal(firstDifference(["a", "b", "c"], ["a", "x", "y"]), "- b\n+ x");
	assert.equal(firstDifference(["a"], ["a", "b"]), "- (end of trace)\n+ b");
	assert.equal(firstDifference(["a", "b"], ["a"]), "- b\n+ (end of trace)");
});

test("a comparison rejects a name that is not a commit", async () => {
	for (const name of ["no-such-commit", "--all", ""]) await assert.rejects(placeOfCommit(name), /finds no commit/);
});

test("the search prints the judge's counts under their headings", () => {
	const source = read("test/simulation/judge/judge.ts");
	const [exempted, judged] = ["EXEMPTED", "JUDGED"].map((name) => new RegExp(`${name} = "(.*)"`).exec(source)![1]!);
	const counts = [`${exempted}lost lock`, judged!].map((what) => ({ what, times: 3 }));
	const report: SeedReport = { seed: 1, mood: "calm", serverSeconds: 0, writes: 0, seconds: 0, counts };
	const text = searchText([report, report], []);
	assert.match(text, /Exemptions.*6 edits were judged.*\n +6 {2}lost lock\n.*0 failed$/);
	assert.doesNotMatch(text, /Faults that hit|server-hours/);
});

test("the search lists an exemption that no seed has needed, and what went unchecked", () => {
	const source = read("test/simulation/judge/judge.ts");
	const [exempted, unchecked] = ["EXEMPTED", "UNCHECKED"].map(
		(name) => new RegExp(`${name} = "(.*)"`).exec(source)![1]!,
	);
	const counts = [
		{ what: `${exempted}old bug`, times: 0 },
		{ what: `${unchecked}trades`, times: 2 },
	];
	const report: SeedReport = { seed: 1, mood: "calm", serverSeconds: 0, writes: 0, seconds: 0, counts };
	assert.match(
		searchText([report, report], []),
		/^Exemptions.*\n +0 {2}old bug\nNot checked:\n +4 {2}trades\n.*0 failed$/,
	);
});
