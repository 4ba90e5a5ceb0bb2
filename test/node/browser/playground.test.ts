import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import type { Page } from "playwright-core";
import { readAddress } from "../../../playground/address.ts";
import { groups } from "../../../playground/cases.ts";
import type { Beside, Play } from "../../../scenarios/results/case.ts";
import { traceHash } from "../../../scenarios/results/traceHash.ts";
import { runLuauProgram } from "../../../tools/host/runProgram.ts";
import { buildPage, servePage } from "../../../tools/playground/build.ts";
import { startChromium } from "../../../tools/playground/chromium.ts";
import { type OpenOptions, openPage } from "../../../tools/playground/openPage.ts";
import { playScenarios } from "../../../tools/scenarios/play.ts";

const browser = await startChromium();
const place = await buildPage();
const server = await servePage(0);
const problems: Array<string> = [];

const open = (query: string, options: OpenOptions = {}): Promise<Page> =>
	openPage(browser, server.url + query, options, problems);

afterEach(async () => {
	const logged = [...problems];
	for (const context of browser.contexts()) await context.close();
	problems.length = 0;
	assert.deepEqual(logged, [], `the page logged errors or warnings:\n${logged.join("\n")}`);
});

after(() => Promise.all([browser.close(), server.close()]));

const shownCases = groups.flatMap(({ cases }) => cases);
const READY = { timeout: 60_000 };

/** Waits until the recording that the address asks for is shown. */
async function ready(page: Page): Promise<void> {
	const { case: id, seed, latency, mishaps } = readAddress(new URL(page.url()).search);
	const wanted = [id, seed, latency, ...mishaps].join(" ");
	await page.locator(`.show[data-ready="true"][data-of="${wanted}"]`).waitFor(READY);
}

/** Chooses in a list or a field, and waits for the recording that belongs to it. */
async function choose(page: Page, field: string, value: string): Promise<void> {
	const element = page.locator(field);
	if ((await element.inputValue()) === value) return;
	if (field === "#seed") {
		await element.fill(value);
		await element.press("Tab");
	} else await element.selectOption(value);
	await page.waitForURL((url) => url.searchParams.get(field.slice(1)) === value);
	await ready(page);
}

interface Verdict {
	readonly outcome: string;
	readonly wait: number;
	readonly trace: string;
	readonly isOver: boolean;
}

async function verdict(page: Page): Promise<Verdict> {
	const element = page.locator(".verdict");
	const read = async (name: string): Promise<string> => (await element.getAttribute(`data-${name}`)) ?? "";
	const wait = await read("wait");
	return {
		outcome: await read("outcome"),
		wait: wait === "" ? NaN : Number(wait),
		trace: await read("trace"),
		isOver: (await read("over")) === "true",
	};
}

function expectSame(shown: Verdict, play: Play, what: string): void {
	assert.equal(shown.isOver, true, `${what}: not at its end`);
	assert.equal(shown.outcome, play.measured.outcome, `${what}: outcome`);
	assert.ok(Math.abs(shown.wait - play.measured.waitSeconds) < 1e-9, `${what}: ${shown.wait} s`);
	assert.equal(shown.trace, traceHash(play.timeline), `${what}: trace`);
}

async function clock(page: Page): Promise<number> {
	return Number.parseFloat(await page.locator(".clock").innerText());
}

function button(page: Page, name: string) {
	return page.getByRole("button", { name, exact: true });
}

async function toTheEnd(page: Page): Promise<void> {
	await page.locator(".timeline input").press("End");
	await page.locator('.verdict[data-over="true"]').waitFor(READY);
}

async function playToTheEnd(page: Page, speed: string): Promise<void> {
	await page.getByText(speed, { exact: true }).click();
	await button(page, "Play").click();
	await page.locator('.verdict[data-over="true"]').waitFor(READY);
}

const silent = { onProgress: () => undefined, onLog: () => undefined };

test("every case plays to its verdict: outcome, wait and trace are those of npm start", async () => {
	const scenarios = new Map(
		(await playScenarios(place, ["fast", "live"], { seed: 1, ...silent })).map((played) => [played.id, played]),
	);
	const page = await open("");
	for (const { id, isCompared } of shownCases) {
		const played = scenarios.get(id);
		assert.ok(played !== undefined, `the place has no case ${id}`);
		await choose(page, "#case", id);
		await choose(page, "#latency", "live");
		assert.notEqual(await page.locator('.player[data-state="in"]').count(), 0, `${id}: somebody plays at first`);
		await playToTheEnd(page, "16×");
		expectSame(await verdict(page), played.live, `${id}, live`);
		assert.match(await page.locator(".verdict").innerText(), /\(met\)/);
		if (isCompared === true) {
			const rows = await comparison(page);
			assert.equal(rows.length, 3, `${id}: three libraries`);
			assert.ok(Math.abs(rows[0]!.wait - played.live.measured.waitSeconds) < 1e-9, `${id}: the same wait twice`);
		}
		await choose(page, "#latency", "fast");
		await toTheEnd(page);
		expectSame(await verdict(page), played.fast, `${id}, fast`);
	}
});

test("the page plays in a browser without JSPI", async () => {
	const page = await open("", { lacksJspi: true });
	const [worker] = page.workers();
	assert.match(worker!.url(), /\/worker[^/]*\.js$/);
	await toTheEnd(page);
	assert.match(await page.locator(".verdict").innerText(), /\(met\)/);
});

interface Row {
	readonly library: string;
	readonly wait: number;
	readonly lost: number;
}

/** The rows of the libraries, once all have played. */
async function comparison(page: Page): Promise<Array<Row>> {
	await page.locator('.beside[aria-busy="false"]').waitFor(READY);
	return page.evaluate<Array<Row>>(
		`[...document.querySelectorAll(".beside [data-lost]")].map(({ dataset: { library, wait, lost } }) => ({ library, wait: Number(wait), lost: Number(lost) }))`,
	);
}

test("other libraries play the same case: the page shows what the bench's games come to", async () => {
	const page = await open("?case=crash-play-kept&seed=3");
	const shown = await comparison(page);
	const played: Array<Beside> = [];
	const argument = { what: "beside", case: "crash-play-kept", profile: "live", seed: "3" };
	await runLuauProgram(
		{ places: [place], program: "beside", argument },
		{
			onEvent: (event) => {
				if (event.type === "beside") played.push(event.played);
			},
		},
	);
	assert.deepEqual(
		shown,
		played.map(({ library, waitSeconds, coinsBefore, coinsAfter }) => ({
			library,
			wait: waitSeconds,
			lost: coinsBefore - coinsAfter!,
		})),
	);
	const [baton, ...others] = shown;
	assert.deepEqual([baton!.library, baton!.lost], ["Baton", 0]);
	for (const { library, wait, lost } of others) {
		assert.ok(wait > 40 && lost > 0, `${library}: ${wait} s, ${lost} coins lost`);
	}
});

const SCREENS = [
	{ width: 1280, height: 720 },
	{ width: 390, height: 844 },
];

test("at first sight: a player in play, the danger, and later the verdict, without scrolling", async () => {
	for (const screen of SCREENS) {
		const page = await open("?speed=16", screen);
		const isInView = async (selector: string): Promise<boolean> => {
			const box = await page.locator(selector).first().boundingBox();
			return box !== null && box.y >= 0 && box.y + box.height <= screen.height;
		};
		assert.match(await page.locator(".verdict .what").innerText(), /^S1 is about to crash[^.]*\.$/);
		for (const each of ['.player[data-state="in"]', ".verdict", "button.main"]) {
			assert.ok(await isInView(each), `${each} is in view at ${screen.width} px`);
		}
		await page.keyboard.press("Space");
		await page.locator('.verdict[data-over="true"]').waitFor(READY);
		assert.equal(await page.evaluate("scrollY"), 0);
		assert.ok(await isInView(".verdict"), `the verdict is in view at ${screen.width} px`);
		await page.close();
	}
});

/** Headings of the stage that something lies over, at one of five points of each. */
const COVERED = `[...document.querySelectorAll(".stage h3")].filter((heading) => {
	const { left, top, width, height } = heading.getBoundingClientRect();
	return [0.02, 0.25, 0.5, 0.75, 0.98].some((share) => {
		const over = document.elementFromPoint(left + width * share, top + height / 2);
		return over !== null && over.closest(".flight") !== null;
	});
}).map((heading) => heading.textContent).join()`;

test("nothing that flies covers a heading", async () => {
	for (const screen of SCREENS) {
		for (const id of ["crash-play-kept", "other-server-connected", "trade-interrupted-4"]) {
			const page = await open(`?case=${id}`, { ...screen, height: 2000 });
			await page.addStyleTag({
				content: ".flights { pointer-events: auto } .flights * { pointer-events: auto }",
			});
			let flights = 0;
			for (let steps = 0; steps < 40; steps++) {
				await page.keyboard.press("ArrowRight");
				flights += await page.locator(".flight").count();
				assert.equal(await page.evaluate<string>(COVERED), "", `${id} at ${await clock(page)} s`);
			}
			assert.ok(flights > 10, `${id}: something flies`);
			await page.close();
		}
	}
});

test("each word says what it means: with the focus, after a tap, under the pointer", async () => {
	const page = await open("?case=trade-interrupted-4", { width: 390, height: 844, touch: true });
	const meaning = page.locator(".meaning:not([hidden])");
	const all = page.locator(".word-term");
	assert.ok((await all.count()) > 10);
	for (const word of await all.all()) {
		await word.focus();
		const text = await meaning.innerText();
		assert.ok(text.length > 20 && !/seed/i.test(text), text);
		const box = await meaning.boundingBox();
		assert.ok(box !== null && box.x >= 0 && box.x + box.width <= 390, `${text} fits the screen`);
	}
	await page.keyboard.press("Escape");
	await meaning.waitFor({ state: "hidden" });
	await page.getByRole("button", { name: "JobId", exact: true }).first().tap();
	assert.match(await meaning.innerText(), /first characters of the server/);
	await page.locator("h1").tap();
	// A tap elsewhere closes it.
	await meaning.waitFor({ state: "hidden" });
	const wide = await open("");
	await wide.getByRole("button", { name: "Heartbeats", exact: true }).hover();
	assert.match(await wide.locator(".meaning:not([hidden])").innerText(), /heartbeat/);
});

test("the player's counter shows the wait that was measured", async () => {
	for (const id of ["other-server-connected", "other-server-crashed", "other-server-stalling"]) {
		const page = await open(`?case=${id}`);
		await toTheEnd(page);
		const waited = await page.locator(".player .waited").innerText();
		// The crash comes with the join; the counter has two digits.
		assert.ok(Math.abs(Number.parseFloat(waited) - (await verdict(page)).wait) < 0.011, `${id}: ${waited}`);
		await page.close();
	}
});

test("a link shows the same thing: case, seed, speed, latency", async () => {
	const query = "?case=other-server-save-failed&seed=42&speed=16&latency=fast";
	const page = await open(query);
	assert.equal(new URL(page.url()).search, query);
	assert.equal(await page.locator("#seed").inputValue(), "42");
	assert.equal(await page.locator('input[name="speed"]:checked').inputValue(), "16");
	await toTheEnd(page);
	const [played] = await playScenarios(place, ["fast", "live"], {
		seed: 42,
		only: "other-server-save-failed",
		...silent,
	});
	expectSame(await verdict(page), played!.fast, "the link");
	// What is chosen goes into the address, and the address shows the same thing again.
	await choose(page, "#seed", "7");
	await page.getByText("4×", { exact: true }).click();
	await toTheEnd(page);
	const { trace } = await verdict(page);
	const link = new URL(page.url()).search;
	assert.equal(link, "?case=other-server-save-failed&seed=7&speed=4&latency=fast");
	const again = await open(link);
	await toTheEnd(again);
	assert.equal((await verdict(again)).trace, trace);
	const odd = await open("?case=none&seed=-3&speed=5&latency=slow");
	assert.equal(new URL(odd.url()).search, "?case=crash-play-kept&seed=1&speed=4&latency=live");
});

test("play, pause, step, scrub, restart and keys", async () => {
	const page = await open("?case=other-server-crashed");
	assert.equal(
		await page.locator('input[name="speed"]:checked').inputValue(),
		"4",
		"a crash plays four times faster",
	);
	const start = await clock(page);
	await page.locator("h1").click();
	await page.keyboard.press("Space");
	await button(page, "Pause").waitFor();
	await page.waitForTimeout(700);
	await page.keyboard.press("Space");
	await button(page, "Play").waitFor();
	const paused = await clock(page);
	assert.ok(paused > start, "it plays");
	await page.waitForTimeout(200);
	assert.equal(await clock(page), paused, "and stands still");
	await page.keyboard.press("ArrowRight");
	const stepped = await clock(page);
	assert.ok(stepped >= paused, "a step goes on");
	await button(page, "Step").click();
	await button(page, "Step").click();
	await button(page, "Step back").click();
	await button(page, "Step back").click();
	assert.equal(await clock(page), stepped, "and back");
	await button(page, "Start over").click();
	assert.equal(await clock(page), start, "restart");
	// The slider reaches any moment by keyboard; the event list goes to an event's moment.
	await page.locator(".timeline input").press("PageUp");
	assert.ok((await clock(page)) > start, "the slider moves");
	const row = page.locator(".events li button").nth(5);
	await row.click();
	assert.equal(await clock(page), Number(await row.locator(".when").innerText()));
	await page.getByLabel("with every heartbeat").check();
	assert.ok((await page.locator(".events li").count()) > 20);
	await page.locator(".chart svg").waitFor();
	// At its start the record is S1's; at the end it is S2's and S1 has crashed.
	await page.keyboard.press("Home");
	await toTheEnd(page);
	assert.match(await page.locator('[data-record="record:PlayerData/Player_7"]').innerText(), /Lock\s+S2 [0-9a-f]{8}/);
	assert.equal(await page.locator('[data-server="S1"].server').getAttribute("data-state"), "crashed");
	assert.match(await page.locator('.beat[data-server="S1"]').innerText(), /silent/);
	await button(page, "Play").click();
	await page.waitForTimeout(100);
	assert.equal((await verdict(page)).isOver, false, "play starts over after the end");
});

test("what is not saved is shown, and who has taken it over after a crash", async () => {
	const page = await open("?case=crash-play-kept");
	const kept = page.locator('.tail[data-server="S1"]');
	assert.match(await kept.innerText(), /Player_7: .*played \d/);
	await toTheEnd(page);
	assert.match(await kept.innerText(), /Player_7: .*played \d.*closed by S2/);
	assert.match(await page.locator(".verdict").innerText(), /Progress lost\s+[0-3]\.\d s/);
});

test("a limited drop shows its shard, the payments, and the swords or refunds", async () => {
	const page = await open("?case=limited-drop");
	const stage = page.locator(".stage");
	for (let steps = 0; (await page.locator('.server[data-state="crashed"]').count()) === 0; steps++) {
		await page.keyboard.press("ArrowRight");
		assert.doesNotMatch(await stage.innerText(), /CKEscrow/);
		assert.ok(steps < 100, "S1 crashes at some step");
	}
	assert.match(await stage.innerText(), /Answers\s+no\. 1/);
	assert.match(await page.locator('[data-record$="Player_7"]').innerText(), /coins 40\s+Paid\s+Sword, price 60/);
	await toTheEnd(page);
	const end = await stage.innerText();
	assert.deepEqual(end.match(/(?<=gets sword no\. )\d/g)?.sort(), ["1", "2", "3"]);
	assert.match(end, /gets the 60 coins back[^]*Sold\s+3/);
	assert.doesNotMatch(end, /Paid|CKEscrow/);
});

test("faults by hand play again with that fault, and can be taken back", async () => {
	const page = await open("?case=other-server-connected");
	const plain = await verdict(page);
	await page.keyboard.press("ArrowRight");
	for (let steps = 0; (await page.locator('.player[data-state="waiting"]').count()) === 0 || steps < 6; steps++) {
		await page.keyboard.press("ArrowRight");
		assert.ok(steps < 60, "the player waits at some step");
	}
	const at = await clock(page);
	await button(page, "Crash S1").click();
	await page.locator(".mishaps li").waitFor(READY);
	await ready(page);
	assert.equal(await clock(page), at, "it goes on where it was");
	assert.match(new URL(page.url()).search, /&mishaps=crash\.S1%40\d+\.\d+$/);
	const crashed = await verdict(page);
	assert.notEqual(crashed.trace, plain.trace);
	const again = await open(new URL(page.url()).search);
	assert.equal((await verdict(again)).trace, crashed.trace, "the link has the fault");
	await again.close();
	await button(page, "Remove it").click();
	await page.locator(".mishaps li").waitFor({ ...READY, state: "detached" });
	await ready(page);
	assert.equal((await verdict(page)).trace, plain.trace, "taken back, it is as it was");
	for (const name of ["Lose the next message", "Fail the next write", "Stop the heartbeats of S1"]) {
		await button(page, name).click();
		await page.locator(".mishaps li").waitFor(READY);
		await ready(page);
		await toTheEnd(page);
		assert.match(await page.locator(".verdict").innerText(), /Player 7\s+25 coins stored/, name);
		await button(page, "Remove it").click();
		await page.locator(".mishaps li").waitFor({ ...READY, state: "detached" });
	}
	const bad = await open("?case=other-server-connected&mishaps=burn%403", {}).catch(() => undefined);
	assert.match((await bad?.locator(".problem").innerText()) ?? "", /is no mishap/);
});

/** Goes to a share of the case, adds a fault there, and plays to the end. Returns the verdict's text. */
async function inject(page: Page, share: number, fault: string): Promise<string> {
	const slider = page.locator(".timeline input");
	const [start, end] = [Number(await slider.getAttribute("min")), Number(await slider.getAttribute("max"))];
	await page.evaluate(
		`{ const slider = document.querySelector(".timeline input"); slider.value = ${start + share * (end - start)}; slider.dispatchEvent(new Event("input")); }`,
	);
	const before = page.url();
	await button(page, fault).click();
	await page.waitForURL((url) => url.href !== before);
	await ready(page);
	assert.equal(Number(await slider.getAttribute("min")), start, "the case begins where it did");
	await toTheEnd(page);
	assert.equal(await page.locator('.player:not([data-state="in"])').count(), 0, "all players are back");
	assert.notEqual(await page.locator('.server[data-state="alive"] .connected li').count(), 0, "on a running server");
	assert.notEqual(await page.locator(".record").count(), 0, "the records are shown");
	return page.locator(".verdict").innerText();
}

test("after an added crash, the page shows the stored balances, and whether a trade is whole", async () => {
	for (const [id, share, expected] of [
		["trade-committed", 0.2, /whole: it changed nothing[^]*Player 1\s+100 coins[^]*Player 2\s+100 coins/],
		["trade-committed", 1, /whole: it committed[^]*Player 1\s+90 coins[^]*Player 2\s+110 coins/],
		["transaction-mixed-stores", 0.95, /whole: it committed[^]*Player 1\s+90 coins[^]*Guild bank\s+10 coins/],
		["gift-during-trade", 0.3, /The trade is whole/],
	] as const) {
		const page = await open(`?case=${id}`);
		assert.match(await inject(page, share, "Crash S1"), expected);
		assert.match(await inject(page, 0.9, "Crash S2"), expected);
		await page.close();
	}
});

test("after an added fault, the table has measured figures, and one button starts over", async () => {
	const page = await open("?case=crash-play-kept");
	const [start, plain] = [await clock(page), await verdict(page)];
	for (const fault of ["Crash S2", "Stop the heartbeats of S1"]) {
		assert.match(await inject(page, 0.1, fault), /Player 7\s+25 coins stored/);
		const rows = await comparison(page);
		assert.deepEqual(
			rows.map(({ lost }) => lost),
			[0, 25, 25],
		);
		assert.ok(rows.every(({ wait }) => wait > 0));
		await button(page, "Start over").click();
		await page.locator(".mishaps li").waitFor({ ...READY, state: "detached" });
		assert.deepEqual([await clock(page), await verdict(page)], [start, plain]);
	}
});

test("on a phone, no card's title covers the bar", async () => {
	const page = await open("?case=trade-interrupted-4", { width: 390, height: 844, touch: true });
	const covering = await page.evaluate<Array<number>>(
		`Array.from({ length: 80 }, (_, step) => step * 10).filter((top) => {
			scrollTo(0, top);
			const { x, y, height } = document.querySelector("button.main").getBoundingClientRect();
			return document.elementFromPoint(x + 30, y + height / 2)?.closest(".stage") != null;
		})`,
	);
	assert.deepEqual(covering, []);
});

test("at 360 px nothing sticks out, and Play is in view", async () => {
	for (const id of ["other-server-crashed", "trade-interrupted-4", "transaction-mixed-stores"]) {
		const page = await open(`?case=${id}`, { width: 360, height: 740 });
		for (const place of ["Home", "End"]) {
			await page.locator(".timeline input").press(place);
			const width = await page.evaluate<number>("document.documentElement.scrollWidth");
			assert.ok(width <= 360, `${id} is ${width} px wide`);
			const box = await button(page, "Play").boundingBox();
			assert.ok(box !== null && box.x >= 0, `${id}: Play is there`);
		}
		await page.evaluate("scrollTo(0, 0)");
		const box = await button(page, "Play").boundingBox();
		assert.ok(box !== null && box.y + box.height <= 740, `${id}: Play is in view beside the stage`);
		const overflow = await page.evaluate<string>(
			`[...document.querySelectorAll("button, .player, .card, .clock")].filter((each) => each.getBoundingClientRect().right > 361).map((each) => each.className).join()`,
		);
		assert.equal(overflow, "", `${id}: nothing sticks out`);
		await page.close();
	}
});

test("dark and light, and little motion", async () => {
	const background = (page: Page): Promise<string> =>
		page.evaluate<string>("getComputedStyle(document.body).backgroundColor");
	assert.notEqual(await background(await open("")), await background(await open("", { dark: true })));
	const calm = await open("?case=same-server-saving", { calm: true });
	await playToTheEnd(calm, "1×");
	assert.equal((await verdict(calm)).outcome, "joined");
});

test("ready soon, smooth at speed 16, nothing from elsewhere", async (t) => {
	const started = performance.now();
	const page = await open("?case=other-server-stalling");
	const seconds = (performance.now() - started) / 1000;
	// Two seconds on a machine that does nothing else; this one may be busy.
	assert.ok(seconds < 15, `ready after ${seconds.toFixed(1)} s`);
	await page.getByText("16×", { exact: true }).click();
	const frames = page.evaluate<Array<number>>(
		`new Promise((resolve) => { const times = []; const tick = (time) => { times.push(time); if (times.length < 60) requestAnimationFrame(tick); else resolve(times); }; requestAnimationFrame(tick); })`,
	);
	await button(page, "Play").click();
	const times = await frames;
	const gaps = times.slice(1).map((time, index) => time - times[index]!);
	const median = gaps.sort((a, b) => a - b)[Math.floor(gaps.length / 2)]!;
	t.diagnostic(`ready after ${seconds.toFixed(1)} s; a frame takes ${median.toFixed(0)} ms at speed 16`);
	assert.ok(median < 60, `a frame takes ${median.toFixed(0)} ms at speed 16`);
	const origins = await page.evaluate<Array<string>>(
		`[...new Set(performance.getEntriesByType("resource").map(({ name }) => new URL(name).origin))]`,
	);
	assert.deepEqual(origins, [new URL(server.url).origin], "everything comes from the page's own host");
});
