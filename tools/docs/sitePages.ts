import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fromRoot } from "../lib/root.ts";
import { pages, sampleNameOf } from "./blocks.ts";

/** The site's source. It joins the manual and the packages' guides, which lie in several folders of the repository. */
export const SITE_SOURCE = fromRoot("build", "site");

/** A link from a page to a file of code. Both paths are from the repository's root. */
export interface CodeLink {
	readonly page: string;
	/** The heading above the link. */
	readonly heading: string;
	readonly file: string;
}

const read = (file: string): string => readFileSync(fromRoot(file), "utf8").replaceAll("\r\n", "\n");
const sourcePages = (): Array<string> => pages().filter((page) => page !== "README.md");

/** Returns where a file of the repository is in the site's source. A file of code gets a page of its own. */
export function sitePathOf(file: string): string {
	if (!file.endsWith(".md")) return `${file.toLowerCase().replaceAll(".", "-")}.md`;
	return file.replace(/^docs\//, "").replace(/README\.md$/, "index.md");
}

const siteLink = (from: string, to: string): string => posix.relative(posix.dirname(sitePathOf(from)), sitePathOf(to));

/** Returns a page's text with each relative link adapted to the site's folders. */
function withSiteLinks(page: string): string {
	return read(page).replace(/(?<=\]\()[\w./-]+\.(md|ts|luau)(?=[)#])/g, (link) =>
		siteLink(page, posix.join(page, "..", link)),
	);
}

/** Returns every link of the site's pages to a file of code. */
export function codeLinks(): Array<CodeLink> {
	return sourcePages().flatMap((page) =>
		read(page)
			.split(/^#+ /m)
			.flatMap((section) =>
				[...section.matchAll(/\]\(([\w./-]+\.(?:ts|luau))\)/g)].map(([, link]) => ({
					page,
					heading: section.split("\n", 1)[0]!,
					file: posix.join(page, "..", link!),
				})),
			),
	);
}

/** Returns the page of a file of code. It shows the code, and leads to its twin and back to each link to the file. */
function codePage(file: string, links: ReadonlyArray<CodeLink>): string {
	const sections = links
		.filter((link) => link.file === file)
		.map(({ page, heading }) => {
			const anchor = heading.toLowerCase().match(/\w+/g)!.join("-");
			return `[${heading}](${siteLink(file, page)}#${anchor})`;
		});
	const twin = links.find((link) => link.file !== file && sampleNameOf(link.file) === sampleNameOf(file))?.file;
	const toTwin =
		twin === undefined ? "" : ` In the other language, it is [${posix.basename(twin)}](${siteLink(file, twin)}).`;
	return `${[
		// The sidebar does not list the page, so its first entry would count as the next one. The page has no
		// outline, so the code gets that room.
		"---\nprev: false\nnext: false\naside: false\n---",
		`# ${posix.basename(file)}`,
		`Back to ${[...new Set(sections)].join(" or ")}.${toTwin}`,
		`\`\`\`${posix.extname(file).slice(1)}\n${read(file)}\`\`\``,
	].join("\n\n")}\n`;
}

/** Returns the text of the site's pages, by their paths in its source. */
export function sitePages(): Map<string, string> {
	const texts = new Map(sourcePages().map((page) => [sitePathOf(page), withSiteLinks(page)]));
	const links = codeLinks();
	for (const { file } of links) texts.set(sitePathOf(file), codePage(file, links));
	return texts;
}

/** Replaces {@link SITE_SOURCE} with the current pages. */
export function writeSitePages(): void {
	rmSync(SITE_SOURCE, { recursive: true, force: true });
	for (const [page, text] of sitePages()) {
		const path = join(SITE_SOURCE, page);
		mkdirSync(dirname(path), { recursive: true });
		writeFileSync(path, text);
	}
	cpSync(fromRoot("docs", "public"), join(SITE_SOURCE, "public"), { recursive: true });
}
