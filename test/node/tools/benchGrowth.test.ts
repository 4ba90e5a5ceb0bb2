import assert from "node:assert/strict";
import { test } from "node:test";
import type { Round } from "../../../bench/growth/figures.ts";
import { judgeComparison, judgeGrowth } from "../../../tools/bench/growth.ts";
import { missesOf } from "../../../tools/bench/limits.ts";

const growthOf = (...rounds: Array<Round>) => judgeGrowth([{ title: "A scan", unit: "pet", sizes: [20, 200], rounds }]);
const slowdownsOf = (...rounds: Array<Round>) => missesOf(judgeComparison([{ title: "edit", rounds }]).figures);

test("--growth fails if the time per unit grows over four times", () => {
	assert.deepEqual(missesOf(growthOf([1, 4]).figures), []);
	assert.deepEqual(missesOf(growthOf([1, 4.1]).figures), ["A scan, growth per pet: 4.1, but the limit is 4"]);
});

test("--growth fails if a call takes over 5 % longer than on the last release", () => {
	assert.deepEqual(slowdownsOf([100, 105]), []);
	assert.deepEqual(slowdownsOf([100, 106]), ["edit, relative to the last release: 1.06, but the limit is 1.05"]);
});

test("one disturbed round neither fails --growth nor hides a slowdown", () => {
	assert.deepEqual(slowdownsOf([1, 1], [1, 30], [2, 2]), []);
	assert.equal(slowdownsOf([1, 1.1], [30, 1.1], [2, 2.2]).length, 1);
});

test("--growth fails for a row without a measured time", () => {
	assert.equal(slowdownsOf().length, 1);
	assert.equal(slowdownsOf([1, 0]).length, 1);
});

test("a row of --growth shows microseconds and their ratio", () => {
	assert.deepEqual(growthOf([50e-6, 125e-6]).lines[1], ["A scan", "20 / 200", "pet", "50.0 / 125", "2.50"]);
});
