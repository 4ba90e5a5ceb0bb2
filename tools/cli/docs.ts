import { writeFileSync } from "node:fs";
import { generateEntryPages } from "../docs/entryPages.ts";
import { generateReference } from "../docs/reference.ts";
import { buildSite, serveSite } from "../docs/site.ts";
import { textOf } from "../lib/failure.ts";
import { print } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { readArguments } from "../lib/usage.ts";
import { runTestFile } from "../suite/run.ts";

const USAGE = `npm run docs              builds the manual as a site, with the API reference and the playground
npm run docs -- --serve   also serves it on this computer, until Ctrl+C
npm run docs -- --check   also tests its search and tabs in Chromium
npm run docs -- --write   only generates the reference and the pages of errors, kicks and warnings`;

const { values } = readArguments(USAGE, {
	serve: { type: "boolean" },
	check: { type: "boolean" },
	write: { type: "boolean" },
});

if (values.write === true) {
	for (const [page, text] of [...generateEntryPages(), ...generateReference()]) writeFileSync(fromRoot(page), text);
	process.exit(0);
}

try {
	// The test builds the site itself.
	if (values.check !== true) await buildSite();
	else if (!(await runTestFile("test/node/browser/site.test.ts"))) process.exit(1);
	print("The site is in docs/.vitepress/dist: static files, for any host.");
	print(values.serve === true ? `Read it at ${(await serveSite()).url}` : "To read it here: npm run docs -- --serve");
} catch (error) {
	print(textOf(error));
	process.exitCode = 1;
}
