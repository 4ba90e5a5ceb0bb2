import MOVED_ENTRIES from "./movedEntries.json";

/** Pages that a release had, and where each is now. Addresses are from the site's root, without an extension. */
export const MOVED_PAGES: Readonly<Record<string, string>> = {
	architecture: "internals/architecture",
	cloud: "internals/cloud",
	crashes: "internals/crashes",
	"escrow-protocol": "internals/escrow-protocol",
	"headless-tests": "testing",
	inbox: "internals/inbox",
	"live-check": "internals/live-check",
	"lock-handoff": "internals/lock-handoff",
	names: "internals/names",
	protocol: "internals/protocol",
	recovery: "internals/recovery",
	releasing: "internals/releasing",
	"session-locks": "internals/session-locks",
	"shared-records": "internals/shared-records",
};

/** The same for sections that have left their page, or have another heading. */
const MOVED_SECTIONS: Readonly<Record<string, string>> = {
	"backends#http": "internals/names#the-http-contract",
	"backends#studio": "ship#studio",
	"chaos#other-fields-of-the-module": "reference/chaos#chaos-module",
	"chaos#the-tally": "chaos#the-summary",
	"cloud#the-story": "internals/cloud#the-scenarios",
	"cost#a-busy-server": "internals/benchmarks#a-busy-server",
	"cost#beside-roblox": "cost#on-roblox",
	"cost#crashes-in-games": "internals/benchmarks#crashes-in-games",
	"cost#guild-banks-and-limited-drops": "internals/benchmarks#guild-banks-and-limited-drops",
	"cost#requests-and-waits": "internals/benchmarks#requests-and-waits",
	"cost#scans": "internals/benchmarks#scans",
	"cost#trades-on-a-busy-server": "internals/benchmarks#trades-on-a-busy-server",
	"cost#views-for-everybody": "internals/benchmarks#views-for-everybody",
	"crashes#what-remains": "exceptions",
	"crashes#without-tails": "guarantees#quotas",
	"data#a-vector3-a-cframe-a-hotbar": "values#a-vector3-a-cframe-a-hotbar",
	"data#bring-data-from-before-baton": "importing#from-plain-datastores",
	"data#check-the-data": "values#validate-the-data",
	"data#go-back-to-earlier-data": "support#rollback",
	"data#nan-and-infinity-in-old-records": "values#nan-and-infinity-in-old-records",
	"data#what-can-be-saved": "editing#what-can-be-saved",
	"drafts#how-to-refuse": "drafts#how-to-cancel",
	"during-commits#if-the-store-fails": "during-commits#if-the-datastore-fails",
	"during-commits#what-your-code-must-do": "trades#what-your-code-must-do",
	"editing#how-to-refuse": "drafts#how-to-cancel",
	"editing#large-data": "drafts#large-data",
	"editing#other-profiles-and-calls": "drafts#other-profiles-and-calls",
	"editing#trades-transactions-messages-and-receipts": "drafts#trades-transactions-messages-and-receipts",
	"editing#types": "drafts#types",
	"editing#without-a-draft": "drafts#what-is-copied",
	"guarantees#beside-profilestore": "moving-over#alongside-old-servers",
	"guarantees#crashes": "exceptions",
	"guarantees#does-your-game-fit": "ship#does-your-game-fit",
	"guarantees#during-a-commit": "during-commits#limits",
	"guarantees#erasure": "support#what-an-erasure-leaves",
	"guarantees#leaderboards": "leaderboards#limits",
	"guarantees#outages": "outages",
	"guarantees#restores": "support#limits-of-restores",
	"guarantees#shared-keys": "lockless#limits",
	"guarantees#what-tests-them": "internals/cloud#what-tests-each-guarantee",
	"guarantees#what-your-players-get": "ship#guarantees",
	"headless-tests#let-things-go-wrong": "testing#simulate-play-and-failures",
	"headless-tests#run-your-first-test": "testing",
	"how-it-works#why-a-crash-cannot-dupe-items": "how-it-works#how-the-log-prevents-dupes",
	"incidents#after-a-break": "incidents#resume-a-run",
	"internals/cloud#add-an-excuse": "internals/search#exemptions",
	"internals/cloud#the-judge-of-edits": "internals/search#what-is-checked",
	"internals/cloud#the-story": "internals/cloud#the-scenarios",
	"internals/crashes#without-tails": "guarantees#quotas",
	"internals/lock-handoff#giving-a-lock-up-through-memorystore": "internals/lock-handoff#logged-releases",
	"internals/names#values-of-roblox": "internals/names#roblox-values",
	"internals/recovery#wills": "internals/recovery#redo-records",
	"leaderboards#a-new-list-each-week": "leaderboards#weekly-leaderboards",
	"live-check#two-real-servers": "internals/live-check#two-servers-with-players",
	"lock-handoff#giving-a-lock-up-through-memorystore": "internals/lock-handoff#logged-releases",
	"lockless#why-each-update-counts-once": "internals/recovery#transactions",
	"moving-over#beside-old-servers": "moving-over#alongside-old-servers",
	"moving-over#converting-records": "importing#from-profilestore-or-lapis",
	"moving-over#from-another-library": "importing#from-another-library",
	"moving-over#from-datastore2": "importing#from-datastore2",
	"moving-over#rules-for-all": "importing#rules-for-all-conversions",
	"moving-over#rules-for-all-conversions": "importing#rules-for-all-conversions",
	"outages#exceptions": "exceptions",
	"reach#refused-messages": "reach#rejected-messages",
	"receipts#bindreceipthandler": "recipes#bindreceipthandler",
	"recipes#monitoring-with-alerts": "monitoring#pause-trading-and-send-an-alert",
	"reference#metrics": "monitoring#metrics",
	"sessions#the-lock": "internals/protocol#writes-of-one-session",
	"ship#what-your-players-get": "ship#guarantees",
	"support#erase": "support#gdpr-erasure",
	"support#roll-back": "support#rollback",
	"support#take-back-a-version-with-a-migration": "data#revert-an-update",
	"trades#blocked-profiles": "during-commits#blocked-profiles",
	"trades#how-it-may-end": "trades#results",
	"trades#how-long-a-trade-takes": "during-commits#if-the-datastore-fails",
	"trades#recovery": "internals/recovery#trades",
	"trades#trade-or-transaction": "transactions#trade-or-transaction",
	"trades#waits-and-bounds": "during-commits#if-the-datastore-fails",
	"transactions#how-it-may-end": "transactions#results",
	"transactions#settings": "reference/trades#transaction-options",
	"transactions#when-it-is-interrupted": "internals/recovery#transactions",
	"troubleshooting#studio": "warnings#studio",
	"troubleshooting#warnings": "warnings",
	"troubleshooting#your-data-and-your-functions": "warnings#your-data-and-your-functions",
	"upgrading#beside-servers-of-earlier-releases": "upgrading#while-older-servers-run",
	"upgrading#new-warnings": "warnings",
	"upgrading#scripts-that-use-the-desk": "upgrading#from-the-first-releases",
	"upgrading#steps": "upgrading#from-the-first-releases",
	"upgrading#stored-formats": "internals/names#earlier-releases",
	"upgrading#the-option-api": "upgrading#the-api-option",
	"values#check-the-data": "values#validate-the-data",
	// Up to 0.6.0, the reference was one page.
	...Object.fromEntries(Object.entries(MOVED_ENTRIES).map(([from, to]) => [`reference#${from}`, `reference/${to}`])),
};

/** Where `page` or `page#section` is now: the same address, unless it has moved. */
export function addressNow(address: string): string {
	return MOVED_SECTIONS[address] ?? address.replace(/^[^#]*/, (page) => MOVED_PAGES[page] ?? page);
}

/** The link to an address from a page at the site's root. */
export function linkTo(address: string): string {
	return `./${address.replace(/#|$/, ".html$&")}`;
}

/** The links of a page's moved sections, by their former hash. */
export function movedSectionsOf(page: string): Record<string, string> {
	const moved = Object.entries(MOVED_SECTIONS).filter(([from]) => from.startsWith(`${page}#`));
	return Object.fromEntries(moved.map(([from, to]) => [from.slice(page.length), linkTo(to)]));
}
