// The times that another file or another server relies on, in seconds. `test/specs/util/timing.spec.ts` checks how they
// relate. Running servers of earlier releases go by them too.

/** A timer may wake this much early. */
export const MOMENT_SECONDS = 0.01;
/** Between two looks at something on this server that fires no event, such as its request budget. */
export const POLL_SECONDS = 0.25;
/** Every time below allows for answers that take so long. */
export const USUAL_SECONDS = 0.5;
export const DAY_SECONDS = 86_400;
/** Roblox counts its quotas over this time. */
export const WINDOW_SECONDS = 60;

/** The defaults of a driver's options. */
export const DEFAULTS = {
	autosave: 60,
	/** Few enough writes of a shared key for many servers, and little to lose in a crash. */
	flush: 30,
	lockWait: 15,
	lockTtl: 180,
	lockSkew: 60,
};

const [PERIOD, LIFETIME, FLAG] = [3, 10, 6] as const;

/** A server's proof of life (rules 3.1 and 3.2). */
export const HEARTBEAT = {
	period: PERIOD,
	lifetime: LIFETIME,
	/** A lock may say that its holder beats while the last answered heartbeat is younger. */
	flag: FLAG,
	/** A silent server spreads the withdrawal of its flags over this, so that the last has landed when its heartbeat expires. */
	withdrawal: LIFETIME - FLAG - USUAL_SECONDS,
	/** It spreads their return over this. */
	restoration: 10,
	/** Good heartbeats for so long let it claim them again, and judge others. */
	trust: LIFETIME + PERIOD,
	/** After the loss of the map, silence proves nothing for so long. */
	lost: 30,
	/** One ends within its period, with all its tries. */
	call: PERIOD - 0.1,
	/** After one that has failed, another follows. */
	retry: 1,
	/** While MemoryStore is slow, one is at most so late. */
	follow: 0.2,
	/** A server's first loads wait for its first one. Without it, silence proves nothing for their locks. */
	first: 1,
} as const;

/** The proof that a server has stopped (rules 3.3, T4.1 and T4.6). */
export const PROOF = {
	/** Between two polls of its heartbeat. */
	poll: 0.5,
	/** A server without a new heartbeat for so long has missed one. */
	missed: PERIOD + USUAL_SECONDS,
	/** So long after its heartbeat has expired, a living server has withdrawn its flags. */
	withdrawn: 1,
	/** The silence that proves a stop where nothing tells that the map was lost. */
	untold: LIFETIME + 1 + USUAL_SECONDS,
	/** A proof counts for so long after its last poll. */
	fresh: PERIOD,
	/** By so much the latency of a slow service commonly grows before a poll is judged. */
	jitter: 0.15,
	/** A missed heartbeat is found out in this time, the reads included. */
	verdict: 5,
	/** A stop is commonly proved in this time. A load that has met a silent holder waits so much longer. */
	whole: 15,
	/** A sweep waits so long for one. */
	sweep: 20,
};

/** How a lock changes hands between two living servers. */
export const HANDOFF = {
	/** Between two requests of one load. */
	request: 4,
	/** A request, the release and the reply take up to this. */
	handover: 6,
	/** A hint commonly arrives in this time, and its holder saves. */
	hint: 4,
	/** `peek` waits so long for that. */
	peek: 5,
	/** A load over HTTP pauses for so long at most. By then the proof of a stop has woken it. */
	httpPoll: LIFETIME + 2,
	/** A release that takes longer gives the lock up through MemoryStore as well (rule T4a.1). */
	logRelease: 1,
	/** Between two looks of a holder for requests in MemoryStore, and how long those last there. */
	boxPoll: 6,
	box: 30,
	/** Between two tries to subscribe. */
	resubscribe: 10,
};

/** The write-ahead log. */
export const TAILS = {
	/** Each place holds up a save for so long at most (rule T3.3). */
	hold: { primary: 1.2, spill: 5 },
	/** A call of the primary log takes two round trips, and so long at most with all its tries. */
	primaryCall: 6,
	/** Failing generations are reported once the last one that was stored is so old. */
	lasting: 3 * PERIOD + USUAL_SECONDS,
	/** Generations may be missing for so long before their profiles are saved every minute (rule T3.4). */
	grace: 10,
	/** A place that has failed is avoided for so long, as is a lone player's save in place of a generation (rule T5.8). */
	avoid: 30,
	/** Between the writes for a lone player: fewer than 15 a minute. */
	lone: 4.2,
	/** Divided by a server's players: the time between its generations while MemoryStore fails. 7 writes a player-minute. */
	failover: 8.5,
	/** A lone player's save is overdue after this. A data store commonly answers within 0.6 s. */
	directSave: 0.75,
	/** Between two warnings of one cause. */
	warning: 300,
	/** An unchanged primary log is written again after this, in case MemoryStore has lost it; an empty one after the second. */
	refresh: 30,
	emptyRefresh: 3600,
	/** A server leaves its primary log alone for so long once MemoryStore keeps throttling: the game shares that quota. */
	throttled: 12,
	/** A tail that this version of the game refuses waits so long for a server that accepts it (rule T4.4). */
	refused: 600,
	/** A redo record that keeps failing gets its last try after this, which lets the player in within ten minutes (rule E18). */
	failingRedo: 500,
};

/** The sweep of crashed servers' logs (rules T5.10 and T5.13). */
export const SWEEP = {
	/** A server sweeps at a random moment within this time of its start. */
	first: 60,
	/** Between its sweeps, and between its check-ins on the roster. */
	period: 300,
	/** A server is overdue so long after it has missed a check-in. */
	slack: 60,
	/** Each sweep passes over those that are overdue by less than a random part of this, so that few find the same one. */
	spread: 120,
	/** A claim keeps other sweeps away for so long. */
	claim: 120,
	/** A spill stays closed for so long before its locks are taken: its server may live, cut off from both services. */
	grace: 600,
	/** Between two records: a small server may be finishing a large one, on its own request budget. */
	record: 1,
	/** Tails that no server could apply are given up after this. */
	abandon: 30 * DAY_SECONDS,
};

const [LEASE, COORDINATOR] = [10, 60];

/** Trades, transactions and purchases. */
export const COMMIT = {
	/** Changes wait for a commit for so long at most. Without a bound, one failing key would stop all saves (rule E7). */
	hold: 5,
	/** The same while a redo record is impossible, if the commit has spent some of that time behind another. */
	queuedHold: 7,
	/** How long a write of a trade is tried, its decision, and a step of its recovery. */
	write: 15,
	decision: 30,
	recovery: 10,
	/** Between two rounds of tries of a step that edits wait for. */
	round: 3,
	/** Between two questions about an undecided transaction. Until the answer, edits may come that an abort would drop. */
	undecided: 8,
	/** A transaction's lock lasts so long if it does not say so itself. */
	lease: LEASE,
	/** Others give a transaction's coordinator so long to finish, and a closing server so long (rule E14). */
	coordinator: COORDINATOR,
	closing: 12,
	/** A transaction waits so long beyond a lease for its lockless keys, and a flush or fetch so long in all. */
	lockWait: COORDINATOR + 30,
	flushWait: 2 * COORDINATOR,
	/** A commit waits so long for a key's quota: a little more than a write counts against it. */
	keyQuota: WINDOW_SECONDS + 6,
	/** The same for the server's requests. Then it goes ahead: Baton's own have given way, so the game uses them up. */
	budget: 30,
	/** On a busy server, the longest pause before waiting calls start together, and their timeout (rule E27). */
	pacing: 5,
	congestion: 60,
	/** A load waits so long for the markers of its messages. After that those arrive during play. */
	markers: 3,
};

/** Messages to records. */
export const MESSAGES = {
	/** No try of a send begins later than this after the first. */
	lastTry: 60,
	/** A record keeps every id for so long, so that a late try always finds its own. */
	keptId: 600,
	/** Messages wait in a record for so long after its release: its server may take the profile back, after a failed teleport. */
	afterRelease: 60,
	/** A server forwards a kept message for so long after it has last met it. The sender's session meets it at each write. */
	care: 600,
	/** Between two polls of a record with a transaction's message. Commonly its sender has seen to that by the first. */
	poll: 3,
};

/** The flushes of lockless keys (rule 6.6). */
export const FLUSH = {
	/** One may be unanswered for so long before its updates are given up as unknown. */
	unanswered: 3600,
	/** A writer's entry in the record's `Meta.Flushed` is removed only once it is this old. */
	idle: DAY_SECONDS,
	/** A server counts as a writer of the key for so long after its last one. */
	recent: 300,
};

const [DRIVERS, RELEASE] = [28, 8];

/** The end of a server, which Roblox gives 30 s. */
export const SHUTDOWN = {
	/** Each driver has so long: the last answers need the rest. */
	drivers: DRIVERS,
	/** The server waits a little longer, so that each can say what it leaves. */
	server: DRIVERS + 1,
	/** At its start, it waits so long for players who are yet to leave. */
	leavers: 3,
	/** So long before the end it waits no longer for commits: time for a release and three more tries (rule 7.1). */
	release: RELEASE,
	/** Until then, other requests give way to commits (rule E13). */
	commits: DRIVERS - RELEASE,
	/** It waits so long for escrows. The players' next servers settle what is left. */
	escrows: 10,
	/** No pause between two tries is longer. */
	pause: 4,
};
