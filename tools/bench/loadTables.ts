import type {
	BrownoutCase,
	BrownoutResult,
	CrowdCase,
	CrowdResult,
	LoadJob,
	QuotaResult,
	WaitResult,
} from "../../bench/load/plan.ts";

/** The runs behind one column of a table, and the targets of their figures. */
export interface Column {
	readonly title: string;
	readonly jobs: ReadonlyArray<Omit<LoadJob, "seed">>;
	readonly atMost?: Readonly<Record<string, number | undefined>>;
	readonly atLeast?: Readonly<Record<string, number>>;
}

/** One table of `npm run bench -- --load`. `R` is the result of one run. */
export interface LoadTable<R> {
	readonly name: string;
	/** Whether the manual has a copy of the table. */
	readonly isPublished?: true;
	/** The rows, by the names that targets use. */
	readonly figures: Readonly<Record<string, readonly [title: string, of: (runs: Array<R & LoadJob>) => number]>>;
	readonly columns: ReadonlyArray<Column>;
}

const times = <T>(count: number, make: (index: number) => T): Array<T> =>
	Array.from({ length: count }, (_, index) => make(index));
const sum = (values: ReadonlyArray<number>): number => values.reduce((total, value) => total + value, 0);
const mean = (values: ReadonlyArray<number>): number => sum(values) / values.length;
const worst =
	<Name extends string>(name: Name) =>
	(runs: ReadonlyArray<Record<Name, number>>): number =>
		Math.max(...runs.map((run) => run[name]));
const libraryOf = (run: number): BrownoutCase["library"] => (run % 2 === 0 ? "DataDriver" : "Drop-in");
const endedBy = <R extends LoadJob>(event: CrowdCase["event"], runs: ReadonlyArray<R>): Array<R> =>
	runs.filter(({ load }) => "event" in load && load.event === event);

const CALLS_PER_MINUTE = [10, 30, 60, 120];

function waitingPercent(rate: number, all: ReadonlyArray<WaitResult & LoadJob>): number {
	const runs = all.filter(({ load }) => "callsPerMinute" in load && load.callsPerMinute === rate);
	return (100 * sum(runs.map((run) => run.waited))) / sum(runs.map((run) => run.calls));
}

function waitColumns(title: string, messageShare: number, atMost: Column["atMost"]): Array<Column> {
	return [20, 50].map((players) => ({
		title: `${players} players, ${title}`,
		jobs: CALLS_PER_MINUTE.flatMap((callsPerMinute) =>
			times(3, () => ({ speed: "live", load: { players, callsPerMinute, messageShare, seconds: 300 } })),
		),
		atMost: { slow: 0, failed: 0, ...atMost },
	}));
}

/**
 * The share of calls that wait before their function runs. Every player edits twice a second, and random pairs commit at
 * random times, unless all players are in a commit. Each share covers 15 minutes at the speed `live`.
 */
export const WAITS: LoadTable<WaitResult> = {
	name: "waiting calls",
	figures: {
		...Object.fromEntries(
			CALLS_PER_MINUTE.map((rate): [string, LoadTable<WaitResult>["figures"][string]] => [
				`at${rate}`,
				[`Waiting at ${rate} calls a minute, %`, (runs) => waitingPercent(rate, runs)],
			]),
		),
		slow: ["`commit_slow` warnings", (runs) => sum(runs.map((run) => run.slowWarnings))],
		failed: ["Failed calls", (runs) => sum(runs.map((run) => run.failedCalls))],
	},
	columns: [
		...waitColumns("trades", 0, { at10: 0, at30: 0, at60: 0 }),
		...waitColumns("a third by message", 1 / 3, { at10: 2, at30: 2 }),
	],
};

/** At each speed, two runs of three minutes that end in a shutdown, and `crashes` shorter ones. */
function crowdJobs(
	crowd: CrowdCase["crowd"],
	players: number,
	pairCount: number,
	crashes: number,
	tradeSeconds?: number,
): Column["jobs"] {
	const loads = [
		...times(2, () => ({ event: "shutdown", seconds: 180 }) as const),
		...times(crashes, (index) => ({ event: "crash", seconds: 40 + 1.3 * index }) as const),
	].map((end) => ({ crowd, players, pairCount, tradeSeconds, ...end }));
	return (["near", "live"] as const).flatMap((speed) => loads.map((load) => ({ load, speed })));
}

const SAFE = { splits: 0, failed: 0, closing: 10, unsaved: 0, understated: 4 };

/**
 * Services are healthy, and half of the runs are at `near`. Every player edits twice a second, there are four transfers
 * a second, and each pair commits again as soon as its call returns. In a plaza they trade. In a market, a third pay by
 * message, and with a driver another third pay into a lockless key. Four players are in no pair: one buys every 10 s,
 * and two trade every 15 s. A visitor hops every 6 s. Profiles are small, but the last two drop-in markets charge each
 * call 50 and 300 ms, as scans of those sizes take. Times and rates are the worst of any run; rates cover three
 * minutes.
 */
export const CROWDS: LoadTable<CrowdResult> = {
	name: "crowds",
	figures: {
		crashes: ["Crashes", (runs) => endedBy("crash", runs).length],
		splits: ["Runs with a dupe", (runs) => runs.filter((run) => run.splitsTransfer || run.splitsCommit).length],
		slow: ["`commit_slow` warnings", (runs) => sum(runs.map((run) => run.slowWarnings))],
		failed: ["Failed calls", (runs) => sum(runs.map((run) => run.failedCalls))],
		rate: ["Commits a minute", (runs) => Math.min(...endedBy("shutdown", runs).map((run) => run.commitsPerMinute))],
		fairness: [
			"Slowest pair, % of the fastest",
			(runs) => 100 * Math.min(...endedBy("shutdown", runs).map((run) => run.fairness)),
		],
		writes: ["Writes a player-minute", (runs) => worst("writes")(endedBy("shutdown", runs))],
		purchase: ["A bystander's purchase, s", worst("purchaseSeconds")],
		hop: ["A bystander's hop, s", worst("hopSeconds")],
		trade: ["A bystander's trade, s", worst("tradeSeconds")],
		closing: ["Shutdown, s", worst("closingSeconds")],
		unsaved: ["Lost in a shutdown, s", (runs) => worst("lostSeconds")(endedBy("shutdown", runs))],
		lost: ["Lost in a crash, s", worst("lostSeconds")],
		unprotected: ["`unprotectedSeconds`", worst("unprotectedSeconds")],
		understated: ["Lost beyond `unprotectedSeconds`, s", worst("understatedSeconds")],
	},
	columns: [
		{
			title: "Plaza of 50",
			jobs: crowdJobs("plaza", 50, 23, 2),
			atMost: { ...SAFE, writes: 20, purchase: 3.5, hop: 4.5, trade: 9 },
			atLeast: { rate: 200, fairness: 66 },
		},
		{ title: "Plaza of 12", jobs: crowdJobs("plaza", 12, 4, 2), atMost: { ...SAFE, unprotected: 7 } },
		{ title: "Market of 20", jobs: crowdJobs("market", 20, 8, 20), atMost: { ...SAFE, slow: 0 } },
		{ title: "Market of 30", jobs: crowdJobs("market", 30, 13, 20), atMost: { ...SAFE, slow: 0 } },
		{ title: "Drop-in market of 20", jobs: crowdJobs("drop-in market", 20, 8, 20), atMost: SAFE },
		{ title: "Of 50, 22 KB", jobs: crowdJobs("drop-in market", 50, 23, 5, 0.05), atMost: SAFE },
		{ title: "Of 50, 130 KB", jobs: crowdJobs("drop-in market", 50, 23, 5, 0.3), atMost: SAFE },
	],
};

/** `runs` runs that alternate between the libraries, and between a crash and a shutdown. */
function brownoutColumn(
	title: string,
	runs: number,
	trouble: Pick<BrownoutCase, "brownout" | "share"> & Partial<BrownoutCase>,
	atMost: Column["atMost"] = {},
): Column {
	const jobs = times(runs, (index): Column["jobs"][number] => ({
		speed: "near",
		load: {
			players: 12,
			library: libraryOf(index),
			event: index % 4 < 2 ? "crash" : "shutdown",
			...trouble,
		},
	}));
	return { title, jobs, atMost: { writes: trouble.brownout === "all services fail" ? 24 : 20, ...atMost } };
}

const TROUBLES: ReadonlyArray<Column> = [
	// Each slow log write in a row costs up to its timeout of 7 s, and about one crash in 30 follows three of them.
	brownoutColumn("30 % slow", 10, { brownout: "DataStores are slow", share: 0.3 }, { lost: 20 }),
	brownoutColumn("70 % slow", 10, { brownout: "DataStores are slow", share: 0.7 }, { lost: 40 }),
	brownoutColumn(
		"70 % fail",
		8,
		{ brownout: "DataStores fail", share: 0.7 },
		{ lost: 15, hop: 30, purchase: 30, alerts: 1 },
	),
	brownoutColumn("95 % fail", 32, { brownout: "DataStores fail", share: 0.95 }),
	brownoutColumn("Last second", 8, { brownout: "DataStores fail", share: 1, event: "shutdown", endSeconds: 27.5 }),
	brownoutColumn("All: 70 %", 8, { brownout: "all services fail", share: 0.7 }),
	brownoutColumn("All: 95 %", 36, { brownout: "all services fail", share: 0.95 }),
	brownoutColumn("All: 100 %", 8, { brownout: "all services fail", share: 1 }),
];

export const BROWNOUTS: LoadTable<BrownoutResult> = {
	name: "brownouts",
	isPublished: true,
	figures: {
		runs: ["Runs", (runs) => runs.length],
		dupes: ["Runs with a dupe", (runs) => runs.filter((run) => run.dupes > 0).length],
		broken: ["Lost purchases and lockouts", (runs) => sum(runs.map((run) => run.lostPurchases + run.lockedOut))],
		lost: ["Lost, worst, s", worst("lostSeconds")],
		meanLost: ["Lost, mean, s", (runs) => mean(runs.map((run) => run.lostSeconds))],
		hop: ["Hop, mean, s", (runs) => mean(runs.flatMap((run) => run.hopSeconds))],
		purchase: ["Purchase, mean, s", (runs) => mean(runs.flatMap((run) => run.purchaseSeconds))],
		writes: ["Writes a player-minute, mean", (runs) => mean(runs.map((run) => run.writes))],
		alerts: ["Most alerts in a run", worst("alerts")],
		falseOk: ['`"ok"` with over 15 s unprotected, s', (runs) => sum(runs.map((run) => run.falseOkSeconds))],
		understated: ["Lost beyond `unprotectedSeconds`, s", worst("understatedSeconds")],
	},
	columns: [
		...TROUBLES,
		{
			title: "Total",
			jobs: TROUBLES.flatMap(({ jobs }) => jobs),
			atMost: { dupes: 10, broken: 0, falseOk: 0, understated: 4 },
		},
	],
};

/**
 * The calm pet game for ten minutes at the speed `near`, on a driver and on the drop-in. Columns give `logStore` and the
 * number of players, and space is a share of what those players add to the quota.
 */
export const QUOTAS: LoadTable<QuotaResult> = {
	name: "log stores",
	figures: {
		writes: ["Writes a player-minute, mean", (runs) => mean(runs.map((run) => run.writes))],
		memory: ["MemoryStore space, peak, %", (runs) => 100 * worst("memoryShare")(runs)],
	},
	columns: (["memoryStore", "dataStore"] as const).flatMap((logStore) =>
		[1, 4, 12, 50].map((players): Column => ({
			title: `${logStore}, ${players}`,
			jobs: times(players < 50 ? 6 : 2, (index) => ({
				speed: "near",
				load: { logStore, library: libraryOf(index), players },
			})),
			atMost: logStore === "dataStore" && players === 12 ? { writes: 3.5, memory: 3 } : undefined,
		})),
	),
};
