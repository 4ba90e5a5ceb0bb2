import type { Speed } from "./playback/speeds.ts";

/** A scenario that the page shows. */
export interface ShownCase {
	readonly id: string;
	/** How the list names it. */
	readonly name: string;
	/** What is at stake, as the opening frame says it. */
	readonly danger: string;
	/** How fast it plays unless the viewer chooses. */
	readonly speed: Speed;
	/** Other libraries play the same case, too. */
	readonly isCompared?: true;
}

const interrupted = [
	"its journal",
	"Ann's first save",
	"Ben's first save",
	"the decision",
	"Ann's last save",
	"Ben's last save",
];

/** The cases in the order of the list, by group. */
export const groups: ReadonlyArray<{ readonly title: string; readonly cases: ReadonlyArray<ShownCase> }> = [
	{
		title: "After a crash",
		cases: [
			{
				id: "crash-play-kept",
				name: "Crash: with unsaved coins",
				danger: "Ann's 25 coins are not saved yet, and her server is about to crash.",
				speed: 1,
				isCompared: true,
			},
			{
				id: "crash-fresh-server",
				name: "Crash: no other server runs",
				danger: "Server 1 is about to crash with coins that are not saved yet, and no other server runs.",
				speed: 1,
				isCompared: true,
			},
			{
				id: "crash-in-outage",
				name: "Crash: during a DataStore outage",
				danger: "DataStores are down until Server 1 crashes, and Ann's coins are not saved yet.",
				speed: 4,
				isCompared: true,
			},
			{
				id: "crash-second-player",
				name: "Crash: a friend is back first",
				danger: "Server 1 has crashed with coins that were not saved yet. Ben is back already, Ann is not.",
				speed: 0.25,
			},
			{
				id: "crash-inventory",
				name: "Crash: four players with pets",
				danger: "Server 1 is about to crash, with new pets and gifts that are not saved yet.",
				speed: 1,
			},
			{
				id: "crash-after-many-servers",
				name: "Crash: after 40 earlier servers",
				danger: "40 servers have used the game's MemoryStore before, and now Server 41 is about to crash.",
				speed: 1,
			},
			{
				id: "restart-with-notice",
				name: "Restart: Roblox has announced it",
				danger: "Server 1 is about to be replaced, and all its players move to Server 2 at once.",
				speed: 1,
			},
			{
				id: "close-in-outage",
				name: "Shutdown: during a DataStore outage",
				danger: "Server 1 is about to shut down while DataStores are down.",
				speed: 4,
				isCompared: true,
			},
		],
	},
	{
		title: "From another server",
		cases: [
			{
				id: "other-server-connected",
				name: "Hop: still on the old server",
				danger: "Ann is about to join Server 2, but the newest coins are still on Server 1.",
				speed: 1,
				isCompared: true,
			},
			{
				id: "other-server-save-failed",
				name: "Hop: the leave save failed",
				danger: "Ann is about to leave Server 1, which cannot save the coins.",
				speed: 1,
				isCompared: true,
			},
			{
				id: "other-server-crashed",
				name: "Hop: the server crashed",
				danger: "Server 1 is about to crash while Ann plays there.",
				speed: 1,
				isCompared: true,
			},
			{
				id: "other-server-stalling",
				name: "Hop: the old server cannot save",
				danger: "Server 1 has Ann's newest coins, and can neither save nor log them. Server 2 must not load older data.",
				speed: 4,
				isCompared: true,
			},
		],
	},
	{
		title: "Back on the same server",
		cases: [
			{
				id: "same-server-saving",
				name: "Rejoin: the leave save is running",
				danger: "Ann leaves and comes back while the coins are still being saved.",
				speed: 0.25,
				isCompared: true,
			},
			{
				id: "same-server-save-failed",
				name: "Rejoin: the leave save failed",
				danger: "Ann leaves, the coins are not saved, and Ann comes back.",
				speed: 0.25,
				isCompared: true,
			},
			{
				id: "lost-release-response",
				name: "Rejoin: the save's reply is lost",
				danger: "Ann leaves and comes back, and the server does not know whether the coins are saved.",
				speed: 0.25,
				isCompared: true,
			},
		],
	},
	{
		title: "A trade between two players",
		cases: [
			{
				id: "trade-committed",
				name: "Trade: nothing goes wrong",
				danger: "Ann pays Ben 10 coins in a trade: if only one side were saved, coins would be duplicated or lost.",
				speed: 0.25,
			},
			{
				id: "shop-during-trade",
				name: "Trade: a trader shops meanwhile",
				danger: "Ben has coins for one pet from the shop, and clicks Buy ten times a second during a trade.",
				speed: 0.25,
			},
			{
				id: "gift-during-trade",
				name: "Trade: both give the pet away",
				danger: "Ann sells a pet to Ben. Both try to give it to a friend during the trade, and then all leave.",
				speed: 0.25,
			},
			...interrupted.map((write, index) => ({
				id: `trade-interrupted-${index + 1}`,
				name: `Trade: crash after ${write}`,
				danger: "The server is about to crash in the middle of a trade: coins could be duplicated or lost.",
				speed: 0.25 as const,
			})),
		],
	},
	{
		title: "A player pays into a guild bank",
		cases: [
			{
				id: "transaction-mixed-stores",
				name: "Guild: nothing goes wrong",
				danger: "Ann pays 10 coins into the guild's bank: if only one side were saved, coins would be duplicated or lost.",
				speed: 0.25,
			},
			{
				id: "transaction-crash-before-marker",
				name: "Guild: crash before the decision",
				danger: "The server is about to crash while Ann pays into the guild's bank.",
				speed: 1,
			},
			{
				id: "transaction-crash-after-marker",
				name: "Guild: crash after the decision",
				danger: "The server is about to crash while Ann pays into the guild's bank.",
				speed: 1,
			},
		],
	},
	{
		title: "A limited item",
		cases: [
			{
				id: "limited-drop",
				name: "Drop: a server crashes as it sells",
				danger: "Four players race for three numbered swords, and Server 1 is about to crash before its sale is confirmed.",
				speed: 1,
			},
		],
	},
	{
		title: "Messages and support",
		cases: [
			{
				id: "gift-offline",
				name: "Gift: the friend is offline",
				danger: "Ann sends a free gift of 10 coins to Ben, who is not playing.",
				speed: 0.25,
			},
			{
				id: "gift-elsewhere",
				name: "Gift: the friend plays elsewhere",
				danger: "Ann sends a free gift of 10 coins to Ben, whose data only the other server may change.",
				speed: 1,
			},
			{
				id: "gift-twice-asked",
				name: "Gift: two servers send it",
				danger: "Two servers send the same free gift to Ben: it must arrive only once.",
				speed: 0.25,
			},
			{
				id: "gift-in-crash",
				name: "Gift: the friend's server crashes",
				danger: "Ben gets a free gift of 10 coins, and Server 2 is about to crash before it is saved.",
				speed: 1,
			},
			{
				id: "sale-offline-seller",
				name: "Sale: the seller is offline",
				danger: "Ann buys from Ben, who is not playing: both must change, or neither.",
				speed: 0.25,
			},
			{
				id: "edit-in-play",
				name: "Support: edit an online player",
				danger: "Support changes Ann's coins while Ann plays on another server.",
				speed: 1,
			},
			{
				id: "revert-in-play",
				name: "Support: roll back an online player",
				danger: "Support restores an earlier version while Ann is online: the next save must not overwrite it.",
				speed: 1,
			},
			{
				id: "erase-in-play",
				name: "Support: erase an online player",
				danger: "Ann is erased while online: no save may bring the data back.",
				speed: 1,
			},
		],
	},
];

const all = groups.flatMap(({ cases }) => cases);

/** The case of that id, or the first. */
export function caseOf(id: string | null): ShownCase {
	return all.find((each) => each.id === id) ?? all[0]!;
}
