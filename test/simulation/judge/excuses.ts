/** What the guarantees allow in place of a rule. */
export interface Excuse {
	/** With its bound. The search counts the edits that needed it under this name. */
	readonly name: string;
	/** A part of its line in the manual's limits: `tools/test/judge.test.ts` lists their pages. */
	readonly line: string;
}

/** Every excuse of the judge. */
export const EXCUSES = {
	alone: { name: "a lone player: 5 s", line: "5 s for a player who is alone" },
	slowSave: { name: "a lone player's slow save: 6 s", line: "a lone player's save is not answered" },
	commit: { name: "behind a commit: 7 s, or 9 s for the drop-in", line: "7 s while trades are being stored" },
	size: { name: "tails of over 150 KB: 14 s", line: "the unsaved play exceeds 150 KB" },
	oversize: {
		name: "tails of over 500 KB: 64 s after that profile's last save",
		line: "each once a minute to spare its key's quota",
	},
	ownCommit: {
		name: "on top of a slow commit: 39 s after a failed call",
		line: "and so are commits with edits on top",
	},
	tails: {
		name: "a failed heartbeat or generation: 4 or 5 s after it, 16 s if throttled, and 3 s more for the drop-in",
		line: "write of unsaved play is tried again",
	},
	slowTails: { name: "a save behind slow tails: 14 s more", line: "up to 14 s while they are slow" },
	backlog: {
		name: "a save behind another player's commit: 7 s from its start",
		line: "waits for that commit, up to 7 s",
	},
	budget: { name: "a save that leaves the last requests to commits: 20 s more", line: "saves wait up to 20 s" },
	saves: { name: "a failed save: 35 s after it", line: "Saves are retried at least every 35 s" },
	locked: { name: "a lockless key that others hold: 35 s after a try", line: "or while others hold their key" },
	frozen: { name: "a frozen server: 4 s after it resumes", line: "A server freezes" },
	frozenWill: {
		name: "a freeze from before a will is due until the commit's end: its players' play since the call",
		line: "play that it has not written down is lost",
	},
	lostLock: { name: "a lost lock: until its server's next save", line: "finds that out with its next save" },
	overruled: { name: "an overruled commit: its server's outage", line: "Another server aborts the commit" },
	noWill: {
		name: "a stuck commit that gets no will: its players' play since the call",
		line: "The commit cannot be left to the next server",
	},
	failedWill: {
		name: "a will that is not stored: its players' play since the call",
		line: "The next server cannot store it",
	},
	savedAhead: { name: "a save ahead of failing tails: 16 s after they fail", line: "a save has stopped waiting" },
	tooLarge: { name: "data over 4 MB: that session", line: "A record's data may take 4 MB" },
	missing: {
		name: "MemoryStore has lost the entry, or fails: since the last save",
		line: "MemoryStore loses the unsaved play",
	},
	unread: {
		name: "a taker that cannot read tails: since the last save",
		line: "they ignore a crashed server's unsaved play",
	},
	returned: {
		name: "a holder that returns too late: from 4 s before the taking write",
		line: "from 4 s before another server",
	},
	lateRelease: {
		name: "a failed release that lands after a rejoin: since that rejoin",
		line: "because the release did land",
	},
	overwritten: { name: "an overwrite from outside: since its read", line: "replaces what it has not read" },
	throttled: {
		name: "a join while MemoryStore is throttled: 11 minutes",
		line: "players can wait until their locks expire",
	},
	emptyBudget: {
		name: "a join behind an empty request budget: 60 s more",
		line: "Beyond that Roblox queues requests",
	},
	heldBack: {
		name: "a read that fails in calm: after 20 s of a short request budget",
		line: "the others wait up to 20 s",
	},
	retry: { name: "a wait around faults of the data store: 20 s more", line: "20 s longer around a fault" },
	refusing: {
		name: "a wait while an outage refuses its key: that long more, 60 s at most",
		line: "for an outage that the original's call has just escaped",
	},
	slowStore: { name: "a wait on a slow data store: two of its delays more", line: "two more calls of a slow store" },
	autosave: {
		name: "a wait for ProfileService's autosave: 30 s more",
		line: "30 s longer for ProfileService's autosave",
	},
	unheard: { name: "a join that no message announces: 40 s", line: "40 s without MessagingService" },
	otherLock: {
		name: "a join that meets a lock the original's did not: 45 s or 60 s, and 5 s a megabyte",
		line: "as long as the original after a crash",
	},
	tie: { name: "a load that gives way to an older one: 0.2 s older at most", line: "within 0.2 s of each other" },
	lateRequest: {
		name: "a load that gives way to an older one whose calls had failed: 80 s older at most",
		line: "a load whose calls fail counts from its first write",
	},
	quota: { name: "a wait for a throttled key: 60 s more", line: "a minute longer for a throttled key" },
	large: {
		name: "a wait for a record over 1 MB: 20 s to a minute for each write ahead, 4 at most",
		line: "for the write that asks for the record",
	},
} as const satisfies Record<string, Excuse>;
