import { decodeJson } from "../../kit/cloud/json";
import { baton } from "../baton";
import { CpuClock } from "../cpu";
import { measureLoadJob } from "../load";
import { LoadJob } from "../load/plan";
import { measureOutageJob } from "../outages";
import { OutageJob } from "../outages/plan";
import { dropIns, peers, profileService } from "../peers";
import { Boot } from "../peers/openPeer";
import { measureChurn } from "./churn";
import { CommitCostPlan, measureCommitCost } from "./commitCost";
import { CrashPlan, LONG_SECONDS, measureWorkload, sessionsOf } from "./crashes";
import { measureEconomy } from "./economy";
import { EconomyPlan } from "./figures";
import {
	churnMisses,
	commitCostMisses,
	crashMisses,
	economyMisses,
	endMisses,
	outageMisses,
	scanMisses,
	tradeMisses,
} from "./goals";
import { measureOutage, OutagePlan } from "./outage";
import { measureScans, SCANNED_SERVERS } from "./scans";
import { EndPlan, measureEnds, measureTrades, TradePlan } from "./trades";

type Job =
	| TradePlan
	| EndPlan
	| OutagePlan
	| OutageJob
	| LoadJob
	| EconomyPlan
	| CommitCostPlan
	| { readonly scanned: string; readonly crashes: number; readonly seed: number }
	| (Omit<CrashPlan, "sessions"> & { readonly library: string; readonly crashes: number })
	| { readonly servers: number; readonly seed: number };

/** Plays a job of `tools/bench`, given as JSON. Returns it with its figures and the goals that it missed. */
export function playJob(text: string, boot: Boot, cpuClock: CpuClock): object {
	const job = decodeJson(text) as Job;
	if ("load" in job) return { ...job, ...measureLoadJob(job) };
	if ("trouble" in job) return { ...job, ...measureOutageJob(job, boot) };
	if ("by" in job) {
		const figures = measureEconomy(job);
		return { ...job, ...figures, misses: economyMisses(job, figures) };
	}
	if ("servers" in job) {
		const figures = measureChurn(job.servers, job.seed);
		return { ...job, ...figures, misses: churnMisses(figures) };
	}
	if ("ends" in job) {
		const figures = measureEnds(job);
		return { ...job, ...figures, misses: endMisses(figures) };
	}
	if ("tradesPerMinute" in job) {
		const figures = measureTrades(job);
		return { ...job, ...figures, misses: tradeMisses(job, figures) };
	}
	if ("scanned" in job) {
		const server = SCANNED_SERVERS.find(
			({ players, stores }) => `${players} of ${stores.join(" and ")}` === job.scanned,
		)!;
		const figures = measureScans({ ...server, ...job });
		return { ...job, ...figures, misses: scanMisses(server, figures) };
	}
	if ("beside" in job) {
		const figures = measureCommitCost(job, cpuClock);
		return { ...job, ...figures, misses: commitCostMisses(job, figures) };
	}
	if ("minutes" in job) {
		const figures = measureOutage(job);
		return { ...job, ...figures, misses: outageMisses(figures) };
	}
	const own = [baton, ...dropIns(boot)];
	const library = [...own, ...peers(boot), profileService(boot)].find(({ name }) => name === job.library)!;
	const longest = LONG_SECONDS[library === baton ? "baton" : "peers"];
	const plan = { ...job, sessions: sessionsOf(job.crashes, job.players, longest) };
	const figures = measureWorkload(library.open, plan);
	return {
		...job,
		...figures,
		misses: own.includes(library) ? crashMisses(plan, figures, library.savesEverySeconds) : [],
	};
}
