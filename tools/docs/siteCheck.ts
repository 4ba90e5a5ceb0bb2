import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { startChromium } from "../playground/chromium.ts";
import { serveSite } from "./site.ts";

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

/** Tests the built site in Chromium. Throws at the first failure. */
export async function checkSite(): Promise<void> {
	const browser = await startChromium();
	const site = await serveSite();
	try {
		const page = await browser.newPage();
		const found: Record<string, string | undefined> = {};
		for (const term of Object.keys(FIRST_RESULTS)) found[term] = await firstResult(page, site.url, term);
		assert.deepEqual(found, FIRST_RESULTS);

		for (const [from, to] of Object.entries(REDIRECTS)) {
			await page.goto(site.url + from, { waitUntil: "commit" });
			await page.waitForURL(site.url + to);
		}

		await page.goto(`${site.url}trades.html`);
		assert.deepEqual(await page.locator(".vp-code-group label").allTextContents(), ["TypeScript", "Luau"]);

		// Choosing a language switches every sample on the page, and must not scroll away from the clicked one.
		await page.goto(`${site.url}getting-started.html`, { waitUntil: "networkidle" });
		const tab = page.locator(".vp-code-group label", { hasText: "Luau" }).nth(1);
		await tab.scrollIntoViewIfNeeded();
		const before = (await tab.boundingBox())!.y;
		await tab.click();
		const moved = Math.abs((await tab.boundingBox())!.y - before);
		assert.ok(moved < 2, `the page jumped by ${moved} pixels`);
	} finally {
		await browser.close();
		await site.close();
	}
}
