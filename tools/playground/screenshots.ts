import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fromRoot } from "../lib/root.ts";
import { servePage } from "./build.ts";
import { startChromium } from "./chromium.ts";
import { type OpenOptions, openPage } from "./openPage.ts";

const PICTURES: ReadonlyArray<readonly [name: string, query: string, options: OpenOptions]> = [
	["wide", "?case=crash-play-kept", {}],
	["inventory", "?case=crash-inventory", {}],
	["drop", "?case=limited-drop", {}],
	["wide-dark", "?case=trade-interrupted-3", { dark: true }],
	["narrow", "?case=transaction-mixed-stores", { width: 360, height: 740 }],
	["narrow-dark", "?case=other-server-connected", { width: 360, height: 740, dark: true }],
];

/** Saves screenshots of the built playground for a visual review, and returns their folder. */
export async function takeScreenshots(): Promise<string> {
	const browser = await startChromium();
	const server = await servePage(0);
	try {
		const folder = fromRoot("build", "page-pictures");
		mkdirSync(folder, { recursive: true });
		for (const [name, query, options] of PICTURES) {
			const page = await openPage(browser, server.url + query, options, []);
			await page.locator(".chart svg").waitFor();
			for (let steps = 0; steps < 14; steps++) await page.keyboard.press("ArrowRight");
			await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
			await page.locator(".timeline input").press("End");
			await page.screenshot({ path: join(folder, `${name}-end.png`), fullPage: true });
			await page.close();
		}
		return folder;
	} finally {
		await browser.close();
		await server.close();
	}
}
