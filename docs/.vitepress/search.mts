import type { DefaultTheme } from "vitepress";

/**
 * The settings of the site's search. A query that is exactly a name, such as `profile.edit`, `edit` or `save_failing`,
 * finds its entry first, and so does a line of output with a code: an error type, a kick's reason or a warning's code.
 * For that, headings are also indexed whole, as terms that start with a sign: `=` for a name, and `!` for a code.
 *
 * VitePress sends these functions to the browser as text, so they cannot use anything outside themselves.
 */
export const SEARCH: DefaultTheme.LocalSearchOptions["miniSearch"] = {
	options: {
		tokenize: (text, field) => {
			const words = text.split(/[\n\r\p{Z}\p{P}]+/u);
			if (field === "titles" || field === "text") return words;
			// Games name the driver as they like, so `playerData:attach()` also means `attach`.
			const parts = text
				.trim()
				.replace(/(\.new)?\(.*$|\.new$/, "")
				.split(/[.:]/);
			// A sentence ends with an empty part, and a bare `=` would match every signature.
			const names = [...new Set([parts.join("."), parts.at(-1)])].filter(Boolean).map((name) => `=${name}`);
			if (field === "title") return [...words, ...names, ...(/^[a-z_]+$/.test(text) ? [`!${text}`] : [])];
			// This is a query. A warning can name other codes before its own, which comes last and in brackets. Elsewhere,
			// a single word is taken for a code only if it is set apart.
			const codes =
				text.match(/(?<=\[)[a-z_]+(?=\])/g)?.slice(-1) ??
				text.match(/(?<=^\s*|[("'`]|: )[a-z]+(?=[)"'`]|\.?\s*$)|\b[a-z]+(_[a-z]+)+\b/g);
			return [...words, ...names, ...[...new Set(codes)].map((code) => `!${code}`)];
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
				: term.toLowerCase().replace("canceled", "cancelled"),
		boostTerm: (term) => {
			// A code outweighs all the other words of a pasted line.
			if (term.startsWith("!")) return 1000;
			// Most questions contain these words, whatever their subject.
			return /^(data|datastores?|players?)$/.test(term) ? 0.5 : 1;
		},
		// Fuzzy matching would find "callback" for "rollback".
		fuzzy: false,
		// As prefixes, "profile" and "data" would match ProfileStore and DataStore.
		prefix: (term) => !/^([=!]|profile$|data$)/.test(term),
		boostDocument: (id, term, fields) => {
			const address = String(id);
			if (term.startsWith("!")) {
				// A kick can be named after an error or a warning, which the server's output shows instead.
				if (address.includes("/troubleshooting/kicks.")) return 20;
				return /\/(troubleshooting\/|warnings\.)/.test(address) ? 50 : 0;
			}
			if (!term.startsWith("=")) {
				// Guides rank above generated pages, internals and the changelog, which repeat the same words many times.
				if (/\/(api\/|internals\/|reference\/|warnings\.|changelog\.)/.test(address)) return 0.2;
				// The manual introduces what the examples and the kit's guides continue.
				if (/\/(example|kit)\//.test(address)) return 0.5;
				// A page's opening introduces its subject, which sections of other pages only mention.
				if ((fields?.titles as ReadonlyArray<string> | undefined)?.length === 0) return 1.5;
				// The drop-in's sections repeat subjects of the manual, for fewer readers.
				return address.includes("/from-profilestore.") ? 0.8 : 1;
			}
			if (!address.includes("/reference/")) return 0;
			// These pages repeat names of the driver and the profile.
			return /\/reference\/(lockless|kit|chaos)\./.test(address) ? 20 : 50;
		},
	},
};
