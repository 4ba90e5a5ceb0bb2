import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { PAGES } from "../../../tools/docs/referenceEntries.ts";
import { buildSite, serveSite } from "../../../tools/docs/site.ts";
import { sitePages } from "../../../tools/docs/sitePages.ts";
import { startChromium } from "../../../tools/playground/chromium.ts";

/** The page that the site's search must list first for each term. */
const FIRST_RESULTS = {
	dupe: "how-it-works",
	rollback: "support",
	GDPR: "support",
	"player gets kicked": "troubleshooting/kicks",
	"session lock": "how-it-works",
	"data loss": "outages",
	outage: "outages",
	gamepass: "purchases",
	"reset data": "support",
	"wipe player data": "support",
	"data not saving": "troubleshooting",
	mock: "ship",
	"daily reward": "recipes",
	"offline player": "messages",
	autosave: "sessions",
	"global leaderboard": "replication",
	reconcile: "migrations",
	template: "migrations",
	nested: "editing",
	schema: "edits-in-depth",
	"how do I reset a player's data": "support",
	"how to save vector3": "edits-in-depth",
	"how often does it autosave": "sessions",
	"force save": "editing",
	"listen for changes": "editing",
	"wait for data to load": "getting-started",
	"get player data from another script": "getting-started",
	"when a player leaves": "sessions",
	"send data to client": "replication",
	"trade items between two players": "trades",
	"unit test without roblox": "testing",
	"rate limits": "quotas",
	"how big can a profile get": "quotas",
	"what happens when a server crashes": "how-it-works",
	"autosave interval": "sessions",
	"how long does a join wait for another server's lock": "sessions",
	"hide fields from the client": "replication",
	"read an offline player's data": "support",
	"DataStore requests per player": "quotas",
};

/** The entry that the search must list first for each name. */
const FIRST_ENTRIES = {
	"profile.edit": "profile.html#profileedit",
	"profile:edit()": "profile.html#profileedit",
	increment: "profile.html#profileincrement",
	"lockless.increment": "lockless.html#locklessincrement",
	trade: "trades.html#trade",
	"Baton.transaction": "trades.html#transaction",
	onChanged: "profile.html#profileonchanged",
	maxBytes: "options.html#maxbytes",
	"playerData:attach": "driver.html#driverattach",
	DataDriver: "driver.html#datadrivernew",
	inbox_full: "troubleshooting/errors.html#inbox_full",
	save_failing: "warnings.html#save_failing",
	busy: "troubleshooting/errors.html#busy",
	canceled: "troubleshooting/errors.html#cancelled",
	server_froze: "troubleshooting/kicks.html#server_froze",
	"Your data could not be loaded. Nothing was changed. Please tell the developers of this game.":
		"troubleshooting/kicks.html#your-data-could-not-be-loaded-nothing-was-changed-please-tell-the-developers-of-this-game",
	"Baton: Player_7 could not be saved, and the server keeps trying. [save_failing]": "warnings.html#save_failing",
};

/** Returns the address of each term's first search result, without the leading slash. */
async function firstResults(page: Page, site: string, terms: ReadonlyArray<string>): Promise<Array<[string, string]>> {
	await page.goto(`${site}ship.html`, { waitUntil: "networkidle" });
	await page.locator("#local-search button").click();
	const [input, first] = [page.locator("#localsearch-input"), page.locator("a.result").first()];
	const found: Array<[string, string]> = [];
	for (const term of terms) {
		// Clear the last term's results, which would otherwise pass for this one's.
		await input.clear();
		await first.waitFor({ state: "detached" });
		await input.fill(term);
		found.push([term, (await first.getAttribute("href"))!.slice(1)]);
	}
	return found;
}

const browser = await startChromium();
await buildSite();
const site = await serveSite();
const page = await browser.newPage();
after(() => Promise.all([browser.close(), site.close()]));

test("the search lists the expected page first", async () => {
	const found = await firstResults(page, site.url, Object.keys(FIRST_RESULTS));
	const pages = found.map(([term, address]) => [term, address.replace(/\.html.*/, "")]);
	assert.deepEqual(Object.fromEntries(pages), FIRST_RESULTS);
});

test("a search for a name lists its entry first", async () => {
	const found = await firstResults(page, site.url, Object.keys(FIRST_ENTRIES));
	const entries = found.map(([name, address]) => [name, address.replace("reference/", "")]);
	assert.deepEqual(Object.fromEntries(entries), FIRST_ENTRIES);
});

test("an unknown address gets the site's 404 page", async () => {
	for (const path of ["nowhere", "reference/nowhere.html", "nowhere/"]) {
		assert.equal((await page.goto(site.url + path))?.status(), 404);
		assert.match(await page.locator(".NotFound").innerText(), /PAGE NOT FOUND/);
	}
	for (const path of ["", "ship", "server/"]) assert.equal((await page.goto(site.url + path))?.status(), 200);
});

test("on a phone, the table of a trade's results names both of its fields", async () => {
	const phone = await browser.newPage({ viewport: { width: 390, height: 844 } });
	await phone.goto(`${site.url}trades.html`);
	const labels = await phone.evaluate<Array<string>>(
		`[...document.querySelectorAll(".vp-doc td")].map((cell) => getComputedStyle(cell, "::before").content)`,
	);
	for (const label of ['"result.value: "', '"result.error.type: "']) assert.ok(labels.includes(label), label);
	await phone.close();
});

test("the top bar leads to the playground, which has the site's theme", async () => {
	const reader = await browser.newPage({ colorScheme: "light" });
	await reader.goto(`${site.url}ship.html`, { waitUntil: "networkidle" });
	await reader.locator(".VPNavBarAppearance button").click();
	await reader.locator(".VPNavBarMenu").getByRole("link", { name: "Playground" }).click();
	await reader.locator("#case").waitFor();
	assert.equal(await reader.evaluate("getComputedStyle(document.body).backgroundColor"), "rgb(27, 27, 31)");
	await reader.close();
});

test("the sidebar opens only the first pages, and the group of the current page", async () => {
	const openGroupsAt = async (name: string): Promise<Array<string>> => {
		await page.goto(`${site.url}${name}.html`, { waitUntil: "networkidle" });
		return page.locator(".VPSidebarItem.level-0:not(.collapsed) > .item").allInnerTexts();
	};
	assert.deepEqual(await openGroupsAt("getting-started"), ["Ship a game"]);
	assert.deepEqual(await openGroupsAt("outages"), ["Ship a game", "Operate"]);
});

test("the top bar leads to the reference with both languages", async () => {
	await page.goto(`${site.url}ship.html`, { waitUntil: "networkidle" });
	await page.locator(".VPNavBarMenu").getByRole("link", { name: "Reference" }).click();
	await page.locator(".VPSidebar").getByRole("link", { name: "Profile", exact: true }).click();
	await page.waitForSelector("#profileedit");
	const tabs = page.locator("#profileedit + .vp-code-group label");
	assert.deepEqual(await tabs.allTextContents(), ["TypeScript", "Luau"]);
});

test("each entry of the reference is in its page's outline", async () => {
	const attributes = async (selector: string, name: string): Promise<Array<string | null>> =>
		Promise.all((await page.locator(selector).all()).map((each) => each.getAttribute(name)));
	for (const name of Object.keys(PAGES)) {
		await page.goto(`${site.url}reference/${name}.html`, { waitUntil: "networkidle" });
		const anchors = (await attributes(".vp-doc :is(h2, h3)", "id")).map((id) => `#${id}`);
		assert.deepEqual(await attributes(".VPDocAsideOutline .outline-link", "href"), anchors);
	}
});

test("the playground opens without its last slash, and links back to the manual", async () => {
	await page.goto(`${site.url}try?case=trade-committed`);
	assert.equal(await page.locator("#case").inputValue(), "trade-committed");
	await page.getByRole("link", { name: "Back to the manual" }).click();
	assert.match(await page.locator(".vp-doc h1").innerText(), /^Getting started/);
});

test("a pair of samples is shown as tabs", async () => {
	await page.goto(`${site.url}trades.html`);
	const tabs = page.locator(".vp-code-group").first().locator("label");
	assert.deepEqual(await tabs.allTextContents(), ["TypeScript", "Luau"]);
});

test("choosing a language does not scroll away from the clicked sample", async () => {
	await page.goto(`${site.url}getting-started.html`, { waitUntil: "networkidle" });
	const tab = page.locator(".vp-code-group label", { hasText: "Luau" }).nth(1);
	await tab.scrollIntoViewIfNeeded();
	const before = (await tab.boundingBox())!.y;
	await tab.click();
	const moved = Math.abs((await tab.boundingBox())!.y - before);
	assert.ok(moved < 2, `the page jumped by ${moved} pixels`);
});

test("with Luau remembered, a link to an entry shows its heading below the top bar", async () => {
	await page.evaluate('localStorage.setItem("baton-language", "Luau")');
	await page.goto(`${site.url}reference/driver.html#drivererase`, { waitUntil: "networkidle" });
	const { y } = (await page.locator("#drivererase").boundingBox())!;
	assert.ok(y > 64 && y < 200, `the heading is at ${y} pixels`);
});

test("after Back from the playground, the code is in the chosen language", async () => {
	const reader = await browser.newPage();
	await reader.goto(`${site.url}editing.html`, { waitUntil: "networkidle" });
	await reader.locator(".vp-code-group label", { hasText: "Luau" }).first().click();
	await reader.locator(".VPNavBarMenu").getByRole("link", { name: "Playground" }).click();
	await reader.waitForURL(/\/try\//);
	await reader.goBack({ waitUntil: "networkidle" });
	const shown = await reader.locator(".vp-code-group .active .lang").allTextContents();
	assert.deepEqual(new Set(shown), new Set(["luau"]));
	await reader.close();
});

test("on a laptop, no code runs off the edge", async () => {
	const laptop = await browser.newPage({ viewport: { width: 1280, height: 800 } });
	const tooWide = new Array<string>();
	for (const [name, text] of sitePages()) {
		if (!text.includes("```")) continue;
		await laptop.goto(site.url + name.replace(/md$/, "html"));
		await laptop.addStyleTag({ content: ".vp-code-group .blocks > div { display: block !important }" });
		const overflows = await laptop.evaluate<Array<number>>(
			`[...document.querySelectorAll(".vp-doc pre")].map((code) => code.scrollWidth - code.clientWidth)`,
		);
		assert.ok(overflows.length > 0, `${name} shows no code`);
		if (overflows.some((pixels) => pixels > 0)) tooWide.push(name);
	}
	assert.deepEqual(tooWide, []);
	await laptop.close();
});

test("every picture follows the site's theme, whatever the system's is", async () => {
	const names = [...sitePages()].filter(([, text]) => /!\[|<img/.test(text)).map(([name]) => name);
	assert.ok(names.includes("how-it-works.md"));
	for (const colorScheme of ["light", "dark"] as const) {
		const reader = await browser.newPage({ colorScheme });
		for (const name of names) {
			await reader.goto(site.url + name.replace(/md$/, "html"), { waitUntil: "networkidle" });
			// The page's own background changes with the theme, and would show through a picture that does not.
			await reader.addStyleTag({ content: ".vp-doc img { background: gray }" });
			for (const picture of await reader.locator(".vp-doc img").all()) {
				const before = await picture.screenshot();
				await reader.evaluate('document.documentElement.classList.toggle("dark")');
				await reader.waitForLoadState("networkidle");
				assert.ok(
					!before.equals(await picture.screenshot()),
					`${await picture.getAttribute("src")} stays the same`,
				);
			}
		}
		await reader.close();
	}
});
