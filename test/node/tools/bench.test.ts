import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Bench } from "../../../bench/cell.ts";
import { cpuFigures } from "../../../tools/bench/cpuLimits.ts";
import { RESULTS_PAGE, withTable, writeOrCompare } from "../../../tools/bench/document.ts";
import { missesOf } from "../../../tools/bench/limits.ts";
import { benchJson, benchMarkdown, crashesText, requestsText } from "../../../tools/bench/show.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

const NONE = { updates: 0, sets: 0, reads: 0, removes: 0, publishes: 0, subscribes: 0, memory: 0 };

const CRASHES = { count: 3, kicked: 1, waits: { median: 9.87, most: 12 }, lost: { median: 1.52, most: 3 } };

const BENCH: Bench = {
	rows: [
		{ id: "join", part: "requests", title: "Join" },
		{ id: "crash", part: "waits", title: "Crash" },
		{ id: "lost", part: "crashes", title: "Lost", points: ["median", "most"] },
	],
	libraries: ["Ours", "Other"],
	cells: [
		{ row: "join", library: "Ours", requests: { ...NONE, updates: 1, memory: 2 / 3 } },
		{ row: "join", library: "Other", text: "no joins" },
		{ row: "crash", library: "Ours", profile: "fast", outcome: "joined", seconds: 0.123 },
		{ row: "crash", library: "Ours", profile: "live", outcome: "joined", seconds: 12.34 },
		{ row: "crash", library: "Other", profile: "fast", outcome: "kicked", seconds: 8 },
		{ row: "crash", library: "Other", profile: "live", outcome: "kicked", seconds: 9 },
		{ row: "lost", library: "Ours", profile: "live", crashes: CRASHES },
	],
};

test("counts read as words, without what is zero", () => {
	assert.equal(
		requestsText({ ...NONE, updates: 0.9999999, removes: 2, memory: 0.666 }),
		"1 update, 2 removes, 0.67 MemoryStore",
	);
	assert.equal(requestsText(NONE), "none");
});

test("the Markdown has a table a part, a row a case, both latency profiles in a cell", () => {
	assert.deepEqual(benchMarkdown(BENCH).split("\n"), [
		"| Requests | Ours                       |",
		"| -------- | -------------------------- |",
		"| Join     | 1 update, 0.67 MemoryStore |",
		"",
		"| Waits, fast / live | Ours            | Other                        |",
		"| ------------------ | --------------- | ---------------------------- |",
		"| Crash              | 0.12 s / 12.3 s | kicked after 8.00 s / 9.00 s |",
		"",
		"| Crashes             | Ours          | Other |",
		"| ------------------- | ------------- | ----- |",
		"| Lost: median / most | 1.5 s / 3.0 s |       |",
	]);
});

test("what became of players after crashes is a line for each latency profile", () => {
	const text =
		"live: 3 crashes, 1 kicked; in after 9.9 s (median), at most 12.0 s; progress lost: 1.5 s (median), at most 3.0 s";
	assert.equal(crashesText(BENCH.cells), text);
});

test("the JSON is one line with every cell", () => {
	const text = benchJson(BENCH);
	assert.equal(text.includes("\n"), false);
	assert.deepEqual(JSON.parse(text), BENCH);
});

test("the table goes between the markers, again and again; without them it goes nowhere", () => {
	const empty = "# A\n\n<!-- npm run bench -- --write writes counts from here -->\n<!-- to here -->\n\nEnd\n";
	const once = withTable(empty, "counts", "table");
	assert.equal(
		once,
		"# A\n\n<!-- npm run bench -- --write writes counts from here -->\n\ntable\n\n<!-- to here -->\n\nEnd\n",
	);
	assert.equal(withTable(once, "counts", "table"), once);
	assert.throws(() => withTable("# A\n", "counts", "table"), /no place for the table/);
});

test("a stale table fails the command and prints both tables, unless the run has other arguments", (t) => {
	const printed = t.mock.method(process.stderr, "write", () => true);
	const page = readFileSync(fromRoot(RESULTS_PAGE), "utf8").replaceAll("\r\n", "\n");
	const published = /the replay from here -->([^]*?)<!--/.exec(page)![1]!.trim();
	const exitCodeAfter = (table: string, compares: boolean): unknown => {
		writeOrCompare(RESULTS_PAGE, "the replay", table, { compares });
		const { exitCode } = process;
		process.exitCode = undefined;
		return exitCode;
	};
	assert.equal(exitCodeAfter(published, true), undefined);
	assert.equal(exitCodeAfter("| other |", false), undefined);
	assert.equal(exitCodeAfter("| other |", true), 1);
	const text = printed.mock.calls.map((call) => call.arguments[0]).join("");
	for (const part of [RESULTS_PAGE, published, "| other |", "--write"]) assert.ok(text.includes(part), part);
});

test("--cpu reports a figure above its limit, time that grows with the data, and a row that is missing", () => {
	const missesWith = (ratios: string, micros: Array<number>): Array<string> => {
		const rows = [
			{ id: "coin", part: "cpu", title: "A coin: increment, in equal updates" },
			{ id: "save", part: "cpu", title: "Save after one update" },
		] as const;
		const cells = [
			{ row: "coin", library: "Baton", text: ratios },
			{ row: "save", library: "Baton", micros },
		];
		return missesOf(cpuFigures({ rows, libraries: ["Baton"], cells }));
	};
	const measured = (miss: string): boolean => !miss.includes("NaN");
	assert.deepEqual(missesWith("0.4 / 0.6", [200, 900]).filter(measured), []);
	assert.deepEqual(missesWith("0.4 / 0.9", [200, 9000]).filter(measured), [
		"Save after one update, 1 MB relative to 1 KB: 45, but the limit is 10",
		"A coin: increment, in equal updates: 0.9, but the limit is 0.6",
	]);
	assert.ok(missesWith("0.4", [200]).includes("Garbage, KB a second: NaN, but the limit is 1800"));
});
