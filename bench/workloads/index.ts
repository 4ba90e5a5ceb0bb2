import { decodeJson } from "../../kit/cloud/json";
import { baton } from "../baton";
import { dropIn, peers } from "../peers";
import { Boot } from "../peers/openPeer";
import { measureChurn } from "./churn";
import { CrashPlan, LONG_SECONDS, measureWorkload, sessionsOf } from "./crashes";
import { churnMisses, crashMisses, outageMisses, tradeMisses } from "./goals";
import { measureOutage, OutagePlan } from "./outage";
import { measureTrades, TradePlan } from "./trades";

type Job =
	| TradePlan
	| OutagePlan
	| (Omit<CrashPlan, "sessions"> & { readonly library: string; readonly crashes: number })
	| { readonly servers: number; readonly seed: number };

/** Plays a job of `tools/bench`, given as JSON. Returns it with its figures and the goals that it missed. */
export function playJob(text: string, boot: Boot): object {
	const job = decodeJson(text) as Job;
	if ("servers" in job) {
		const figures = measureChurn(job.servers, job.seed);
		return { ...job, ...figures, misses: churnMisses(figures) };
	}
	if ("tradesPerMinute" in job) {
		const figures = measureTrades(job);
		return { ...job, ...figures, misses: tradeMisses(job, figures) };
	}
	if ("minutes" in job) {
		const figures = measureOutage(job);
		return { ...job, ...figures, misses: outageMisses(figures) };
	}
	const own = [baton, dropIn(boot)];
	const library = [...own, ...peers(boot)].find(({ name }) => name === job.library)!;
	const longest = LONG_SECONDS[library === baton ? "baton" : "peers"];
	const plan = { ...job, sessions: sessionsOf(job.crashes, job.players, longest) };
	const figures = measureWorkload(library.open, plan);
	return { ...job, ...figures, misses: own.includes(library) ? crashMisses(plan, figures, library !== baton) : [] };
}
