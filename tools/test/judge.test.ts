import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { fromRoot } from "../lib/root.ts";
import type { SeedReport } from "../host/protocol.ts";
import { searchText } from "../simulate/show.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");

test("each excuse of the judge has a bound in its name, and a line in the guarantees", async () => {
	const path = pathToFileURL(fromRoot("test", "simulation", "judge", "excuses.ts")).href;
	const { EXCUSES } = (await import(path)) as { EXCUSES: Record<string, { name: string; line: string }> };
	const guarantees = ["ship", "guarantees", "during-commits", "moving-over", "support"]
		.map((page) => read(`docs/${page}.md`))
		.join("\n");
	const wrong = Object.values(EXCUSES).filter(({ name, line }) => !name.includes(": ") || !guarantees.includes(line));
	assert.deepEqual(wrong, []);
});

test("the search prints the judge's counts under their headings", () => {
	const source = read("test/simulation/judge/judge.ts");
	const [excused, judged] = ["EXCUSED", "JUDGED"].map((name) => new RegExp(`${name} = "(.*)"`).exec(source)![1]!);
	const counts = [`${excused}a lone player: 5 s`, judged!].map((what) => ({ what, times: 3 }));
	const report: SeedReport = { seed: 1, mood: "calm", serverSeconds: 0, writes: 0, seconds: 0, counts };
	const text = searchText([report, report], []);
	assert.match(text, /Excuses.*6 edits were judged.*\n +6 {2}a lone player: 5 s\n.*0 failed$/);
	assert.doesNotMatch(text, /Faults that hit|server-hours/);
});
