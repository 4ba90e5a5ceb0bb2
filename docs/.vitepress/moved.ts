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
	"backends#studio": "ship#studio",
	"crashes#what-remains": "guarantees#crashes",
	"data#a-vector3-a-cframe-a-hotbar": "values#a-vector3-a-cframe-a-hotbar",
	"data#bring-data-from-before-baton": "importing#bring-data-from-before-baton",
	"data#check-the-data": "values#check-the-data",
	"data#go-back-to-earlier-data": "support#roll-back",
	"data#nan-and-infinity-in-old-records": "values#nan-and-infinity-in-old-records",
	"data#what-can-be-saved": "editing#what-can-be-saved",
	"during-commits#what-your-code-must-do": "trades#what-your-code-must-do",
	"editing#how-to-refuse": "drafts#how-to-refuse",
	"editing#large-data": "drafts#large-data",
	"editing#other-profiles-and-calls": "drafts#other-profiles-and-calls",
	"editing#trades-transactions-messages-and-receipts": "drafts#trades-transactions-messages-and-receipts",
	"editing#types": "drafts#types",
	"editing#without-a-draft": "drafts#without-a-draft",
	"guarantees#beside-profilestore": "moving-over#beside-old-servers",
	"guarantees#does-your-game-fit": "ship#does-your-game-fit",
	"guarantees#during-a-commit": "during-commits#limits",
	"guarantees#erasure": "support#what-an-erasure-leaves",
	"guarantees#leaderboards": "leaderboards#limits",
	"guarantees#restores": "support#limits-of-restores",
	"guarantees#shared-keys": "lockless#limits",
	"guarantees#what-tests-them": "internals/cloud#what-tests-each-guarantee",
	"guarantees#what-your-players-get": "ship#what-your-players-get",
	"headless-tests#let-things-go-wrong": "testing#play-your-game",
	"headless-tests#run-your-first-test": "testing",
	"live-check#two-real-servers": "internals/live-check#two-servers-with-players",
	"internals/recovery#wills": "internals/recovery#redo-records",
	"lockless#why-each-update-counts-once": "internals/recovery#transactions",
	"moving-over#converting-records": "importing#from-profilestore-or-lapis",
	"moving-over#from-another-library": "importing#from-another-library",
	"moving-over#from-datastore2": "importing#from-datastore2",
	"moving-over#rules-for-all": "importing#rules-for-all-conversions",
	"moving-over#rules-for-all-conversions": "importing#rules-for-all-conversions",
	"receipts#bindreceipthandler": "recipes#bindreceipthandler",
	"recipes#monitoring-with-alerts": "monitoring#pause-trading-and-send-an-alert",
	"reference#metrics": "monitoring#metrics",
	"sessions#the-lock": "internals/protocol#writes-of-one-session",
	"support#take-back-a-version-with-a-migration": "data#revert-an-update",
	"trades#blocked-profiles": "during-commits#blocked-profiles",
	"trades#how-long-a-trade-takes": "during-commits#if-the-store-fails",
	"trades#recovery": "internals/recovery#trades",
	"trades#trade-or-transaction": "transactions#trade-or-transaction",
	"trades#waits-and-bounds": "during-commits#if-the-store-fails",
	"transactions#when-it-is-interrupted": "internals/recovery#transactions",
	"upgrading#steps": "upgrading#from-the-first-releases",
	"upgrading#stored-formats": "internals/names#earlier-releases",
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
