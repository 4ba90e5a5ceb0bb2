import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

interface Section {
	readonly text: string;
	readonly items: ReadonlyArray<{ readonly text: string; readonly link: string }>;
}

interface Site {
	readonly srcDir: string;
	readonly outDir: string;
	/** The Markdown files, relative to `srcDir`. */
	readonly pages: ReadonlyArray<string>;
	readonly site: { readonly title: string; readonly description: string };
}

/** Writes `llms.txt`, an index of the manual for language models, and the Markdown pages that it links to. `url` ends in `/`. */
export function writeLlmsText(
	{ srcDir, outDir, pages, site }: Site,
	manual: ReadonlyArray<Section>,
	url: string,
): void {
	const read = (page: string): string => readFileSync(join(srcDir, page), "utf8");
	for (const page of pages) {
		mkdirSync(dirname(join(outDir, page)), { recursive: true });
		writeFileSync(join(outDir, page), read(page));
	}
	const sections = manual.map((section) => {
		const lines = section.items.map(({ text, link }) => {
			const page = `${link.slice(1).replace(/\/$/, "/index")}.md`;
			const topics = read(page).match(/(?<=^## ).+/gm);
			return `- [${text}](${url}${page})${topics === null ? "" : `: ${topics.join("; ")}`}`;
		});
		return `## ${section.text}\n\n${lines.join("\n")}`;
	});
	writeFileSync(join(outDir, "llms.txt"), `# ${site.title}\n\n> ${site.description}\n\n${sections.join("\n\n")}\n`);
}
