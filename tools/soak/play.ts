import { runLuauProgram } from "../host/runProgram.ts";
import { note } from "../lib/report.ts";
import type { Plan } from "./plans.ts";
import type { Life, Report, Rest } from "./report.ts";
import { trackedBuild } from "./trackedBuild.ts";

/** The limit of CPU time, which counts all workers of the process. */
const LIMIT_SECONDS = 3600;

/** Plays one run in a VM of its own. Rejects if a thread of a server throws. */
export async function playSoak(place: string, plan: Plan, onProgress: (text: string) => void): Promise<Report> {
	const rests = new Array<Rest>();
	let life: Life | undefined;
	const argument = Object.fromEntries(Object.entries(plan).map(([name, value]) => [name, String(value)]));
	await runLuauProgram(
		{ places: [place], variants: [trackedBuild()], program: "soak", isOptimized: true, argument },
		{
			limitSeconds: LIMIT_SECONDS,
			onEvent: (event) => {
				if (event.type === "rest") onProgress(`round ${rests.push(event.rest)} of ${plan.rounds}`);
				else if (event.type === "life") life = event.life;
				else if (event.type === "log") note(event.text);
			},
		},
	);
	return { ...life!, rests };
}
