import type { DefaultTheme } from "vitepress";

/**
 * The settings of the site's search. A query that is exactly a name, such as `profile.edit`, `edit` or `save_failing`,
 * finds its entry first. For that, names are also indexed whole, as terms that start with `=`.
 *
 * VitePress sends these functions to the browser as text, so they cannot use anything outside themselves.
 */
export const SEARCH: DefaultTheme.LocalSearchOptions["miniSearch"] = {
	options: {
		tokenize: (text, field) => {
			const words = text.split(/[\n\r\p{Z}\p{P}]+/u);
			const withNames = (names: Iterable<string>): Array<string> => [
				...words,
				...[...new Set(names)].map((name) => `=${name}`),
			];
			// Error types have no heading of their own.
			if (field === "text") return withNames(text.match(/\b[a-z]+(_[a-z]+)+\b/g) ?? []);
			if (field === "titles") return words;
			// This is a heading or a query. Games name the driver as they like, so `playerData:attach()` also means `attach`.
			const parts = text
				.trim()
				.replace(/(\.new)?\(.*$|\.new$/, "")
				.split(/[.:]/);
			return withNames([parts.join("."), parts.at(-1)!]);
		},
	},
	searchOptions: {
		// Words also match as prefixes, so the "how" and "to" of a question would put the longest sections first.
		processTerm: (term) =>
			[
				/^(a|an|the|this|that|i|me|my|it|they|them|their|s|baton|example)$/i,
				/^(after|and|at|but|by|for|if|in|of|on|or|to|with|without)$/i,
				/^(are|be|can|do|does|happens?|is|need|should|use|using|will)$/i,
				/^(how|often|what|when|where|why)$/i,
			].some((words) => words.test(term))
				? null
				: term.toLowerCase(),
		// Most questions contain these words, whatever their subject.
		boostTerm: (term) => (/^(data|datastores?|players?)$/.test(term) ? 0.5 : 1),
		// Fuzzy matching would find "callback" for "rollback".
		fuzzy: false,
		// As prefixes, "profile" and "data" would match ProfileStore and DataStore.
		prefix: (term) => !/^(=|profile$|data$)/.test(term),
		boostDocument: (id, term, fields) => {
			const address = String(id);
			if (!term.startsWith("=")) {
				// Guides rank above generated pages and internals, which repeat the same words many times.
				if (/\/(api\/|internals\/|reference\/|warnings\.)/.test(address)) return 0.2;
				// The manual introduces what the examples and the kit's guides continue.
				if (/\/(example|kit)\//.test(address)) return 0.5;
				// A page's opening introduces its subject, which sections of other pages only mention.
				return (fields?.titles as ReadonlyArray<string> | undefined)?.length === 0 ? 1.5 : 1;
			}
			if (!/\/(reference\/|warnings\.)/.test(address)) return 0;
			// Many calls name an error type, but this entry explains it.
			if (address.endsWith("#errortype")) return 500;
			// These pages repeat names of the driver and the profile.
			return /\/reference\/(lockless|kit|chaos)\./.test(address) ? 20 : 50;
		},
	},
};
