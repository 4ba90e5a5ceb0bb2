/** What the words on the page mean, in one or two sentences for people who have never seen Baton. */
export const meanings = {
	presence:
		"Each server writes a heartbeat to MemoryStore every 3 seconds. When one expires, other servers may take its session locks.",
	unsaved:
		"The players' changes since their last saves. Each server writes them here every 3 seconds, so that they survive a crash.",
	JobId: "The first characters of the server's JobId.",
	record: "What the DataStore holds under one key.",
	journal:
		"A trade's journal says who gets what, and whether the trade is committed. After a crash, the next server reads it and finishes the trade.",
	marker: "Commits a transaction. Without it, none of the transaction's records changes.",
	shard: "Counts the sales of a limited item across all servers. It has no lock: one write decides who gets each serial number.",
	Sold: "How many are sold. The next buyer gets the next number, as long as there is one.",
	Answers:
		"The serial numbers granted to buyers. Each stays here until it is saved in the buyer's data, so a crash cannot lose it.",
	Paid: "What the player has paid for but not yet received. It is saved with the payment, so any server can deliver or refund it.",
	Data: "The player's saved data: coins, items, and the time or step of their last action.",
	Lock: "The session lock. Only this server may save the data.",
	Turn: "Increases each time a server takes the session lock. A late save from an earlier turn changes nothing.",
	Seq: "The number of the last save in this turn. An older save that arrives late changes nothing.",
	Beats: "Whether the server that holds the lock is sending heartbeats.",
	Pending: "New data from an unfinished transaction. It is applied only if the transaction commits.",
	Pointer: "The journal that decides this player's unfinished trade.",
	Waiting: "Changes that were sent to this player, such as gifts. The player's server adds them to the data.",
	Released: "The last lock that was released. It tells a server whose final save timed out that the save succeeded.",
	Trades: "The ids of this player's trades, so that none is applied twice.",
	State: "Whether the trade is preparing, committed or aborted.",
	Settled: "The players whose records already have the trade's result.",
	decided: "Whether the transaction committed.",
	services: "The latency of Roblox's services: as in Studio, as on Roblox's servers, or almost none.",
	run: "Waiting times differ from run to run. The same number always shows the same run.",
} as const;

export type Meaning = keyof typeof meanings;

/** Whether a word has a meaning to show; keys of players have none. */
export function isMeaning(word: string): word is Meaning {
	return word in meanings;
}
