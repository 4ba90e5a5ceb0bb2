import { timeoutOf } from "../../../src/backend/timeouts";
import { staleAfter } from "../../../src/record/ownership";
import { StoredLock } from "../../../src/record/types";
import {
	COMMIT,
	DEFAULTS,
	FLUSH,
	HANDOFF,
	HEARTBEAT,
	MESSAGES,
	PROOF,
	SHUTDOWN,
	SWEEP,
	TAILS,
	USUAL_SECONDS,
	WINDOW_SECONDS,
} from "../../../src/util/timing";

const FRAME_SECONDS = 1 / 60;

const STALE = staleAfter({ Presence: true } as StoredLock, {
	ttlSeconds: DEFAULTS.lockTtl,
	skewSeconds: DEFAULTS.lockSkew,
});

/** What rests on each, and two times of which the first must not exceed the second. */
const RELATIONS: ReadonlyArray<readonly [what: string, least: number, max: number]> = [
	[
		"rule 3.1: a silent server has withdrawn its flags when its heartbeat expires",
		HEARTBEAT.flag + HEARTBEAT.withdrawal + USUAL_SECONDS,
		HEARTBEAT.lifetime,
	],
	[
		"rule 3.1: so it has before a proof, if each of those writes waits for the entry",
		HEARTBEAT.flag + HEARTBEAT.withdrawal + TAILS.hold.primary,
		HEARTBEAT.lifetime + PROOF.withdrawn,
	],
	["rule 3.5: the slowest heartbeat that counts keeps the flags", HEARTBEAT.period + HEARTBEAT.call, HEARTBEAT.flag],
	["a heartbeat ends before the next begins", HEARTBEAT.call, HEARTBEAT.period],
	["rule T4.1: a living server never seems to miss a heartbeat", HEARTBEAT.period + USUAL_SECONDS, PROOF.missed],
	[
		"rule T4.6: without news of a lost map, a proof outlasts every flag",
		HEARTBEAT.lifetime + PROOF.withdrawn,
		PROOF.untold,
	],
	[
		"rule 3.2: a server judges only once it would have noticed a lost map",
		HEARTBEAT.lifetime + HEARTBEAT.period,
		HEARTBEAT.trust,
	],
	["rule 3.2: a lost map proves nothing until all have beaten or withdrawn", PROOF.untold, HEARTBEAT.lost],
	["rule 3.3: a proof lapses before flags can return", PROOF.fresh, HEARTBEAT.trust],
	["a watch confirms its proof before that lapses", 2 * (PROOF.poll + 2 * USUAL_SECONDS), PROOF.fresh],
	[
		"a crashed server's player gets in with one join",
		HEARTBEAT.lifetime + PROOF.withdrawn + 4 * USUAL_SECONDS,
		DEFAULTS.lockWait,
	],
	["a join has time for a second request", HANDOFF.request + HANDOFF.handover, DEFAULTS.lockWait],
	["a holder finds a request before that expires", HANDOFF.boxPoll + USUAL_SECONDS, HANDOFF.box],
	["rule T3.4: saves keep a lock without heartbeats fresh", TAILS.grace + 2 * DEFAULTS.autosave, DEFAULTS.lockTtl],
	["failing tails are reported before saves make up for them", TAILS.lasting, TAILS.grace],
	["rule T5.10: a sweep's grace leaves every lock stale", STALE, SWEEP.grace],
	["rule T4.4: a refused tail waits for a sweep of every server", SWEEP.period + SWEEP.first, TAILS.refused],
	[
		"a crashed server is cleared away within 30 minutes",
		2 * SWEEP.period + SWEEP.slack + SWEEP.spread + SWEEP.grace + 2 * SWEEP.first,
		30 * 60,
	],
	[
		"rule E14: a closing server outwaits a commit behind a full backlog",
		COMMIT.queuedHold + TAILS.hold.spill,
		COMMIT.closing,
	],
	["rule E14: and still has the time for its own flush", COMMIT.closing, SHUTDOWN.commits],
	["rule E5: a lease outlasts the wait for a commit's turn", COMMIT.queuedHold, COMMIT.lease],
	["a flush outwaits every transaction", COMMIT.lease + COMMIT.coordinator, COMMIT.flushWait],
	["a transaction outwaits another", COMMIT.coordinator, COMMIT.lockWait],
	["rule E13: a commit outwaits a key's quota", WINDOW_SECONDS, COMMIT.keyQuota],
	["rule E13: and the requests that give way", SHUTDOWN.commits, COMMIT.budget],
	[
		"rule 7.1: a closing server has four tries for a release",
		1 + 2 + SHUTDOWN.pause + USUAL_SECONDS,
		SHUTDOWN.release,
	],
	["a late try of a send finds its id", MESSAGES.lastTry + 2 * timeoutOf("nobody"), MESSAGES.keptId],
	["rule 6.6: a writer has given a flush up long before its entry goes", 2 * FLUSH.unanswered, FLUSH.idle],
	[
		"two saves that hang leave a join the time for a third",
		timeoutOf("save") + timeoutOf("save", 0, { timeouts: 1 }) + 3,
		DEFAULTS.lockWait,
	],
	["a load over HTTP pauses until a stop is proved", HEARTBEAT.lifetime + PROOF.withdrawn, HANDOFF.httpPoll],
	["each driver ends before the server does", SHUTDOWN.drivers + FRAME_SECONDS, SHUTDOWN.server],
	["the server ends within the promised 28 s", SHUTDOWN.server + FRAME_SECONDS, 28],
	["rule 7.4: players leave within the grace period", SHUTDOWN.leavers, SHUTDOWN.grace],
	["rule 7.4: which ends before commits are cut", SHUTDOWN.grace, SHUTDOWN.commits],
];

export = () => {
	for (const [what, least, max] of RELATIONS) {
		it(what, () => assert(least <= max, `${least} s exceed ${max} s`));
	}
};
