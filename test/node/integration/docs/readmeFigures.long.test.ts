import { readFileSync } from "node:fs";
import { test } from "node:test";
import { type CrashResult, HEADLINE, playJobs } from "../../../../tools/bench/workloads.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";

/** By this share, one crash may be worse than README.md says: every change of timing moves the figures a little. */
const TOLERANCE = 0.1;

const place = await makeTestPlace();

// Only the first crash is played, because all crashes with all libraries take minutes.
test("a crash in the pet game costs no more than the README says", async () => {
	const results: Array<CrashResult> = [];
	await playJobs(place, [{ ...HEADLINE, library: "Baton", crashes: 1, seed: 1 }], 1, (result) =>
		results.push(result as CrashResult),
	);
	const { lostSeconds, waitSeconds, spillWaitSeconds, updates = NaN, misses } = results[0]!;
	const readme = readFileSync(fromRoot("README.md"), "utf8");
	const rows = {
		"Progress lost": lostSeconds,
		"Back in the game": Math.max(waitSeconds, spillWaitSeconds),
		"DataStore writes": updates,
	};
	const problems = Object.entries(rows).flatMap(([row, measured]) => {
		const told = Number(new RegExp(`^\\| ${row}\\D*([\\d.]+)`, "m").exec(readme)?.[1]);
		return measured <= told * (1 + TOLERANCE) ? [] : [`${row}: ${measured.toFixed(2)}, README.md says ${told}`];
	});
	if (problems.length + misses.length === 0) return;
	throw new Error(
		`The pet game has become worse:\n${[...misses, ...problems].join("\n")}\n` +
			"Look why, then run npm run bench -- --workload pets --players 12 --write.",
	);
});
