import { defineConfig } from "vitepress";
import { labelTables } from "./tableLabels.ts";

export default defineConfig({
	title: "Baton",
	description: "Player data for Roblox servers",
	lastUpdated: false,
	markdown: { config: labelTables },
	themeConfig: {
		search: { provider: "local" },
		nav: [
			{ text: "Guide", link: "/getting-started" },
			{ text: "API", link: "/api/" },
		],
		sidebar: [
			{
				text: "Start",
				items: [
					{ text: "Getting started", link: "/getting-started" },
					{ text: "Guarantees and limits", link: "/guarantees" },
					{ text: "Moving over", link: "/moving-over" },
					{ text: "Wrappers and type names", link: "/wrappers" },
				],
			},
			{
				text: "One player",
				items: [
					{ text: "Changing data", link: "/editing" },
					{ text: "Showing data", link: "/client" },
					{ text: "Data and migrations", link: "/data" },
					{ text: "Sessions", link: "/sessions" },
					{ text: "Receipts", link: "/receipts" },
					{ text: "Recipes", link: "/recipes" },
				],
			},
			{
				text: "Many players",
				items: [
					{ text: "Trades", link: "/trades" },
					{ text: "Transactions", link: "/transactions" },
					{ text: "Play during a trade", link: "/during-commits" },
					{ text: "Messages", link: "/reach" },
					{ text: "Lockless profiles", link: "/lockless" },
					{ text: "Escrows and limited items", link: "/escrow" },
					{ text: "Leaderboards", link: "/leaderboards" },
				],
			},
			{
				text: "Test",
				items: [
					{ text: "Testing your game", link: "/testing" },
					{ text: "Chaos testing", link: "/chaos" },
				],
			},
			{
				text: "Operate",
				items: [
					{ text: "Support and erasure", link: "/support" },
					{ text: "The desk", link: "/outside" },
					{ text: "After an exploit", link: "/incidents" },
					{ text: "Backends and Studio", link: "/backends" },
					{ text: "The record server", link: "/record-server" },
				],
			},
			{
				text: "Look up",
				items: [
					{ text: "Reference", link: "/reference" },
					{ text: "Glossary", link: "/glossary" },
					{ text: "API", link: "/api/" },
					{ text: "Errors and warnings", link: "/troubleshooting" },
					{ text: "Benchmarks", link: "/cost" },
					{ text: "Upgrading", link: "/upgrading" },
					{ text: "Changelog", link: "/changelog" },
				],
			},
			{
				text: "Internals",
				items: [
					{ text: "Protocol rules", link: "/internals/protocol" },
					{ text: "Session locks", link: "/internals/session-locks" },
					{ text: "Lock handoff", link: "/internals/lock-handoff" },
					{ text: "Crash recovery", link: "/internals/crashes" },
					{ text: "Commit protocols", link: "/internals/recovery" },
					{ text: "The inbox", link: "/internals/inbox" },
					{ text: "The escrow protocol", link: "/internals/escrow-protocol" },
					{ text: "Shared records", link: "/internals/shared-records" },
					{ text: "Stored formats", link: "/internals/names" },
				],
			},
			{
				text: "Contribute",
				items: [
					{ text: "Architecture", link: "/internals/architecture" },
					{ text: "Testing Baton", link: "/internals/cloud" },
					{ text: "Check on Roblox", link: "/internals/live-check" },
					{ text: "Releasing", link: "/internals/releasing" },
				],
			},
		],
	},
});
