import assert from "node:assert/strict";
import { test } from "node:test";
import type { Report, Rest } from "../../../tools/soak/report.ts";
import { trackTables } from "../../../tools/soak/trackedBuild.ts";
import { grows, problemsOf } from "../../../tools/soak/verdict.ts";

/** Returns the problems of a healthy run of five rounds, after the given changes. */
function problemsWith(changes: Partial<Report>, restOf: (round: number) => Partial<Rest> = () => ({})): string {
	const requests = { DataStore: 0.6 };
	const rest = { ended: 20, requests, engine: { threads: 9 }, entries: { "src/a list": 3 } };
	const rests = [1, 2, 3, 4, 5].map((round) => ({ ...rest, ...restOf(round) }));
	const life = { seconds: 1, tally: { trades: 1 }, first: requests, last: requests, ended: 0, heapKb: 1 };
	return problemsOf({ ...life, rests, ...changes }).join("\n");
}

test("the soak test accepts a healthy run, and names each kind of problem", () => {
	assert.equal(problemsWith({}), "");
	assert.match(problemsWith({ tally: { trades: 0 } }), /had no trades/);
	assert.match(problemsWith({ ended: 21 }), /empty server can reach 21/);
	assert.match(problemsWith({ last: { DataStore: 2 } }), /sends 2 DataStore requests/);
	assert.match(problemsWith({ heapKb: 2000 }), /uses 2000 KB/);
	const cases: Array<[(round: number) => Partial<Rest>, RegExp]> = [
		[(round) => ({ ended: round === 3 ? 21 : 0 }), /reachable: 0, 0, 21, 0, 0/],
		[(round) => ({ requests: { DataStore: round } }), /differ between rounds/],
		[(round) => ({ engine: { threads: round } }), /threads grow/],
		[(round) => ({ entries: { "src/a list": round } }), /"src\/a list" grow/],
		[(round) => ({ entries: { "receipts: src/util/recentSet order": 100 * round } }), /^$/],
		[(round) => ({ entries: { "receipts: src/util/recentSet order": 101 * round } }), /exceed 500/],
	];
	for (const [restOf, problem] of cases) assert.match(problemsWith({}, restOf), problem);
});

test("a long run shows growth by one entry a day, but neither one step nor a count that varies is growth", () => {
	const week = (valueOf: (round: number) => number) => Array.from({ length: 28 }, (_, round) => valueOf(round));
	assert.equal(grows(week((round) => Math.floor(round / 4))), true);
	assert.equal(grows(week((round) => (round < 10 ? 5 : 6))), false);
	assert.equal(grows(week((round) => (round % 4 < 2 ? 5 : 9))), false);
	assert.equal(grows(week((round) => (round === 0 ? 5 : 9))), false);
});

test("the tracked build registers tables, and leaves strings and comments alone", () => {
	const source = ["local ids = {}", 'f({ "{ }" }, `{a} { b}`) -- {}', "self.x = setmetatable({", "}, M)"];
	assert.deepEqual(trackTables("m", source.join("\n")).split("\n"), [
		'local ids = __sites["m ids"]{}',
		'f(__sites["m line 2"]{ "{ }" }, `{a} { b}`) -- {}',
		'self.x = setmetatable(__sites["m x"]{',
		"}, M)",
	]);
});
