import type { DefaultTheme } from "vitepress";

/**
 * The settings of the site's search. A query that is exactly the name of an entry of the reference, such as
 * `profile.edit` or `edit`, finds that entry first. For that, names are also indexed whole, as terms that start with `=`.
 *
 * VitePress sends these functions to the browser as text, so they cannot use anything outside themselves.
 */
export const SEARCH: DefaultTheme.LocalSearchOptions["miniSearch"] = {
	options: {
		tokenize: (text, field) => {
			const words = text.split(/[\n\r\p{Z}\p{P}]+/u);
			const isQuery = field === undefined;
			if (!isQuery && field !== "title") return words;
			// Luau writes `profile:edit()` and `Baton.trade`.
			const name = text
				.trim()
				.replace(/^Baton\.|\(.*$/gi, "")
				.replace(":", ".");
			const names = isQuery ? [name] : new Set([name, name.split(".").at(-1)]);
			return [...words, ...[...names].map((each) => `=${each}`)];
		},
	},
	searchOptions: {
		// Fuzzy matching would find "callback" for "rollback".
		fuzzy: false,
		prefix: (term) => !term.startsWith("="),
		boostDocument: (id, term) => {
			const address = String(id);
			// Guides rank above generated pages and internals, which repeat the same words many times.
			if (!term.startsWith("=")) return /\/(api\/|internals\/|reference\/|warnings\.)/.test(address) ? 0.2 : 1;
			if (!address.includes("/reference/")) return 0;
			// These pages repeat names of the driver and the profile.
			return /\/reference\/(lockless|kit|chaos)\./.test(address) ? 20 : 50;
		},
	},
};
