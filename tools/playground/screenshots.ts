import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fromRoot } from "../lib/root.ts";
import { servePage } from "./build.ts";
import { startChromium } from "./chromium.ts";
import { type OpenOptions, openPage } from "./openPage.ts";

const WIDE = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 720 };

const PICTURES: ReadonlyArray<readonly [name: string, id: string, options: OpenOptions]> = [
	["wide", "crash-play-kept", WIDE],
	["wide-dark", "other-server-stalling", { ...WIDE, dark: true }],
	["drop", "limited-drop", WIDE],
	["phone", "crash-inventory", PHONE],
	["phone-three", "crash-second-player", { ...PHONE, width: 360 }],
	["phone-dark", "crash-play-kept", { ...PHONE, dark: true }],
];

/** Saves screenshots of the built playground for a visual review, and returns their folder. */
export async function takeScreenshots(): Promise<string> {
	const browser = await startChromium();
	const server = await servePage(0);
	try {
		const folder = fromRoot("build", "page-pictures");
		mkdirSync(folder, { recursive: true });
		for (const [name, id, options] of PICTURES) {
			const page = await openPage(browser, `${server.url}?case=${id}`, options, []);
			await page.screenshot({ path: join(folder, `${name}.png`) });
			await page.locator('.server:has(.player[data-state="playing"]) .crash').first().click();
			await page.locator('.outcome:not([data-tone="pending"], :has(td:text-is("…")))').waitFor();
			await page.screenshot({ path: join(folder, `${name}-end.png`) });
			await page.getByText("Details").click();
			await page.locator(".chart svg").waitFor();
			for (let steps = 0; steps < 6; steps++) await page.keyboard.press("ArrowLeft");
			await page.screenshot({ path: join(folder, `${name}-details.png`), fullPage: true });
			await page.close();
		}
		return folder;
	} finally {
		await browser.close();
		await server.close();
	}
}
