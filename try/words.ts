/** What the words on the page mean, in one or two sentences for people who have never seen Baton. */
export const meanings = {
	presence:
		"Every few seconds, each server says here that it still runs. When one falls silent, another server may take over its players' data.",
	unsaved:
		"What players have done since the last save. Each server keeps a copy here, outside of itself, so that it is still there after a crash.",
	JobId: "Roblox gives each server a name of its own. These are its first letters.",
	record: "What is saved for good: the name of the data store, then the player's key in it.",
	journal:
		"The note about one trade: who gets what, and whether it is decided. If the server crashes, another one reads the note and finishes the trade.",
	marker: "Says that a change of several records counts. Without it, every one of them stays as it was.",
	shard: "Counts what is sold of a limited item, for all servers. Nobody locks it: one write decides who gets which number.",
	Sold: "How many are sold. The next buyer gets the next number, as long as there is one.",
	Answers:
		"The numbers that buyers were granted. Each stays here at least until its buyer's data have it, so a crash cannot lose it.",
	Paid: "What the player has paid for and not got yet. It is saved with the payment, so any server can give the item or the coins back.",
	Data: "What is saved of this player: coins, items, and the second or the step at which the player last did something.",
	Lock: "The server that may change these data now. No other server may write them.",
	Turn: "Goes up by one each time a server takes these data. A late save from an earlier turn changes nothing.",
	Seq: "The number of the last save in this turn. An older save that arrives late changes nothing.",
	Beats: "Whether the server that has these data tells the others that it still runs.",
	Pending: "New data from a trade that is not decided yet. They count only if the trade does.",
	Pointer: "Where it is written how the open trade ends.",
	Waiting: "Changes that were sent to this player, such as gifts. The player's server adds them to the data.",
	Released: "The lock that was given up last. A server whose save had no answer sees by it that the save has worked.",
	Trades: "Trades that this player has made, so that none of them counts twice.",
	State: "How far the trade has come.",
	Settled: "Who has got what the trade gives them.",
	decided: "Whether the change counts.",
	services:
		"How long Roblox's services take to answer: as long as in Studio, as on Roblox's servers, or hardly any time.",
	run: "Waiting times differ from run to run. The same number always shows the same run.",
	lost: "What the player did right before the crash, and has to do again.",
	trace: "A short name for everything that happened in this run. If two runs have the same name, they were the same.",
} as const;

export type Meaning = keyof typeof meanings;

/** Whether a word has a meaning to show; keys of players have none. */
export function isMeaning(word: string): word is Meaning {
	return word in meanings;
}
