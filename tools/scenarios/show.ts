import { styleText } from "node:util";
import {
	type Measured,
	type Play,
	type PlayedCase,
	type Profile,
	PROFILES,
	type Promised,
	keepsPromise,
} from "../../scenarios/results/case.ts";
import { traceHash } from "../../scenarios/results/traceHash.ts";
import { HIGHLIGHTS } from "./highlights.ts";
import { stepsOf } from "./steps.ts";

const bold = (text: string): string => styleText("bold", text);
const red = (text: string): string => styleText("red", text);
const green = (text: string): string => styleText("green", text);
const grey = (text: string): string => styleText("gray", text);

const SERVICES: Readonly<Record<Profile, string>> = {
	fast: "minimal latencies",
	near: "Roblox's latencies",
	live: "Studio's latencies",
};

const OUTCOMES: Readonly<Record<string, string>> = {
	joined: "the player loads with the right data",
	kicked: "the player is kicked, and the data is unchanged",
	kept: "the data is intact",
	committed: "it is saved for everyone",
	cancelled: "the game cancels it, and nothing changes",
	aborted: "it is rolled back for everyone",
	unknown: "the call returns undecided",
	duplicate: "it is not applied again",
	delivered: "the recipient gets it exactly once",
	restored: "the restored version is kept",
	erased: "none of the player's data remains",
};

const COUNTS = {
	durableWrites: "writes",
	removes: "removes",
	rounds: "rounds",
	messages: "messages",
	presenceOps: "presence",
} as const;

function mark(isKept: boolean): string {
	return isKept ? green("✔") : red("✖");
}

/** Breaks a text between words into lines of at most `width` characters, which all begin after `indent` of them. */
function wrap(text: string, width: number, indent = 0): string {
	const lines: Array<string> = [];
	for (const word of text.split(" ")) {
		const last = lines.at(-1);
		if (last !== undefined && indent + last.length + 1 + word.length <= width)
			lines[lines.length - 1] = `${last} ${word}`;
		else lines.push(word);
	}
	return lines.join(`\n${" ".repeat(indent)}`);
}

/** One line a case, with what `below` gives under it. Each group repeats the head, since the first scrolls away. */
function table(
	cases: ReadonlyArray<PlayedCase>,
	head: ReadonlyArray<string>,
	cellsOf: (played: PlayedCase) => Array<string>,
	below: (played: PlayedCase) => Array<string> = () => [],
): string {
	const nameWidth = Math.max(...cases.map(({ id, group }) => Math.max(id.length, group.length)));
	const widths = head.map((name, index) => Math.max(name.length, ...cases.map((one) => cellsOf(one)[index]!.length)));
	const line = (name: string, cells: ReadonlyArray<string>, width: number): string =>
		[name.padEnd(width), ...cells.map((cell, index) => cell.padStart(widths[index]!))].join("  ").trimEnd();
	return [...new Set(cases.map(({ group }) => group))]
		.map((group) => {
			const lines = cases
				.filter((played) => played.group === group)
				.flatMap((one) => [`${mark(one.ok)} ${line(one.id, cellsOf(one), nameWidth)}`, ...below(one)]);
			return [bold(line(group.toUpperCase(), head, nameWidth + 2)), ...lines].join("\n");
		})
		.join("\n\n");
}

function promiseText(promised: Promised, profile: Profile): string {
	const { outcome, minSeconds, maxSeconds, fastMaxSeconds = maxSeconds, maxLostSeconds } = promised;
	const most = profile === "fast" ? fastMaxSeconds : maxSeconds;
	let wait = most === undefined ? "" : ` within ${most} s`;
	if (minSeconds !== undefined) wait = ` after ${minSeconds}${most === undefined ? "" : ` to ${most}`} s`;
	return `${outcome}${wait}${maxLostSeconds === undefined ? "" : `, at most ${maxLostSeconds} s of progress lost`}`;
}

/** A case in any latency profiles. */
type AnyCase = PlayedCase<never>;
type Run = Play & { readonly profile: Profile; readonly isKept: boolean };

/** Returns the plays of a case, in the order of the latency profiles. */
function runsOf(played: AnyCase): ReadonlyArray<Run> {
	return PROFILES.flatMap((profile) => {
		const play = played[profile];
		if (play === undefined) return [];
		const isKept = play.failure === undefined && keepsPromise(played.promised, play.measured, profile);
		return [{ ...play, profile, isKept }];
	});
}

/** What was promised in one latency profile, over what happened. */
function comparison(played: AnyCase, { profile, measured, failure, isKept }: Run): Array<string> {
	const { outcome, waitSeconds, lostSeconds } = measured;
	const lost = lostSeconds === undefined ? "" : `, ${lostSeconds.toFixed(2)} s of progress lost`;
	const happened =
		failure === undefined ? `${outcome} after ${waitSeconds.toFixed(2)} s${lost}` : "an error ended the case";
	return [
		`${mark(isKept)} With ${SERVICES[profile]} (${profile})`,
		`    promised: ${promiseText(played.promised, profile)}`,
		`    happened: ${happened}`,
	];
}

/** What a case is about, and each run in which it has broken its promise. */
function details(played: AnyCase, width: number): Array<string> {
	const broken = runsOf(played).flatMap((run) => (run.isKept ? [] : comparison(played, run)));
	return [grey(`    ${wrap(played.title, width, 4)}`), ...broken.map((line) => `    ${line}`)];
}

/** A few cases in plain words, and every case that has broken its promise. Throws if one of the few was not played. */
function highlightsText(cases: ReadonlyArray<PlayedCase<"near">>, width: number): string {
	const intro =
		`Baton ran ${cases.length} cases of rejoins, crashes and trades on emulated Roblox servers, ` +
		`with ${SERVICES.near}. Among them:`;
	const kept = HIGHLIGHTS.flatMap(({ id, event, ending }) => {
		const played = cases.find((one) => one.id === id);
		if (played === undefined) throw new Error(`the place has no case ${id}`);
		if (!played.ok) return [];
		return [`${mark(true)} ${bold(wrap(event, width, 2))}`, `  ${wrap(ending(played.near.measured), width, 2)}`];
	});
	const broken = cases.flatMap((one) => (one.ok ? [] : [`${mark(false)} ${one.id}`, ...details(one, width)]));
	return `${wrap(intro, width)}\n\n${[...kept, ...broken].join("\n")}`;
}

/** All cases: what each is about, how it ended, and how long that took. */
function overviewText(cases: ReadonlyArray<PlayedCase>, width: number): string {
	const intro =
		`Baton ran ${cases.length} cases of rejoins, crashes and trades on emulated Roblox servers, each with ` +
		`${SERVICES.fast} ("fast"), ${SERVICES.near} ("near") and ${SERVICES.live} ("live"). ` +
		`The columns show the outcome, how long ` +
		`its player or caller waited in each run, the longest wait that Baton promises ("limit"), and the most ` +
		`progress that a crash lost ("lost"), all in seconds.`;
	const cellsOf = (played: PlayedCase): Array<string> => {
		const { outcome, maxSeconds } = played.promised;
		const runs = PROFILES.map((profile) => played[profile].measured);
		const lost = runs.flatMap(({ lostSeconds }) => lostSeconds ?? []);
		return [
			runs.find((run) => run.outcome !== outcome)?.outcome ?? outcome,
			...runs.map(({ waitSeconds }) => waitSeconds.toFixed(1)),
			maxSeconds === undefined ? "" : `${maxSeconds}`,
			lost.length === 0 ? "" : Math.max(...lost).toFixed(1),
		];
	};
	const below = (played: PlayedCase): Array<string> => details(played, width);
	return `${wrap(intro, width)}\n\n${table(cases, ["outcome", ...PROFILES, "limit", "lost"], cellsOf, below)}`;
}

/** The requests that each case costs. */
function countsText(cases: ReadonlyArray<PlayedCase>, width: number): string {
	const intro =
		`What each case costs: DataStore "writes" and "removes", sequential "rounds" of those, "messages" between ` +
		`servers, and MemoryStore calls ("presence"). Where the runs differ, the numbers are those of ` +
		`${PROFILES.join("/")}.`;
	const cellsOf = (played: PlayedCase): Array<string> =>
		(Object.keys(COUNTS) as Array<keyof typeof COUNTS>).map((key) => {
			const counts = PROFILES.map((profile) => played[profile].measured[key]);
			return new Set(counts).size === 1 ? `${counts[0]}` : counts.join("/");
		});
	return `${wrap(intro, width)}\n\n${table(cases, Object.values(COUNTS), cellsOf)}`;
}

/** One case step by step, or with every call as the cloud has noted it; then its promise beside what happened. */
function caseText(played: PlayedCase, profile: Profile, isTraced: boolean, width: number): string {
	const { timeline } = played[profile];
	const entries = isTraced ? timeline : stepsOf(timeline);
	const serverWidth = Math.max(0, ...entries.map(({ server }) => server.length));
	const lines = entries.map(({ at, server, text }) => {
		const time = `${at.toFixed(isTraced ? 3 : 2)} s`.padStart(10);
		// Calls say when and where, too. They are not wrapped, so that grep finds whole ones.
		const words = isTraced ? text.replace(`${at.toFixed(3)} ${server} `, "") : wrap(text, width, serverWidth + 14);
		return `${grey(time)}  ${bold(server.padEnd(serverWidth))}  ${words}`;
	});
	const { outcome } = played.promised;
	return [
		bold(wrap(`${played.id}: ${played.title}.`, width)),
		wrap(`Run with ${SERVICES[profile]} (${profile}) on emulated servers, named S1, S2, …`, width),
		"",
		...lines,
		// The same for the same seed, here and on the page.
		grey(`trace ${traceHash(timeline)}`),
		"",
		wrap(`The promise is "${outcome}"${outcome in OUTCOMES ? `: ${OUTCOMES[outcome]}` : ""}.`, width),
		...runsOf(played).flatMap((run) => comparison(played, run)),
	].join("\n");
}

function verdictText(cases: ReadonlyArray<AnyCase>, width: number): string {
	const broken = cases.filter(({ ok }) => !ok).map(({ id }) => id);
	if (cases.length === 0) return red("No case was run.");
	if (broken.length > 0) return red(wrap(`A promise is broken: ${broken.join(", ")}.`, width));
	return green(`Every promise is kept${cases.length > 1 ? `, in all ${cases.length} cases` : ""}.`);
}

/** What the command was asked for. */
export interface View {
	readonly width: number;
	readonly seed: number;
	/** The id of the one case to tell. */
	readonly only?: string;
	readonly all?: boolean;
	readonly near?: boolean;
	readonly live?: boolean;
	readonly trace?: boolean;
	readonly counts?: boolean;
}

function profileOf({ near, live }: View): Profile {
	return live === true ? "live" : near === true ? "near" : "fast";
}

/** Returns true if `view` asks for {@link briefText}. The other latencies and the counts are only in the tables. */
export function isBrief({ only, all, near, live, counts }: View): boolean {
	return only === undefined && ![all, near, live, counts].includes(true);
}

/** The commands that show more of the same run. */
function hintsText(view: View): string {
	const { only, seed, trace, counts } = view;
	const profile = profileOf(view);
	const start = `npm start -- ${seed === 1 ? "" : `--seed=${seed} `}`;
	const same = only === undefined ? start : `${start}${only} `;
	const hints: Array<string> = [];
	if (isBrief(view)) hints.push(`All cases:       ${start}--all`);
	if (only === undefined) hints.push(`One case:        ${start}<case>, such as limited-drop`);
	else {
		if (profile === "fast") hints.push(`Other latencies: ${same}--near or --live`);
		if (trace !== true) hints.push(`Every call:      ${same}${profile === "fast" ? "" : `--${profile} `}--trace`);
	}
	if (counts !== true) hints.push(`Request counts:  ${same}--counts`);
	return hints.join("\n");
}

/** The scenarios for people who gave no flag: a few cases, the verdict, and how to see more. */
export function briefText(cases: ReadonlyArray<PlayedCase<"near">>, view: View): string {
	const keptCount = cases.filter(({ ok }) => ok).length;
	const count = keptCount < cases.length ? [`${keptCount} of ${cases.length} cases keep their promise.`] : [];
	return [highlightsText(cases, view.width), ...count, verdictText(cases, view.width), hintsText(view)].join("\n\n");
}

/** The scenarios for people: all cases or one, the verdict, and how to see more. */
export function scenariosText(cases: ReadonlyArray<PlayedCase>, view: View): string {
	const { only, trace, counts, width } = view;
	const single = cases.find(({ id }) => id === only);
	const parts: Array<string> = [];
	if (single !== undefined) parts.push(caseText(single, profileOf(view), trace === true, width));
	if (counts === true) parts.push(countsText(cases, width));
	else if (single === undefined) parts.push(overviewText(cases, width));
	return [...parts, verdictText(cases, width), hintsText(view)].join("\n\n").trimEnd();
}

/** The errors that ended cases early. */
export function failuresText(cases: ReadonlyArray<AnyCase>): string {
	const lines: Array<string> = [];
	for (const played of cases) {
		for (const { profile, failure } of runsOf(played)) {
			if (failure !== undefined)
				lines.push(red(`✖ ${played.id} (${profile})`), `  ${failure.replaceAll("\n", "\n  ")}`);
		}
	}
	return lines.join("\n");
}

function rounded(value: number): number {
	return Math.round(value * 1e6) / 1e6;
}

/** The fields of a measurement in their order; times to the microsecond. */
function inOrder(measured: Measured): Measured {
	const { outcome, waitSeconds, lostSeconds, durableWrites, removes, rounds, messages, presenceOps } = measured;
	return {
		outcome,
		waitSeconds: rounded(waitSeconds),
		lostSeconds: lostSeconds === undefined ? undefined : rounded(lostSeconds),
		durableWrites,
		removes,
		rounds,
		messages,
		presenceOps,
	};
}

/** The scenarios for machines: one JSON object on one line. */
export function scenariosJson(cases: ReadonlyArray<PlayedCase>): string {
	return JSON.stringify({
		cases: cases.map(({ id, group, title, promised, fast, near, live, ok }) => ({
			id,
			group,
			title,
			promised: {
				outcome: promised.outcome,
				minSeconds: promised.minSeconds,
				maxSeconds: promised.maxSeconds,
				maxLostSeconds: promised.maxLostSeconds,
			},
			measured: inOrder(fast.measured),
			near: inOrder(near.measured),
			live: inOrder(live.measured),
			ok,
		})),
	});
}
