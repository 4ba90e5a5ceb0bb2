import type { TimelineEntry } from "../../scenarios/results/case.ts";

// The words are changed here and not in the cases, since the page reads their texts and the trace's hash covers them.

interface Step extends TimelineEntry {
	/** A write that has landed. These are told one by one, since their order is what makes a trade safe. */
	readonly isWrite?: boolean;
}

/** A call as `describeCall` in kit/cloud/trace.ts words it. */
const CALL = /^[\d.]+ \S+ (\w+)\.(\w+)(?: ([^/]+?)(?:\/(.*?))?)?: (?:pending|ok|cancelled|cached|failed)(.*)$/;

/** Records that servers write for themselves. */
const BOOKKEEPING = /^(?:CKTails|CKServers)\/|\/CKProbe_/;

const FAULTS: Readonly<Record<string, string>> = {
	failBefore: "fails",
	loseAnswer: "loses its response",
	hang: "hangs",
	delay: "is delayed",
};

const EVENTS: ReadonlyArray<readonly [RegExp, string]> = [
	[/^start$/, "starts"],
	[/^crash$/, "CRASHES"],
	[/^shutdown .*/, "begins to shut down"],
	[/^closed$/, "has shut down"],
	[/^restart in/, "is told of a restart in"],
	[/^join (\d+)$/, "Player $1 joins"],
	[/^leave (\d+)$/, "Player $1 leaves"],
	[/^kick (\d+): (.*)/, 'Player $1 is kicked: "$2"'],
	[/ is in, with/, " is in with"],
	[/ earns -/, " spends "],
	[/ × \d+/, ""],
	[/^warn Baton: (.*?)(?:[:;.] .*)?$/, "warns: $1"],
	[/(?:profile )?"Player_(\d+)" (?:in|of) store "\w+"/g, "Player $1"],
	[/\b(?:Player_?|user )(\d+)/g, "Player $1"],
	[/server [0-9a-f]{8}-[0-9a-f-]+/g, "another server"],
];

/** From so many times on, an event is told once and counted. */
const MANY = 3;
/** What a player does this soon after joining is told in the line of the join. */
const ARRIVAL_SECONDS = 2;

function recordName(store: string, key: string): string {
	if (key.startsWith("CKTxn_")) return "the trade's journal";
	if (store === "CKMarkers") return "the transaction's marker";
	if (store === "CKStock") return `the stock of ${key.split("/")[0]}`;
	return `${store}/${key}`;
}

/** The writes of the game's records and the calls that a fault has hit; other calls are left out. */
function callStep({ at, server }: TimelineEntry, call: RegExpExecArray): Step | undefined {
	const [, service, op, store = "", key = "", details = ""] = call;
	const fault = FAULTS[/, fault (\w+)/.exec(details)?.[1] ?? ""];
	const applied = /, wrote.*?, applied ([\d.]+)/.exec(details)?.[1];
	if (service !== "DataStore" || applied === undefined || BOOKKEEPING.test(`${store}/${key}`))
		return fault === undefined ? undefined : { at, server, text: `a ${service} call ${fault}` };
	const user = store === "PlayerData" ? /^Player_(\d+)$/.exec(key)?.[1] : undefined;
	const isRemoved = op === "RemoveAsync";
	const deed =
		user !== undefined
			? `Player ${user} is ${isRemoved ? "removed" : "saved"}`
			: `${isRemoved ? "removes" : "writes"} ${recordName(store, key)}`;
	const text = fault === undefined ? deed : `${deed}, but the call ${fault}`;
	return { at: Number(applied), server, text, isWrite: true };
}

function stepOf(entry: TimelineEntry): Step | undefined {
	// Rounded as a call's times are, so that a write stays before the crash that it sets off.
	const at = Number(entry.at.toFixed(3));
	const call = CALL.exec(entry.text);
	if (call !== null) return callStep({ ...entry, at }, call);
	const text = EVENTS.reduce((words, [pattern, plain]) => words.replace(pattern, plain), entry.text);
	return { at, server: entry.server, text };
}

/** A load writes the record to take its lock, which is no save to a reader. */
function withoutLoads(steps: ReadonlyArray<Step>): Array<Step> {
	const loading = new Set<string>();
	return steps.filter(({ server, text }) => {
		const [, user, deed] = /^Player (\d+) (joins$|is saved$|is in |is refused|leaves$)/.exec(text) ?? [];
		const who = `${server} ${user}`;
		if (deed === "is saved") return !loading.has(who);
		if (deed === "joins") loading.add(who);
		else loading.delete(who);
		return true;
	});
}

/** A message or a recovery writes the record of a player who has not joined that server, which is no save either. */
function withAbsentPlayers(steps: ReadonlyArray<Step>): Array<Step> {
	const seen = new Set<string>();
	return steps.map((step) => {
		const [, player, deed, rest] = /^(Player \d+) (joins|is saved)(.*)/.exec(step.text) ?? [];
		const who = `${step.server} ${player}`;
		if (deed === "joins") seen.add(who);
		return deed === "is saved" && !seen.has(who)
			? { ...step, text: `writes the record of ${player}${rest}` }
			: step;
	});
}

function withRepeatsCounted(steps: ReadonlyArray<Step>): Array<Step> {
	return steps.flatMap((step) => {
		const same = steps.filter(({ server, text }) => server === step.server && text === step.text);
		if (step.isWrite === true || same.length < MANY) return [step];
		// Before the colon: it is the click that repeats, not its result.
		const text = step.text.replace(/(?=: )|$/, ` (${same.length} times, until ${same.at(-1)!.at.toFixed(2)} s)`);
		return step === same[0] ? [{ ...step, text }] : [];
	});
}

function withArrivalsJoined(steps: ReadonlyArray<Step>): Array<Step> {
	const joined: Array<Step> = [];
	for (const step of steps) {
		const last = joined.at(-1);
		const [, player, deed] = /^(Player \d+) ((?:is in|earns|is saved).*)/.exec(step.text) ?? [];
		const isSoon = last?.server === step.server && step.at - last.at <= ARRIVAL_SECONDS;
		if (isSoon && last.text.startsWith(`${player} joins`))
			joined[joined.length - 1] = { ...last, text: `${last.text}, ${deed}` };
		else joined.push(step);
	}
	return joined;
}

/** A case's timeline as a reader follows it: what players and servers do, in plain words. */
export function stepsOf(timeline: ReadonlyArray<TimelineEntry>): Array<TimelineEntry> {
	const steps = timeline.flatMap((entry) => stepOf(entry) ?? []).sort((a, b) => a.at - b.at);
	return withArrivalsJoined(withRepeatsCounted(withAbsentPlayers(withoutLoads(steps))));
}
