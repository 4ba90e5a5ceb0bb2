import { Platform } from "../platform/platform";
import { invariant } from "../util/diagnostics/invariant";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { Operation } from "../util/threads/operation";
import { Session } from "./session";

/** A key that this server is loading or has open. */
export class Slot<T extends object> {
	/** Undefined until the load has succeeded. */
	public session?: Session<T>;
	/** Wakes the threads that wait for this key's state to change. */
	public readonly changes: ConditionVariable;
	/** The running load. Its `wake` ends the pause before the next try, for example when the lock's holder replies. */
	public load?: Operation;
	/** Called once, when the key becomes free. Must not yield. */
	public onFreed?: () => void;

	public constructor(
		platform: Pick<Platform, "task" | "clock">,
		public readonly key: string,
	) {
		this.changes = new ConditionVariable(platform);
	}
}

/**
 * The keys of one driver that this server is loading or has open.
 *
 * Invariant (rule 2.5): a key has one slot at most, for exactly as long as this server may write it under a session
 * lock.
 */
export class KeySlots<T extends object> {
	private readonly slots = new Map<string, Slot<T>>();
	/** The slots in insertion order, so that iteration is deterministic. */
	private readonly order = new Array<Slot<T>>();
	private readonly freed: ConditionVariable;

	public constructor(private readonly platform: Pick<Platform, "task" | "clock">) {
		this.freed = new ConditionVariable(platform);
	}

	public get(key: string): Slot<T> | undefined {
		return this.slots.get(key);
	}

	public reserve(key: string): Slot<T> {
		invariant(!this.slots.has(key), "a key is open once on a server (rule 2.5)");
		const slot = new Slot<T>(this.platform, key);
		this.slots.set(key, slot);
		this.order.push(slot);
		return slot;
	}

	public free(key: string, slot: Slot<T>): void {
		if (this.slots.get(key) !== slot) return;
		this.slots.delete(key);
		this.order.remove(this.order.indexOf(slot));
		slot.onFreed?.();
		slot.changes.tell();
		this.freed.tell();
	}

	public keys(): ReadonlyArray<string> {
		return this.order.map(({ key }) => key);
	}

	/** Returns a copy of the list, so that callers can free slots while iterating. */
	public all(): ReadonlyArray<Slot<T>> {
		return [...this.order];
	}

	public sessions(): ReadonlyArray<Session<T>> {
		const sessions = new Array<Session<T>>();
		for (const { session } of this.order) if (session !== undefined) sessions.push(session);
		return sessions;
	}

	/** Yields until all slots are free, or until `deadline` on the platform's clock. */
	public waitUntilEmpty(deadline: number): void {
		this.freed.until(() => this.order.isEmpty(), deadline);
	}
}
