import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { buildSite, serveSite } from "../../../tools/docs/site.ts";
import { startChromium } from "../../../tools/playground/chromium.ts";

/** The page that the site's search must list first for each term. */
const FIRST_RESULTS = {
	dupe: "how-it-works",
	rollback: "support",
	GDPR: "support",
	"session lock": "how-it-works",
	"data loss": "outages",
	outage: "outages",
};

/** A released address of each kind: a moved page, a moved section, and a section of a page in a folder. */
const REDIRECTS = {
	"crashes.html#cleanup": "internals/crashes.html#cleanup",
	"guarantees.html#outages": "outages.html",
	"internals/recovery.html#wills": "internals/recovery.html#redo-records",
};

async function firstResult(page: Page, site: string, term: string): Promise<string | undefined> {
	await page.goto(`${site}glossary.html`, { waitUntil: "networkidle" });
	// The search box restores its last query from the session.
	await page.evaluate("sessionStorage.clear()");
	await page.locator("#local-search button").click();
	await page.locator("#localsearch-input").fill(term);
	const link = await page.locator("a.result").first().getAttribute("href");
	return /([\w/-]+)\.html/.exec(link ?? "")?.[1]?.slice(1);
}

const browser = await startChromium();
await buildSite();
const site = await serveSite();
const page = await browser.newPage();
after(() => Promise.all([browser.close(), site.close()]));

test("the search lists the expected page first", async () => {
	const found: Record<string, string | undefined> = {};
	for (const term of Object.keys(FIRST_RESULTS)) found[term] = await firstResult(page, site.url, term);
	assert.deepEqual(found, FIRST_RESULTS);
});

test("released addresses redirect to their new pages", async () => {
	for (const [from, to] of Object.entries(REDIRECTS)) {
		await page.goto(site.url + from, { waitUntil: "commit" });
		await page.waitForURL(site.url + to);
	}
});

test("a pair of samples is shown as tabs", async () => {
	await page.goto(`${site.url}trades.html`);
	assert.deepEqual(await page.locator(".vp-code-group label").allTextContents(), ["TypeScript", "Luau"]);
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
