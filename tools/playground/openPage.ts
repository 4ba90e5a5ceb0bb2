import type { Browser, Page } from "playwright-core";

export interface OpenOptions {
	readonly width?: number;
	readonly height?: number;
	readonly dark?: boolean;
	readonly calm?: boolean;
	readonly touch?: boolean;
	/** Removes JavaScript Promise Integration from the page's workers, as in browsers that lack it. */
	readonly lacksJspi?: boolean;
}

/** Opens the playground and waits for its first recording. Its errors and warnings are added to `problems`. */
export async function openPage(
	browser: Browser,
	url: string,
	options: OpenOptions,
	problems: Array<string>,
): Promise<Page> {
	const page = await browser.newPage({
		viewport: { width: options.width ?? 1200, height: options.height ?? 900 },
		colorScheme: options.dark === true ? "dark" : "light",
		hasTouch: options.touch === true,
		reducedMotion: options.calm === true ? "reduce" : "no-preference",
	});
	page.on("pageerror", (error) => problems.push(error.message));
	page.on("console", (message) => {
		if (message.type() === "error" || message.type() === "warning") problems.push(message.text());
	});
	if (options.lacksJspi === true) {
		await page.route("**/worker*.js", async (route) => {
			const response = await route.fetch();
			const body = `delete WebAssembly.Suspending; delete WebAssembly.promising;\n${await response.text()}`;
			await route.fulfill({ response, body });
		});
	}
	await page.goto(url);
	await page.locator('.show[aria-busy="false"], .problem').first().waitFor({ timeout: 60_000 });
	return page;
}
