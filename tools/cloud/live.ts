import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { StepFailure } from "../lib/failure.ts";
import { EmulatedTasks } from "./emulatedTasks.ts";
import { scriptOf } from "./liveInput.ts";
import type { OpenCloud } from "./openCloud.ts";

/** The longest that Roblox lets a task run. */
const TASK_SECONDS = 300;
const ROLES = ["a", "b"] as const;

/** As in `test/live/tasks/findings.ts`. */
export interface Finding {
	readonly kind: "promise" | "fact" | "figure";
	readonly what: string;
	readonly value?: string | number;
	readonly expected?: string;
	readonly unit?: string;
	readonly most?: number;
}

/** What the two tasks have come to. */
export interface LiveRun {
	readonly rows: ReadonlyArray<Finding>;
	/** Scenes and tasks that have failed, or were not played. */
	readonly problems: ReadonlyArray<string>;
	readonly warnings: ReadonlyArray<string>;
	/** The keys that an earlier run had left. */
	readonly leftOvers?: number;
	/** The keys that were removed at the end; undefined if some may be left. */
	readonly removed?: number;
}

interface Ended {
	readonly results?: ReadonlyArray<unknown>;
	readonly error?: string;
	readonly logs?: ReadonlyArray<string>;
}

/** Luau's empty table is any of the two in JSON. */
function listOf<T>(value: ReadonlyArray<T> | undefined): ReadonlyArray<T> {
	return Array.isArray(value) ? (value as ReadonlyArray<T>) : [];
}

/** What `runTask` of `test/live/tasks` has returned. */
function outcomeOf(role: string, { results, error, logs = [] }: Ended): LiveRun & { readonly refusal?: string } {
	const outcome = results?.[0] as (Partial<LiveRun> & { refusal?: string }) | undefined;
	const failure = [error ?? "it has returned no findings", ...logs.slice(-5)].join("\n  ");
	const problems = outcome?.problems === undefined ? [failure] : listOf(outcome.problems);
	return {
		...outcome,
		rows: listOf(outcome?.rows),
		problems: problems.map((text) => `Task ${role}: ${text}`),
		warnings: listOf(outcome?.warnings).map((text) => `Task ${role}: ${text}`),
	};
}

/** Throws if the tasks have refused to play. */
function runOf(ends: ReadonlyArray<Ended>): LiveRun {
	const [a, b] = [outcomeOf("a", ends[0]!), outcomeOf("b", ends[1]!)];
	const refusal = a.refusal ?? b.refusal;
	if (refusal !== undefined) throw new StepFailure(`Nothing was stored. ${refusal}`);
	return { ...a, problems: [...a.problems, ...b.problems], warnings: [...a.warnings, ...b.warnings] };
}

/** Plays the check on the emulated cloud, with its default switches. */
export async function playEmulated(input: string): Promise<LiveRun> {
	const tasks = await EmulatedTasks.start(readFileSync(input));
	try {
		const ends = await tasks.play(ROLES.map((role) => scriptOf("emulated", role)));
		return runOf(ends.map((end) => ({ ...end, error: end.error?.message })));
	} finally {
		await tasks.close();
	}
}

function asEnded(error: unknown): Ended {
	if (error instanceof StepFailure) return { error: error.message };
	throw error;
}

/** Plays the check in two tasks. Unless both end well and clean up, a third one cleans. */
export async function playLive(cloud: OpenCloud, input: string): Promise<LiveRun> {
	const name = randomBytes(4).toString("hex");
	const path = await cloud.uploadInput(input);
	// If the second start fails, the first task gives up by itself.
	const tasks = [];
	for (const role of ROLES) tasks.push(await cloud.start(scriptOf(name, role), path, TASK_SECONDS));
	const ends = await Promise.all(tasks.map((task) => cloud.endOf(task, TASK_SECONDS).catch(asEnded)));
	const run = runOf(ends);
	if (run.removed !== undefined && ends.every(({ error }) => error === undefined)) return run;
	const clean = async (): Promise<Ended> => {
		// The first input may have expired.
		const task = await cloud.start(scriptOf(name, "clean"), await cloud.uploadInput(input), TASK_SECONDS);
		return cloud.endOf(task, TASK_SECONDS);
	};
	const { removed, problems } = outcomeOf("clean", await clean().catch(asEnded));
	const total = removed === undefined ? undefined : removed + (run.removed ?? 0);
	return { ...run, removed: total, problems: [...run.problems, ...problems] };
}
