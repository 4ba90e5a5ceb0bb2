import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { PAGES } from "../../tools/docs/referenceEntries.ts";
import { SITE_SOURCE } from "../../tools/docs/sitePages.ts";
import { SITE_BASE, SITE_URL } from "./address.ts";
import { groupCode } from "./codeGroups.mts";
import { writeLlmsText } from "./llms.ts";
import { SEARCH } from "./search.mts";
import { labelTables } from "./tableLabels.ts";

const MANUAL = [
	{
		text: "Ship a game",
		items: [
			{ text: "1. Getting started", link: "/getting-started" },
			{ text: "2. Changing data", link: "/editing" },
			{ text: "3. Purchases", link: "/purchases" },
			{ text: "4. Trades", link: "/trades" },
			{ text: "5. Defaults and migrations", link: "/migrations" },
			{ text: "6. Before you ship", link: "/ship" },
			{ text: "How it works", link: "/how-it-works" },
		],
	},
	{
		text: "One player",
		collapsed: true,
		items: [
			{ text: "Edits in depth", link: "/edits-in-depth" },
			{ text: "Sessions and teleports", link: "/sessions" },
			{ text: "Replication and leaderboards", link: "/replication" },
			{ text: "Recipes", link: "/recipes" },
		],
	},
	{
		text: "Many players",
		collapsed: true,
		items: [
			{ text: "Transactions", link: "/transactions" },
			{ text: "Messages", link: "/messages" },
			{ text: "Guilds and limited items", link: "/shared-keys" },
		],
	},
	{
		text: "Test",
		collapsed: true,
		items: [
			{ text: "Unit testing", link: "/testing" },
			{ text: "Chaos testing", link: "/chaos" },
			{ text: "The kit", link: "/kit/" },
			{ text: "More on chaos", link: "/kit/chaos" },
		],
	},
	{
		text: "Switch",
		collapsed: true,
		items: [
			{ text: "From ProfileStore", link: "/from-profilestore" },
			{ text: "Importing", link: "/importing" },
		],
	},
	{
		text: "Operate",
		collapsed: true,
		items: [
			{ text: "Outages and monitoring", link: "/outages" },
			{ text: "Exceptions", link: "/exceptions" },
			{ text: "Support and GDPR", link: "/support" },
			{ text: "The admin package", link: "/server/" },
			{ text: "Admin CLI", link: "/server/admin-cli" },
			{ text: "The record server", link: "/server/record-server" },
		],
	},
	{
		text: "Examples",
		collapsed: true,
		items: [
			{ text: "The test place", link: "/example/" },
			{ text: "A trade window", link: "/example/trade-window/" },
			{ text: "More recipes", link: "/example/recipes" },
			{ text: "Reflex, Charm and Promises", link: "/example/state-stores" },
			{ text: "Wrappers and type names", link: "/example/wrappers" },
			{ text: "Import formats", link: "/example/import-formats" },
		],
	},
	{
		text: "Look up",
		collapsed: true,
		items: [
			{ text: "Reference", link: "/reference" },
			{ text: "Quotas and costs", link: "/quotas" },
			{ text: "Troubleshooting", link: "/troubleshooting" },
			{ text: "Error types", link: "/troubleshooting/errors" },
			{ text: "Kicks", link: "/troubleshooting/kicks" },
			{ text: "Warnings", link: "/warnings" },
			{ text: "Upgrading", link: "/upgrading" },
			{ text: "Changelog", link: "/changelog" },
		],
	},
	{ text: "For maintainers", collapsed: true, items: [{ text: "Internals", link: "/internals/" }] },
];

const BACK = { text: "Back to the manual", link: "/getting-started" };

const REFERENCE = {
	text: "Reference",
	items: [
		{ text: "Overview", link: "/reference" },
		...Object.entries(PAGES).map(([name, { title }]) => ({ text: title, link: `/reference/${name}` })),
		{ text: "TypeScript API", link: "/api/" },
	],
};

const INTERNALS = [
	BACK,
	{
		text: "Internals",
		items: [
			{ text: "Overview and terms", link: "/internals/" },
			{ text: "The specification", link: "/internals/specification" },
			{ text: "Architecture", link: "/internals/architecture" },
			{ text: "Protocol rules", link: "/internals/protocol" },
			{ text: "Session locks", link: "/internals/session-locks" },
			{ text: "Lock handoff", link: "/internals/lock-handoff" },
			{ text: "Crash recovery", link: "/internals/crashes" },
			{ text: "Commit protocols", link: "/internals/commit-protocols" },
			{ text: "The inbox", link: "/internals/inbox" },
			{ text: "The escrow protocol", link: "/internals/escrow-protocol" },
			{ text: "Shared records", link: "/internals/shared-records" },
			{ text: "Failure bounds", link: "/internals/bounds" },
			{ text: "Stored formats", link: "/internals/stored-formats" },
			{ text: "Testing Baton", link: "/internals/testing" },
			{ text: "The random search", link: "/internals/search" },
			{ text: "Benchmark results", link: "/internals/benchmarks" },
			{ text: "Check on Roblox", link: "/internals/live-check" },
			{ text: "Releasing", link: "/internals/releasing" },
		],
	},
];

/** GitHub Actions names the repository that it builds. A local build has no address to link to. */
const { GITHUB_SERVER_URL: host, GITHUB_REPOSITORY: repository } = process.env;

export default defineConfig({
	title: "Baton",
	description: "A DataStore library for Roblox player data",
	base: SITE_BASE,
	srcDir: SITE_SOURCE,
	lastUpdated: false,
	markdown: {
		// With GitHub's ids, one link works on both.
		anchor: { slugify: (heading) => slug(heading) },
		config: (markdown) => markdown.use(groupCode).use(labelTables),
	},
	// GitHub would show front matter as a table, so the pages have none.
	transformPageData: ({ relativePath }) => {
		if (relativePath === "index.md") return { frontmatter: { layout: "home", pageClass: "home" } };
		return relativePath.startsWith("reference/") ? { frontmatter: { outline: [2, 3] } } : undefined;
	},
	buildEnd: (site) => writeLlmsText(site, [...MANUAL, REFERENCE], SITE_URL),
	themeConfig: {
		search: { provider: "local", options: { miniSearch: SEARCH } },
		nav: [
			{ text: "Guide", link: "/getting-started" },
			{ text: "Reference", link: "/reference", activeMatch: "^/(reference|api/)" },
			// The target keeps VitePress's router away from a page that it did not build.
			{ text: "Playground", link: "/try/index.html", target: "_self", noIcon: true },
			...(host && repository ? [{ text: "Repository", link: `${host}/${repository}` }] : []),
		],
		sidebar: { "/internals/": INTERNALS, "/reference": [BACK, REFERENCE], "/api/": [BACK, REFERENCE], "/": MANUAL },
	},
});
