import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import MiniSearch from "minisearch";
import { SEARCH } from "../../docs/.vitepress/search.mts";
import { expectedSearches } from "./expectedSearches.ts";

/** Loads the index of a built site, with the settings that VitePress's search box adds. */
async function loadIndex(folder: string): Promise<MiniSearch> {
	const [file] = globSync("assets/chunks/@localSearchIndex*.js", { cwd: folder });
	if (file === undefined) throw new Error(`${folder} has no search index`);
	const source = readFileSync(join(folder, file)).toString("base64");
	const { default: json } = (await import(`data:text/javascript;base64,${source}`)) as { default: string };
	return MiniSearch.loadJSON(json, {
		fields: ["title", "titles", "text"],
		storeFields: ["title", "titles"],
		searchOptions: { boost: { title: 4, text: 2, titles: 1 }, ...SEARCH?.searchOptions },
		...SEARCH?.options,
	});
}

/** Returns the built site's searches that do not list the expected sections first. */
export async function searchMisses(folder: string, base: string): Promise<Array<string>> {
	const index = await loadIndex(folder);
	return expectedSearches().flatMap(([query, ...sections]) => {
		const results = index.search(query).slice(0, sections.length);
		const found = results.map(({ id }) => String(id).slice(base.length)).join(", ");
		const expected = sections.join(", ");
		return found === expected ? [] : [`"${query}" finds ${found || "nothing"} instead of ${expected}`];
	});
}
