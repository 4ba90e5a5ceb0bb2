import type {
	OutageCase,
	OutageEvent,
	OutageJob,
	OutageLibrary,
	OutageResult,
	Trouble,
} from "../../bench/outages/plan.ts";
import { note, print, step } from "../lib/report.ts";
import { RESULTS_PAGE, writeOrCompare } from "./document.ts";
import { markdownTable } from "./show.ts";
import type { TradesOptions } from "./trades.ts";
import { type Judged, playJobs } from "./workloads.ts";

/** A row of the matrix. Without a `pace`, Baton plays both the calm and the busy game. */
interface Row extends Omit<OutageCase, "pace">, Partial<Pick<OutageCase, "pace">> {
	readonly title: string;
	/** Rows with the same summary share one line of the manual's table. */
	readonly summary?: string;
}

export type OutageRun = Row & OutageJob & OutageResult & Judged;

const LIBRARIES: ReadonlyArray<OutageLibrary> = ["DataDriver", "Drop-in", "ProfileStore"];

function rows(
	trouble: Trouble,
	events: Array<OutageEvent>,
	summary?: string,
	variant = "",
	rest: Partial<Row> = {},
): Array<Row> {
	const usual = { trouble, summary, troubleSeconds: 60, players: 12 };
	return events.map((event) => ({ ...usual, event, title: `${trouble}${variant}: ${event}`, ...rest }));
}

const NO_MEMORY = "MemoryStore down, full or throttled: crash";
const TEN_MINUTES = { troubleSeconds: 600 };

const ROWS: ReadonlyArray<Row> = [
	rows("none", ["crash"], "No outage: crash"),
	rows("none", ["hop", "leave", "shutdown"]),
	rows("MemoryStore down", ["crash"], NO_MEMORY),
	rows("MemoryStore full before the server starts", ["crash"], NO_MEMORY),
	rows("MemoryStore full later", ["crash"], NO_MEMORY),
	rows("MemoryStore half throttled", ["crash"], NO_MEMORY),
	...[1, 2, 3].map((players) =>
		rows("MemoryStore down", ["crash"], undefined, ` 5 min, server of ${players}`, {
			players,
			troubleSeconds: 300,
		}),
	),
	rows("MemoryStore down from the crash on", ["crash"], "Crash just before a MemoryStore outage"),
	rows("DataStores down", ["crash", "shutdown"], "DataStores down for 1 min: crash or shutdown", " 1 min"),
	rows("DataStores down", ["hop", "leave"], undefined, " 1 min"),
	rows(
		"DataStores down",
		["crash", "shutdown"],
		"DataStores down for 10 min: crash or shutdown",
		" 10 min",
		TEN_MINUTES,
	),
	rows("DataStores down", ["hop", "leave"], undefined, " 10 min", TEN_MINUTES),
	rows("DataStores down", ["crash", "shutdown"], undefined, " 10 min, small changes", {
		...TEN_MINUTES,
		pace: "small",
	}),
	rows("DataStores down on one server", ["crash", "shutdown"]),
	rows("DataStores down on one server", ["hop", "leave"], "One server cannot save: server hop"),
	rows("MessagingService down", ["hop"], "MessagingService down: server hop"),
].flat();

/** The worst of these runs. */
function cellOf(runs: ReadonlyArray<OutageRun>): string {
	const worst = (figure: (run: OutageRun) => number): number => Math.round(Math.max(...runs.map(figure)));
	const [lockedOut, kicks] = [worst((run) => run.lockedOut), worst((run) => run.kicks)];
	if (lockedOut > 0) return `${lockedOut} of ${worst((run) => run.players)} locked out`;
	const pets = worst((run) => run.duplicated + run.destroyed);
	const [lost, wait] = [worst((run) => run.lostSeconds), worst((run) => run.waitSeconds)];
	// Non-breaking spaces keep each number with its unit in a narrow column.
	const figures = `${lost}\u00a0s lost, ${pets}\u00a0dupes, ${wait}\u00a0s wait`;
	return kicks > 0 ? `${figures}, ${kicks} kick${kicks > 1 ? "s" : ""}` : figures;
}

/** The whole matrix by `title`, or the manual's table by `summary`. */
function tableOf(runs: ReadonlyArray<OutageRun>, by: "title" | "summary"): string {
	const labels = [...new Set(ROWS.flatMap((row) => row[by] ?? []))];
	const cells = (label: string): Array<string> =>
		LIBRARIES.map((library) => cellOf(runs.filter((run) => run[by] === label && run.library === library)));
	return markdownTable([["Outage and event", ...LIBRARIES], ...labels.map((label) => [label, ...cells(label)])]);
}

/** Plays each row `count` times for each library and pace, and prints the matrix. Returns whether Baton met every target. */
export async function benchOutages(
	place: string,
	{ seed, workers, json, ...tables }: TradesOptions,
	count: number,
): Promise<boolean> {
	const jobs = ROWS.flatMap((row, index) =>
		LIBRARIES.flatMap((library) => {
			// ProfileStore saves whole records, so the pace does not matter to it.
			const usual: Array<OutageCase["pace"]> = library === "ProfileStore" ? ["calm"] : ["calm", "busy"];
			return (row.pace === undefined ? usual : [row.pace]).flatMap((pace) =>
				Array.from({ length: count }, (_, run) => ({
					...row,
					library,
					pace,
					seed: seed + index * count + run,
				})),
			);
		}),
	);
	const runs: Array<OutageRun> = [];
	await step("play the outages", (progress) =>
		playJobs<OutageRun>(place, jobs, workers, (run) => {
			runs.push(run);
			progress(`${runs.length}/${jobs.length} ${run.title}`);
			for (const miss of run.misses) note(`missed by ${run.library} in "${run.title}", ${run.pace}: ${miss}`);
		}),
	);
	const failovers = runs.filter((run) => run.trouble === "MemoryStore down" && run.library !== "ProfileStore");
	const writes = Math.max(...failovers.map((run) => run.writes)).toFixed(1);
	print(
		`${tableOf(runs, "title")}\n\nWhile MemoryStore is down, Baton makes up to ${writes} DataStore writes per player and minute.`,
	);
	writeOrCompare(RESULTS_PAGE, "the table of --outages", tableOf(runs, "summary"), tables);
	if (json === true) print(JSON.stringify(runs));
	return runs.every(({ misses }) => misses.length === 0);
}
