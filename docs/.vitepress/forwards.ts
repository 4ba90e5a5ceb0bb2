import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { linkTo, MOVED_PAGES, movedSectionsOf } from "./moved.ts";

/** Leaves a page at each former address that forwards its reader, since a static host has no redirects. */
export function writeForwards(site: string): void {
	for (const [from, to] of Object.entries(MOVED_PAGES)) {
		const link = linkTo(to);
		const root = `./${"../".repeat(from.split("/").length - 1)}`;
		const target = `${JSON.stringify(movedSectionsOf(from))}[location.hash] ?? "${link}" + location.hash`;
		const html = `<!doctype html>
<meta charset="utf-8" />
<base href="${root}" />
<title>Baton</title>
<script>location.replace(${target});</script>
<p>This page <a href="${link}">has moved</a>.</p>
`;
		writeFileSync(join(site, `${from}.html`), html);
		// An earlier `llms.txt` links to the Markdown.
		writeFileSync(join(site, `${from}.md`), `This page [has moved](${root}${to}.md).\n`);
	}
}
