import assert from "node:assert/strict";
import { test } from "node:test";
import { stripVTControlCharacters } from "node:util";
import { type Measured, type PlayedCase, type TimelineEntry, keepsPromise } from "../../../scenarios/results/case.ts";
import { traceHash } from "../../../scenarios/results/traceHash.ts";
import { HIGHLIGHTS } from "../../../tools/scenarios/highlights.ts";
import { briefText, isBrief, type View, scenariosJson, scenariosText } from "../../../tools/scenarios/show.ts";
import { stepsOf } from "../../../tools/scenarios/steps.ts";

const MEASURED: Measured = {
	outcome: "joined",
	waitSeconds: 2,
	durableWrites: 1,
	removes: 0,
	rounds: 1,
	messages: 0,
	presenceOps: 0,
};

test("a promise is kept by its outcome within its times, bounds included", () => {
	assert.equal(keepsPromise({ outcome: "joined" }, MEASURED), true);
	assert.equal(keepsPromise({ outcome: "kicked" }, MEASURED), false);
	assert.equal(keepsPromise({ outcome: "joined", minSeconds: 2, maxSeconds: 2 }, MEASURED), true);
	assert.equal(keepsPromise({ outcome: "joined", minSeconds: 2.1 }, MEASURED), false);
	assert.equal(keepsPromise({ outcome: "joined", maxSeconds: 1.9 }, MEASURED), false);
	const lost = { ...MEASURED, lostSeconds: 3 };
	assert.equal(keepsPromise({ outcome: "joined", maxLostSeconds: 3 }, lost), true);
	assert.equal(keepsPromise({ outcome: "joined", maxLostSeconds: 2.9 }, lost), false);
});

test("the JSON of the scenarios has one line with one entry a case", () => {
	const play = { measured: MEASURED, timeline: [] };
	const text = scenariosJson([
		{
			id: "a",
			group: "g",
			title: "t",
			promised: { outcome: "joined" },
			fast: play,
			near: play,
			live: play,
			ok: true,
		},
	]);
	assert.equal(text.includes("\n"), false);
	assert.deepEqual(JSON.parse(text), {
		cases: [
			{
				id: "a",
				group: "g",
				title: "t",
				promised: { outcome: "joined" },
				measured: MEASURED,
				near: MEASURED,
				live: MEASURED,
				ok: true,
			},
		],
	});
});

function event(at: number, text: string, server = "S1"): TimelineEntry {
	return { at, server, text };
}

function call(at: number, text: string): TimelineEntry {
	return event(at, `${at.toFixed(3)} S1 ${text}`);
}

const TIMELINE: ReadonlyArray<TimelineEntry> = [
	event(1, "join 7"),
	call(1, "DataStore.UpdateAsync PlayerData/Player_7: ok, wrote, applied 1.100, answered 1.200"),
	event(1.2, "Player7 is in, with 0 coins"),
	call(2, "MemoryStore.SetAsync CKPresence/a: ok, wrote, applied 2.100, answered 2.200"),
	call(2, "DataStore.UpdateAsync PlayerData/CKProbe_clock1: ok, wrote, applied 2.100, answered 2.200"),
	call(
		5,
		"DataStore.UpdateAsync PlayerData/Player_7: failed, wrote, applied 5.500, answered 5.600, fault loseAnswer",
	),
	...[1, 2, 3].map((count) => event(5 + count / 10, `Player_7 clicks Buy × ${count}: 1 bought`)),
	call(6, "DataStore.UpdateAsync PlayerData/Player_7: failed, answered 6.100, fault failBefore, API: UpdateAsync"),
	call(7, "DataStore.UpdateAsync CKStock/Sword/1: pending, wrote, applied 7.100, fault crashAfter"),
	event(7.0996, "crash"),
	event(8, "join 7", "S2"),
	event(18, "Player7 is in, with 40 coins", "S2"),
];

const PLAYED: PlayedCase = {
	id: "transaction-lockless-contention",
	group: "transaction",
	title: "Four players on two servers race for three numbered swords; one server crashes right after its sale",
	promised: { outcome: "joined", maxSeconds: 13, fastMaxSeconds: 12, maxLostSeconds: 4 },
	fast: { measured: { ...MEASURED, rounds: 8, lostSeconds: 3 }, timeline: TIMELINE },
	near: { measured: { ...MEASURED, rounds: 8, waitSeconds: 11.5 }, timeline: [event(1, "start")] },
	live: { measured: { ...MEASURED, rounds: 7, waitSeconds: 12.5, lostSeconds: 1 }, timeline: [event(0, "start")] },
	ok: true,
};

function shown(view: Partial<View>, played: PlayedCase = PLAYED): string {
	return stripVTControlCharacters(scenariosText([played], { width: 80, seed: 1, all: true, ...view }));
}

test("the steps of a case name a player one way, count repeats, and leave out loads and bookkeeping", () => {
	assert.deepEqual(
		stepsOf(TIMELINE).map(({ server, text }) => `${server} ${text}`),
		[
			"S1 Player 7 joins, is in with 0 coins",
			"S1 Player 7 clicks Buy (3 times, until 5.30 s): 1 bought",
			"S1 Player 7 is saved, but the call loses its response",
			"S1 a DataStore call fails",
			"S1 writes the stock of Sword",
			"S1 CRASHES",
			"S2 Player 7 joins",
			"S2 Player 7 is in with 40 coins",
		],
	);
});

test("only a server that a player has joined is said to save that player", () => {
	const write = (at: number): TimelineEntry =>
		call(at, `DataStore.UpdateAsync PlayerData/Player_8: ok, wrote, applied ${at}, answered ${at}`);
	const timeline = [event(1, "join 8", "S2"), write(2), event(3, "join 8"), event(4, "leave 8"), write(5)];
	assert.deepEqual(
		stepsOf(timeline).map(({ text }) => text),
		["Player 8 joins", "writes the record of Player 8", "Player 8 joins", "Player 8 leaves", "Player 8 is saved"],
	);
});

test("a call fails after the outage that begins at the same moment", () => {
	const failed = call(1.0006, "DataStore.UpdateAsync PlayerData/Player_7: failed, answered 1.100, fault failBefore");
	assert.deepEqual(
		stepsOf([event(1.0006, "DataStores fail", "cloud"), failed]).map(({ text }) => text),
		["DataStores fail", "a DataStore call fails"],
	);
});

test("the overview, the counts and a case fit 80 columns", () => {
	for (const view of [{}, { counts: true }, { only: PLAYED.id }])
		for (const line of shown(view).split("\n")) assert.ok(line.length <= 80, line);
});

test("the overview explains its columns first, and ends with the verdict and how to see more", () => {
	assert.match(
		shown({}),
		/"fast"[^]*"near"[^]*"live"[^]*"limit"[^]*"lost"[^]*✔ \S+ +joined +2\.0 +11\.5 +12\.5 +13 +3\.0\n/,
	);
	assert.match(shown({}), /Every promise is kept\.\n\n.*npm start -- <case>.*\n.*npm start -- --counts$/);
	assert.match(shown({ seed: 5 }), /npm start -- --seed=5 --counts$/);
	assert.match(shown({ counts: true }), /fast\/near\/live[^]*✔ \S+ +1 +0 +8\/8\/7 +0 +0\n/);
});

test("a broken promise stands beside what happened, and in the verdict", () => {
	const fast = { measured: { ...MEASURED, waitSeconds: 12.5 }, timeline: [] };
	for (const view of [{}, { only: PLAYED.id }]) {
		const text = shown(view, { ...PLAYED, fast, ok: false });
		assert.match(text, /✖ .*\(fast\)\n +promised: joined within 12 s, .*\n +happened: joined after 12\.50 s\n/);
		assert.doesNotMatch(text, /✖ .*\(live\)/);
		assert.ok(text.includes(`A promise is broken: ${PLAYED.id}.`));
	}
});

test("a case names the trace of its latency profile, and shows all of it when asked", () => {
	const only = PLAYED.id;
	assert.ok(shown({ only }).includes(`trace ${traceHash(TIMELINE)}`));
	assert.ok(shown({ only, live: true }).includes(`trace ${traceHash(PLAYED.live.timeline)}`));
	assert.ok(shown({ only, near: true }).includes(`trace ${traceHash(PLAYED.near.timeline)}`));
	assert.doesNotMatch(shown({ only }), /UpdateAsync/);
	const traced = shown({ only, trace: true });
	for (const { text } of TIMELINE) assert.ok(traced.includes(text.replace(/^[\d.]+ S1 /, "")), text);
});

/** Sixty cases, the highlights among them. */
const SCENARIOS = Array.from({ length: 60 }, (_, index) => ({
	...PLAYED,
	id: HIGHLIGHTS[index]?.id ?? `case-${index}`,
	near: { ...PLAYED.near, measured: { ...PLAYED.near.measured, lostSeconds: 2 } },
}));

function told(cases: ReadonlyArray<PlayedCase<"near">>): string {
	const played = cases.map((one) => ({ ...one, fast: undefined, live: undefined }));
	return stripVTControlCharacters(briefText(played, { width: 80, seed: 1 }));
}

test("without a flag, five cases and the count of all fit one screen of 80 by 24", () => {
	const text = told(SCENARIOS);
	assert.ok(text.split("\n").length <= 22, text);
	for (const line of text.split("\n")) assert.ok(line.length <= 80, line);
	assert.equal(text.match(/^✔/gm)?.length, 5);
	assert.match(text, /^Baton ran 60 cases[^.]*with\s+Roblox's\s+latencies\./);
	assert.match(text, /loads after 11\.5 s[^]*in all 60 cases\.\n\n.*npm start -- --all\n/);
	assert.throws(() => told(SCENARIOS.slice(1)), /has no case/);
	assert.throws(() => told(SCENARIOS.map((one) => ({ ...one, near: PLAYED.near }))), /has not measured/);
});

test("that screen shows each case that has broken its promise, and tells no good ending of it", () => {
	const near = { measured: { ...MEASURED, waitSeconds: 13.5 }, timeline: [] };
	const broken = ["receipt-crash", "case-40"];
	const text = told(SCENARIOS.map((one) => (broken.includes(one.id) ? { ...one, near, ok: false } : one)));
	for (const id of broken) assert.match(text, new RegExp(`✖ ${id}\\n[^✔]*?happened: joined after 13\\.50 s`));
	assert.doesNotMatch(text, /exactly once/);
	assert.match(text, /58 of 60 cases keep their promise\.\n\nA promise is broken: receipt-crash, case-40\./);
});

test("--all, and the delays without a case, show the table of all cases", () => {
	assert.ok(isBrief({ width: 80, seed: 1 }));
	for (const flag of [{ all: true }, { near: true }, { live: true }]) {
		const view = { width: 80, seed: 1, ...flag };
		assert.ok(!isBrief(view));
		assert.equal(stripVTControlCharacters(scenariosText(SCENARIOS, view)).match(/^✔/gm)?.length, 60);
	}
});
