import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import type { Locator, Page } from "playwright-core";
import { readAddress } from "../../../playground/address.ts";
import { groups } from "../../../playground/cases.ts";
import { rowOf, verdictOf } from "../../../playground/claims.ts";
import { buildPage, servePage } from "../../../tools/playground/build.ts";
import { startChromium } from "../../../tools/playground/chromium.ts";
import { type OpenOptions, openPage } from "../../../tools/playground/openPage.ts";
import { beside, record } from "../integration/playground/runs.ts";

const browser = await startChromium();
await buildPage();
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

const READY = { timeout: 60_000 };
const PHONE = { width: 390, height: 664, touch: true };
const SCREENS = [{ width: 1280, height: 800 }, PHONE];

function mishapsOf(page: Page): ReadonlyArray<string> {
	return readAddress(new URL(page.url()).search).mishaps;
}

/** Does something that changes the address, and waits for the recording that belongs to it. */
async function change(page: Page, act: () => Promise<unknown>): Promise<void> {
	const before = page.url();
	await act();
	await page.waitForURL((url) => url.href !== before);
	const { case: id, seed, latency, mishaps } = readAddress(new URL(page.url()).search);
	await page
		.locator(`.show[aria-busy="false"][data-of="${[id, seed, latency, ...mishaps].join(" ")}"]`)
		.waitFor(READY);
}

function button(page: Page, name: string): Locator {
	return page.getByRole("button", { name, exact: true });
}

async function clock(page: Page): Promise<number> {
	return Number.parseFloat(await page.locator(".clock").innerText());
}

async function openDetails(page: Page): Promise<void> {
	if ((await page.locator("details[open]").count()) === 0) await page.locator("summary").click();
	await page.locator(".chart svg").waitFor();
}

/** Waits until the run has ended and every library has played. Returns what the outcome shows. */
async function outcome(page: Page) {
	const shown = page.locator('.outcome:not([data-tone="pending"], :has(td:text-is("…")))');
	await shown.waitFor(READY);
	const [headline, details] = await shown.locator(".verdict p").allTextContents();
	const verdict = { tone: await shown.getAttribute("data-tone"), headline, details };
	return { verdict, cells: await shown.locator("td").allTextContents() };
}

async function toTheEnd(page: Page) {
	await openDetails(page);
	await page.locator(".timeline input").press("End");
	return outcome(page);
}

test("every case opens with a player in play at 0 s, and plays to the verdict on its recording", async () => {
	const page = await open("?case=erase-in-play&speed=16");
	for (const { id, danger } of groups.flatMap(({ cases }) => cases)) {
		await change(page, () => page.locator("#case").selectOption(id));
		assert.deepEqual([await clock(page), await page.locator(".headline").innerText()], [0, danger]);
		assert.notEqual(
			await page.locator('.player[data-state="playing"]').count(),
			0,
			`${id}: somebody plays at first`,
		);
		await button(page, "Play").click();
		const [recording] = await record(id, []);
		assert.deepEqual((await outcome(page)).verdict, verdictOf(recording!.account), id);
	}
});

test("one press crashes a server and plays on, and the outcome stands beside the other libraries", async () => {
	const page = await open("");
	assert.doesNotMatch(await page.locator("table").innerText(), /\d/, "the table gives nothing away");
	await button(page, "Crash Server 1").dblclick();
	await page.locator('.player[data-state="waiting"]').waitFor(READY);
	assert.doesNotMatch(await page.locator(".verdict").innerText(), /press Play/);
	const { verdict, cells } = await outcome(page);
	assert.deepEqual(mishapsOf(page), ["crash.S1@0.001"], "a double click crashes once");
	assert.deepEqual([verdict.tone, verdict.headline], ["kept", "Ann kept all 25 coins."]);
	const played = [
		...(await record("crash-play-kept", mishapsOf(page))),
		...(await beside("crash-play-kept", mishapsOf(page))),
	];
	const rows = played.map(({ account }) => rowOf(account, account.players[0]!));
	assert.deepEqual(
		cells,
		rows.flatMap(({ coins, wait }) => [coins, wait]),
	);
	assert.match(await page.locator('.server[data-server="S2"]').innerText(), /Ann\s+25 coins/);
	assert.equal(await page.locator('.server[data-server="S1"]').getAttribute("data-state"), "crashed");

	await change(page, () => button(page, "Crash Server 2").click());
	await outcome(page);
	assert.match(await page.locator('.server[data-server="S3"]').innerText(), /Ann\s+25 coins/);
	await change(page, () => button(page, "Start over").click());
	assert.deepEqual([await clock(page), mishapsOf(page)], [0, []]);
});

test("a loss looks different from a success, in both themes", async () => {
	const colours = new Set<string>();
	for (const dark of [false, true]) {
		for (const id of ["crash-play-kept", "other-server-stalling"]) {
			const page = await open(`?case=${id}&mishaps=crash.S1@0.001`, { dark });
			await toTheEnd(page);
			colours.add(await page.evaluate<string>('getComputedStyle(document.querySelector(".headline")).color'));
			await page.close();
		}
	}
	assert.equal(colours.size, 4);
});

test("the first screen has the players, the Crash buttons and the outcome, and no internals", async () => {
	for (const screen of SCREENS) {
		const page = await open("?speed=16", screen);
		const expectInView = async (): Promise<void> => {
			for (const each of await page.locator(".player, .crash, .outcome, .main").all()) {
				const box = (await each.boundingBox())!;
				assert.ok(
					box.y >= 0 && box.y + box.height <= screen.height,
					`${await each.innerText()} at ${screen.width} px`,
				);
			}
			assert.doesNotMatch(await page.locator("main").innerText(), /Seq|Turn|Lock|JobId|Player[_ ]?\d|\bS\d/);
		};
		await expectInView();
		await button(page, "Crash Server 1").click();
		await outcome(page);
		await expectInView();
		assert.equal(await page.evaluate('document.fonts.check("16px Inter") && scrollY'), 0);
		await page.close();
	}
});

test("the page plays in a browser without JSPI", async () => {
	const page = await open("", { lacksJspi: true });
	assert.match(page.workers()[0]!.url(), /\/worker[^/]*\.js$/);
	assert.equal((await toTheEnd(page)).verdict.tone, "kept");
});

/** Headings of the details that something lies over, at one of five points of each. */
const COVERED = `[...document.querySelectorAll(".insides h3")].filter((heading) => {
	const { left, top, width, height } = heading.getBoundingClientRect();
	return [0.02, 0.25, 0.5, 0.75, 0.98].some((share) => {
		const over = document.elementFromPoint(left + width * share, top + height / 2);
		return over !== null && over.closest(".flight") !== null;
	});
}).map((heading) => heading.textContent).join()`;

test("no request covers a heading", async () => {
	for (const screen of SCREENS) {
		for (const id of ["other-server-connected", "trade-interrupted-4"]) {
			const page = await open(`?case=${id}`, { ...screen, height: 3000 });
			await openDetails(page);
			await page.addStyleTag({ content: ".flights, .flights * { pointer-events: auto }" });
			let flights = 0;
			for (let steps = 0; steps < 40; steps++) {
				await page.keyboard.press("ArrowRight");
				flights += await page.locator(".flight").count();
				assert.equal(await page.evaluate<string>(COVERED), "", `${id} at ${await clock(page)} s`);
			}
			assert.ok(flights > 10, `${id}: requests are shown`);
			await page.close();
		}
	}
});

test("each word says what it means: with the focus, after a tap, under the pointer", async () => {
	const page = await open("?case=trade-interrupted-4", PHONE);
	await openDetails(page);
	// Scrolling would bring other words under the pointer.
	await page.mouse.move(0, 0);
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
	await page.locator(".senders .word-term").first().tap();
	assert.match(await meaning.innerText(), /first characters of the server/);
	await page.locator(".clock").tap();
	await meaning.waitFor({ state: "hidden" });
	const wide = await open("", { height: 2000 });
	await openDetails(wide);
	await button(wide, "Heartbeats").hover();
	assert.match(await wide.locator(".meaning:not([hidden])").innerText(), /heartbeat/);
});

test("a link shows the same thing: case, seed, latency, speed", async () => {
	const query = "?case=other-server-crashed&seed=42&latency=fast&speed=16";
	const page = await open(query);
	const first = await toTheEnd(page);
	assert.equal(new URL(page.url()).search, query);
	assert.deepEqual(
		[await page.locator("#seed").inputValue(), await page.locator("#speed").inputValue()],
		["42", "16"],
	);
	await change(page, () => page.locator("#speed").selectOption("4"));
	await change(page, () => page.locator("#latency").selectOption("near"));
	await page.locator("#seed").fill("7");
	await change(page, () => page.locator("#seed").press("Tab"));
	const second = await toTheEnd(page);
	assert.notDeepEqual(second, first);
	const link = new URL(page.url()).search;
	assert.equal(link, "?case=other-server-crashed&seed=7&latency=near&speed=4");
	assert.deepEqual(await toTheEnd(await open(link)), second);
	const odd = await open("?case=none&seed=-3&speed=5&latency=slow");
	assert.equal(new URL(odd.url()).search, "?case=crash-play-kept&seed=1&latency=live");
});

test("play, pause, step, scrub, restart and keys", async () => {
	const page = await open("?case=other-server-crashed");
	await openDetails(page);
	await page.locator("h1").click();
	await page.keyboard.press("Space");
	await button(page, "Pause").waitFor();
	await page.waitForTimeout(700);
	await page.keyboard.press("Space");
	await button(page, "Play").waitFor();
	const paused = await clock(page);
	assert.ok(paused > 0, "it plays");
	await page.waitForTimeout(200);
	assert.equal(await clock(page), paused, "and stands still");
	await page.keyboard.press("ArrowRight");
	const stepped = await clock(page);
	assert.ok(stepped >= paused, "a step goes on");
	for (const name of ["Step", "Step", "Step back", "Step back"]) await button(page, name).click();
	assert.equal(await clock(page), stepped, "and back");
	await button(page, "Start over").click();
	assert.equal(await clock(page), 0);
	await page.locator(".timeline input").press("PageUp");
	assert.ok((await clock(page)) > 0, "the slider moves");
	const row = page.locator(".events li button").nth(5);
	await row.click();
	assert.equal(await clock(page), Number(await row.locator(".when").innerText()));
	const shown = await page.locator(".events li").count();
	await page.getByLabel("with every heartbeat").check();
	assert.ok((await page.locator(".events li").count()) > shown);
	assert.doesNotMatch(await page.locator("details").innerText(), /CKProbe|failBefore|Player[_ ]?\d|cloud/);
	await toTheEnd(page);
	assert.match(await page.locator('[data-record$="Player_7"]').innerText(), /Lock\s+Server 2 [0-9a-f]{8}/);
	assert.match(await page.locator('.beat[data-server="S1"]').innerText(), /silent/);
	assert.match(await page.locator('.tail[data-server="S1"]').innerText(), /Ann: .*played \d.*closed by Server 2/);
	await button(page, "Play").click();
	await page.locator('.outcome[data-tone="pending"]').waitFor();
});

test("a limited drop shows its shard, the payments, and the swords or refunds", async () => {
	const page = await open("?case=limited-drop");
	await openDetails(page);
	const insides = page.locator(".insides");
	for (let steps = 0; (await page.locator('.server[data-state="crashed"]').count()) === 0; steps++) {
		await page.keyboard.press("ArrowRight");
		assert.doesNotMatch(await insides.innerText(), /CKEscrow/);
		assert.ok(steps < 100, "S1 crashes at some step");
	}
	assert.match(await insides.innerText(), /Answers\s+no\. 1/);
	assert.match(await page.locator('[data-record$="Player_7"]').innerText(), /coins 40\s+Paid\s+Sword, price 60/);
	await toTheEnd(page);
	const stage = await page.locator(".stage").innerText();
	assert.deepEqual(stage.match(/(?<=40 coins, sword\sno\.\s)\d/g)?.sort(), ["1", "2", "3"]);
	assert.match(stage, /100 coins/);
	assert.match(await insides.innerText(), /Sold\s+3/);
	assert.doesNotMatch(await insides.innerText(), /Paid|CKEscrow/);
});

test("the other faults play the case again, and can be taken back", async () => {
	const page = await open("?case=other-server-connected");
	const plain = await toTheEnd(page);
	for (const name of ["Lose the next message", "Fail the next write", "Stop the heartbeats of Server 1 for 30 s"]) {
		await page.locator(".timeline input").press("Home");
		await change(page, () => button(page, name).click());
		assert.equal((await toTheEnd(page)).verdict.headline, "Ann kept all 25 coins.", name);
		assert.equal(await page.locator(".mishaps li").innerText(), `At 0.00 s: ${name} Remove it`);
		await change(page, () => button(page, "Remove it").click());
		assert.deepEqual(await toTheEnd(page), plain);
	}
	const bad = await open("?case=other-server-connected&mishaps=burn%403");
	assert.match(await bad.locator(".problem").innerText(), /is no mishap/);
});

test("at 360 px nothing sticks out, no case's name is cut off, and Play stays in view", async () => {
	for (const id of ["crash-second-player", "trade-interrupted-4", "limited-drop"]) {
		const page = await open(`?case=${id}`, { width: 360, height: 740 });
		await openDetails(page);
		for (const place of ["Home", "End"]) {
			await page.locator(".timeline input").press(place);
			assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 360, id);
			const spilling = await page.evaluate<string>(
				`[...document.querySelectorAll(".card, .player, .crash")].filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.className).join()`,
			);
			assert.equal(spilling, "", id);
		}
		await page.locator(".events").scrollIntoViewIfNeeded();
		const { y } = (await button(page, "Play").boundingBox())!;
		assert.ok(y >= 0 && y < 20, `${id}: Play stays at the top`);
		const widest = await page.evaluate<number>(
			`{ const list = document.querySelector("#case"); list.style.width = "max-content"; list.offsetWidth; }`,
		);
		assert.ok(widest <= 328, `the list of cases needs ${widest} px`);
		await page.close();
	}
});

test("the page plays with little motion, and loads nothing from elsewhere", async () => {
	const page = await open("?case=same-server-saving&speed=1", { calm: true });
	await button(page, "Play").click();
	assert.equal((await outcome(page)).verdict.tone, "kept");
	await openDetails(page);
	const origins = await page.evaluate<Array<string>>(
		`[...new Set(performance.getEntriesByType("resource").map(({ name }) => new URL(name).origin))]`,
	);
	assert.deepEqual(origins, [new URL(server.url).origin]);
});
