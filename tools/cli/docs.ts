import { rmSync, writeFileSync } from "node:fs";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { textOf } from "../lib/failure.ts";
import { print, step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { readArguments } from "../lib/usage.ts";
import { buildPage, PAGE_FOLDER } from "../playground/build.ts";
import { generateReferencePage, REFERENCE_PAGE } from "../docs/reference.ts";
import { buildSite, serveSite, writeApi } from "../docs/site.ts";
import { checkSite } from "../docs/siteCheck.ts";
import { generateWarningsPage, WARNINGS_PAGE } from "../docs/warnings.ts";

const SITE = fromRoot("docs", ".vitepress", "dist");

const USAGE = `npm run docs              builds the manual as a site, with the API reference and the playground
npm run docs -- --serve   also serves it on this computer, until Ctrl+C
npm run docs -- --check   also tests its search, tabs and redirects in Chromium
npm run docs -- --write   only generates docs/reference.md and docs/warnings.md from the source`;

const { values } = readArguments(USAGE, process.argv.slice(2), {
	serve: { type: "boolean" },
	check: { type: "boolean" },
	write: { type: "boolean" },
});

if (values.write === true) {
	writeFileSync(WARNINGS_PAGE, generateWarningsPage());
	writeFileSync(REFERENCE_PAGE, generateReferencePage());
	process.exit(0);
}

try {
	rmSync(fromRoot("docs", "api"), { recursive: true, force: true });
	await step("API reference", writeApi);
	await step("site", buildSite);
	await buildPage();
	copyFolder(PAGE_FOLDER, `${SITE}/try`);
	if (values.check === true) await step("search, tabs and redirects", checkSite);
	print("The site is in docs/.vitepress/dist: static files, for any host.");
	print(values.serve === true ? `Read it at ${(await serveSite()).url}` : "To read it here: npm run docs -- --serve");
} catch (error) {
	print(textOf(error));
	process.exitCode = 1;
}
