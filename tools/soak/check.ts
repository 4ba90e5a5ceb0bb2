import { availableParallelism } from "node:os";
import pLimit from "p-limit";
import { textOf } from "../lib/failure.ts";
import { print, step } from "../lib/report.ts";
import { nameOf, type Plan } from "./plans.ts";
import { playSoak } from "./play.ts";
import type { Report } from "./report.ts";
import { problemsOf } from "./verdict.ts";

/** A run can break hundreds of counts for one cause. */
const MAX_LINES = 12;

function summaryOf({ seconds, tally, rests, heapKb }: Report): string {
	const counts = ["visits", "trades", "purchases", "failed loads", "recovered crashes"];
	const ended = Math.max(...rests.map((rest) => rest.ended));
	const played = counts.map((what) => `${tally[what]} ${what}`).join(", ");
	return `${(seconds / 3600).toFixed(1)} hours, ${played}; at most ${ended} ended profiles, and a heap of ${heapKb} KB at the end`;
}

async function check(place: string, plan: Plan, onProgress: (text: string) => void): Promise<Array<string>> {
	const name = nameOf(plan);
	try {
		const report = await playSoak(place, plan, onProgress);
		print(`${name}: ${summaryOf(report)}`);
		const problems = problemsOf(report);
		const omitted = problems.splice(MAX_LINES).length;
		if (omitted > 0) problems.push(`${omitted} more counts fail.`);
		return problems.map((problem) => `${name}: ${problem}`);
	} catch (error) {
		return [`${name}: ${textOf(error)}`];
	}
}

/** Plays the runs side by side, prints a line for each, and returns what is wrong with them. */
export async function checkSoak(place: string, plans: ReadonlyArray<Plan>): Promise<Array<string>> {
	// The three longest runs start together, so that none of them is left to run alone.
	const problems = await pLimit(Math.max(3, availableParallelism())).map(plans, (plan) =>
		step(
			`${nameOf(plan)}, ${plan.rounds === 1 ? "one round" : `${plan.rounds} rounds`}`,
			(progress) => check(place, plan, progress),
			(found) => found.length === 0,
		),
	);
	return problems.flat();
}
