import { ServiceName } from "../../../kit/cloud/latency";
import { Excuse, EXCUSES } from "../judge/excuses";
import { warnedAt } from "../judge/warnings";
import { PERIOD_SECONDS } from "./game";
import { Ledger, RETRY_SECONDS, Wait } from "./ledger";
import { Program } from "./program";

/** By so many seconds a wait may be longer than the original's. */
const SLACK_SECONDS = 5;
/** A release may take so many seconds longer: tails go first, and a late change takes a second write. */
const SAVE_SECONDS = 2;
/** A key's quota of bytes counts a minute. */
const QUOTA_SECONDS = 60;
/** The longest outage of a key that a wait may meet where the original's call has just got through. */
const MOST_REFUSED_SECONDS = 60;
/** A save, a request, a release, and one more of a server in between. */
const MOST_LARGE_WRITES = 4;
/** After so many seconds ProfileStore takes a lock whose holder does not answer. */
const STEAL_SECONDS = 40;
/** The same from the start of a load, with its first pause. */
const AFTER_CRASH_SECONDS = { ProfileStore: 45, ProfileService: 60 };

/** Loads are ordered by their writes, whose latencies differ by so many seconds. */
const TIE_SECONDS = 0.2;

/** A waiting load uses half of its key's 25 MB of reads a minute. */
const POLL_SECONDS_A_BYTE = 5e-6;

/** What the drop-in has done worse than the original. */
export interface Alarm {
	/** The same in every run of a program. */
	readonly name: string;
	readonly detail: string;
}

/** Compares the answers and waits of one program. What is stored and kept is for the judge of edits to say. */
export class Comparer {
	/** One for each wait that needed it. */
	public readonly excuses = new Array<Excuse>();
	public readonly alarms = new Array<Alarm>();

	public constructor(
		private readonly program: Program,
		private readonly dropIn: Ledger,
		private readonly original: Ledger,
	) {
		const { alarms } = this;
		for (const [id, wait] of dropIn.waits) this.checkWait(id, wait);
		for (const [name, detail] of dropIn.harms) if (!original.harms.has(name)) alarms.push({ name, detail });
		for (const [id, text] of dropIn.things) {
			const wanted = original.things.get(id) ?? text;
			if (text !== wanted) alarms.push({ name: `${id} has changed`, detail: `${text}, not ${wanted}` });
		}
		alarms.sort((a, b) => a.name < b.name);
	}

	/** Whether a server has crashed before this wait, with a player whom only the drop-in had let in. */
	private meetsOwnCrash({ from }: Wait): boolean {
		return [...this.dropIn.waits].some(([id, { server, isServed }]) => {
			const hasCrashed = !server.closing && (server.endedAt ?? math.huge) <= from;
			return id.sub(1, 4) === "join" && isServed && hasCrashed && this.original.waits.get(id)?.isServed === false;
		});
	}

	/** Whether the player's last server has ended while the release was under way: just after the leave, or held up by the quota. */
	private followsCutRelease({ key, from }: Wait): boolean {
		const last = this.dropIn.visitBefore(key, from);
		if (last?.leftAt === undefined) return false;
		const { closing, endedAt = math.huge } = last.server;
		return (!closing && endedAt - last.leftAt < SAVE_SECONDS) || this.dropIn.isHeldUpAtEnd(last);
	}

	/** Whether the player comes from a crash, before which the original's lock was wiped, or taken by a load that was given up. */
	private followsOustedSession({ key, from }: Wait, theirs: Wait): boolean {
		const last = this.dropIn.visitBefore(key, from);
		const ousted = this.original.visitBefore(key, theirs.from);
		if (last === undefined || ousted === undefined) return false;
		if (last.server.closing || (last.server.endedAt ?? math.huge) > from) return false;
		if (ousted.isUnlocked === true) return true;
		const writes = this.original.world.trace.select({ key, op: "UpdateAsync", since: ousted.since });
		const writer = writes.filter(({ wrote, at }) => wrote && at < theirs.from).pop()?.server;
		return [...this.original.waits].some(([id, { key: wanted, server, isServed }]) => {
			const isGivenUp = id.sub(1, 4) === "join" && wanted === key && !isServed;
			return isGivenUp && server !== ousted.server && server.name === writer;
		});
	}

	/** Whether the player comes from a session that only the drop-in had let in. */
	private followsOwnSession({ key, from }: Wait): boolean {
		const joins = [...this.dropIn.waits].filter(
			([id, wait]) => id.sub(1, 4) === "join" && wait.key === key && wait.from < from && wait.isServed,
		);
		const last = joins.sort(([, a], [, b]) => a.from < b.from).pop();
		return last !== undefined && this.original.waits.get(last[0])?.isServed === false;
	}

	/** Whether a load was turned away after another server's had begun at almost the same moment. */
	private hasLostTie({ key, server, from, to }: Wait): boolean {
		if (to !== math.huge) return false;
		return [...this.dropIn.waits].some(([id, other]) => {
			const isRival = id.sub(1, 4) === "join" && other.key === key && other.server !== server;
			return isRival && math.abs(from - other.from) < TIE_SECONDS;
		});
	}

	/** Whether a load was turned away by the request of an older one, whose calls had all failed until this one began. */
	private meetsLateRequest({ key, server, from, to, returnedAt }: Wait): boolean {
		if (to !== math.huge) return false;
		return [...this.dropIn.waits].some(([id, other]) => {
			const isRival = id.sub(1, 4) === "join" && other.key === key && other.server !== server;
			if (!isRival || other.from > from) return false;
			const upTo = math.min(returnedAt!, other.returnedAt ?? math.huge);
			const calls = this.dropIn.world.trace.select({ key, op: "UpdateAsync", since: other.from, upTo });
			const theirs = calls.filter((call) => call.server === other.server.name);
			const before = theirs.filter(({ at }) => at < from);
			const askedAt = theirs.find(({ wrote }) => wrote)?.at ?? math.huge;
			const isLate = askedAt >= from && askedAt - other.from <= MOST_REFUSED_SECONDS + RETRY_SECONDS;
			return isLate && !before.isEmpty() && before.every(({ failure }) => failure !== undefined);
		});
	}

	private checkWait(id: string, wait: Wait): void {
		const { dropIn, original } = this;
		const { library } = this.program;
		const theirs = original.waits.get(id);
		if (theirs?.isServed !== true) return;
		const to = wait.to ?? wait.server.endedAt ?? dropIn.world.now();
		const hasFaults = (of: ServiceName): boolean =>
			dropIn.troubles.some(
				({ service, from, to: over }) => service === of && from < to && over + RETRY_SECONDS > wait.from,
			);
		// The drop-in must not wipe a lock, so it may meet one that the original's player never did.
		const meetsOtherLock =
			this.meetsOwnCrash(wait) ||
			this.followsOwnSession(wait) ||
			this.followsCutRelease(wait) ||
			this.followsOustedSession(wait, theirs) ||
			original.hasWipedLock(theirs, dropIn);
		// Without messages, ProfileStore's holder hears of a join only if it happens to save, and ProfileService's then.
		const isUnheard = library === "ProfileStore" && id.sub(1, 4) === "join" && hasFaults("Messaging");
		const awaitsAutosave = library === "ProfileService" && (id.sub(1, 3) === "buy" || hasFaults("Messaging"));
		const [seconds, wanted] = [to - wait.from, theirs.to! - theirs.from];
		let most = wanted;
		const allow = (applies: boolean, excuse: Excuse, bound: number): void => {
			if (!applies || seconds <= most + SLACK_SECONDS || bound <= most) return;
			most = bound;
			this.excuses.push(excuse);
		};
		const poll = POLL_SECONDS_A_BYTE * (dropIn.mostBytes.get(wait.key) ?? 0);
		allow(this.hasLostTie(wait), EXCUSES.tie, seconds);
		allow(this.meetsLateRequest(wait), EXCUSES.lateRequest, seconds);
		allow(isUnheard, EXCUSES.unheard, STEAL_SECONDS);
		allow(meetsOtherLock, EXCUSES.otherLock, AFTER_CRASH_SECONDS[library] + poll);
		allow(awaitsAutosave, EXCUSES.autosave, most + PERIOD_SECONDS.ProfileService);
		allow(hasFaults("DataStore"), EXCUSES.retry, most + RETRY_SECONDS);
		const hasEscaped = original.failedCalls(theirs.key, theirs.from, theirs.to!).isEmpty();
		const outage = dropIn.refusedFor(wait.key, wait.from, to, hasEscaped);
		allow(true, EXCUSES.refusing, most + math.min(outage, MOST_REFUSED_SECONDS));
		// The drop-in looks before it asks, and polls without waiting for the release.
		allow(true, EXCUSES.slowStore, most + 2 * dropIn.longestDelay(wait.key, wait.from, to));
		allow(dropIn.isThrottled(wait.key, wait.from, to), EXCUSES.quota, most + QUOTA_SECONDS);
		// The original's save has just escaped the change that no record can take.
		const refusedAt = warnedAt(wait.server, wait.from, `"${wait.key}"`, "is larger than a record's") ?? math.huge;
		allow(id.sub(1, 3) === "buy" && refusedAt <= wait.from + wanted + SAVE_SECONDS, EXCUSES.tooLarge, seconds);
		// The original may have lost what makes the record large, or not have stored it yet.
		const ahead = dropIn.largeWrites.filter(
			({ key, at }) => key === wait.key && at > wait.from - QUOTA_SECONDS && at < to,
		);
		const shares = ahead.map(({ share }) => share).sort((a, b) => a > b);
		const minutes = shares.reduce((sum, share, index) => (index < MOST_LARGE_WRITES ? sum + share : sum), 0);
		allow(true, EXCUSES.large, wanted + QUOTA_SECONDS * minutes);
		if (seconds <= most + SLACK_SECONDS) return;
		this.alarms.push({ name: `${id} waits longer`, detail: string.format("%.1f s, not %.1f s", seconds, wanted) });
	}
}
