import { Handoff } from "../handoff/handoff";
import { Platform } from "../platform/platform";
import { checkKey } from "../backend/limits";
import { KeySlots } from "../session/keySlots";
import { Session } from "../session/session";

/** How many ended locks a driver remembers, so that a late request for one is answered without asking the store. */
const REMEMBERED_TOKENS = 500;

/** What release requests need of their driver. */
export interface RequestsContext<T extends object> {
	readonly name: string;
	readonly platform: Pick<Platform, "task">;
	readonly slots: KeySlots<T>;
	readonly handoff: Handoff;
	/** Ends the session of the profile's player, and releases the profile. `isForNobody` as in the request. */
	readonly handOver: (session: Session<T>, isForNobody: boolean) => void;
	/**
	 * Clears a lock of this server under a token that nothing here owns; yields until that is answered or has failed.
	 * Returns whether it was there, or may have been.
	 */
	readonly clearOrphan: (key: string, token: string) => boolean;
}

/** A request that waits for its key to be free. */
interface Waiting {
	readonly requester: string;
	readonly token: string | undefined;
	readonly isForNobody: boolean;
}

/**
 * The holder's side of handoff: what other servers ask for is released, and they hear of it. A request names the lock
 * that it saw, so one that comes late, twice or for a session that is long over ends nothing.
 */
export class ReleaseRequests<T extends object> {
	/** By key: who asked for it while it could not be given up. */
	public readonly waiting = new Map<string, ReadonlyArray<Waiting>>();
	/** Who asked for a lock that is being looked for on the record, by its token. */
	private readonly checking = new Map<string, ReadonlyArray<string>>();
	/** By token: how often each server has asked for it since. */
	private readonly ended = new Map<string, Map<string, number>>();
	private endedInOrder: Array<string> = [];

	public constructor(private readonly context: RequestsContext<T>) {}

	/** Another server asks for a key. `isForNobody`: the player of the key has not joined there. May yield. */
	public receive(key: string, requester: string, token: string | undefined, isForNobody: boolean): void {
		// Such a key was never loaded, and the store would refuse to look.
		if (checkKey(this.context.name, key) !== undefined) return;
		const request: Waiting = { requester, token, isForNobody };
		const slot = this.context.slots.get(key);
		if (slot === undefined) return this.answerFreed(key, requester, token);
		const { session } = slot;
		if (session === undefined) return this.record(key, request);
		const isLeaving = session.state.kind === "leaving";
		// If the player came back and left again, the record may still have the earlier lock.
		const isMeant =
			token === undefined || session.lock.token() === token || (isLeaving && session.lock.owns(token));
		if (!isMeant) {
			// Under an earlier token of this very profile its lock may still be on the record, and is not to be cleared.
			if (session.lock.owns(token)) this.reply(key, requester);
			else this.answerFreed(key, requester, token);
			return;
		}
		// Whoever takes it over has to have it in hand before it can be taken away.
		if (session.state.kind === "returning") return this.record(key, request);
		if (isLeaving) {
			this.record(key, request);
			session.writes.queue.hurry();
			return this.giveUp(session);
		}
		// Without a token it may be about any session, so it ends none.
		if (token === undefined) return;
		this.record(key, request);
		if (session.profile.player !== undefined) this.context.handOver(session, isForNobody);
		else session.requestRelease(requester);
		this.giveUp(session);
	}

	/** A load of the key has settled: who asked meanwhile is answered, or acted for. Does not yield. */
	public settled(key: string): void {
		const waiting = this.waiting.get(key);
		if (waiting === undefined) return;
		this.waiting.delete(key);
		for (const { requester, token, isForNobody } of waiting) {
			this.context.platform.task.spawn(() => this.receive(key, requester, token, isForNobody));
		}
	}

	/** A lock of this server is no more: everyone who asked for the key hears of it. Does not yield. */
	public lockEnded(key: string, token: string): void {
		if (!this.ended.has(token)) {
			this.ended.set(token, new Map());
			this.endedInOrder.push(token);
			if (this.endedInOrder.size() > REMEMBERED_TOKENS) this.ended.delete(this.endedInOrder.shift()!);
		}
		this.answer(key);
	}

	/** If the release of a profile fails or hangs, gives its lock up through MemoryStore. Yields. */
	private giveUp(session: Session<T>): void {
		if (session.lock.giveUp()) this.answer(session.key, true);
	}

	/** Tells everyone who asked for the key that it is free. `isReleaseLogged`: given up through MemoryStore. Does not yield. */
	private answer(key: string, isReleaseLogged = false): void {
		const waiting = this.waiting.get(key) ?? [];
		this.waiting.delete(key);
		for (const { requester } of waiting) this.reply(key, requester, isReleaseLogged);
	}

	/**
	 * The key is not held here under that token: says so, once no lock of this server can be left under it. Of a lock that
	 * has ended it is said at once; that it is on the record again, since its acquire landed twice, is the exception.
	 */
	private answerFreed(key: string, requester: string, token: string | undefined): void {
		if (token === undefined) return this.reply(key, requester);
		const requests = this.ended.get(token);
		const hasEnded = requests !== undefined;
		if (hasEnded) {
			this.reply(key, requester);
			const count = (requests.get(requester) ?? 0) + 1;
			requests.set(requester, count);
			// A load that cannot read a large record keeps asking, and a look each time would use up the reads that it waits for.
			const isPowerOfTwo = (count & (count - 1)) === 0;
			if (!isPowerOfTwo) return;
		}
		const asking = this.checking.get(token);
		if (asking !== undefined) {
			if (!asking.includes(requester)) this.checking.set(token, [...asking, requester]);
			return;
		}
		this.checking.set(token, [requester]);
		const wasThere = this.context.clearOrphan(key, token);
		const requesters = this.checking.get(token) ?? [];
		this.checking.delete(token);
		if (hasEnded && !wasThere) return;
		for (const each of requesters) this.reply(key, each);
	}

	private record(key: string, request: Waiting): void {
		const before = this.waiting.get(key) ?? [];
		if (before.some(({ requester, token }) => requester === request.requester && token === request.token)) return;
		this.waiting.set(key, [...before, request]);
	}

	/** A message that hangs holds up nothing. Does not yield. */
	private reply(key: string, requester: string, isReleaseLogged = false): void {
		this.context.platform.task.spawn(() =>
			this.context.handoff.reply(this.context.name, key, requester, isReleaseLogged),
		);
	}
}
