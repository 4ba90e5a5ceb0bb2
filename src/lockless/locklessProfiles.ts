import { BatonError } from "../errors";
import { ResolverContext } from "../recovery/context";
import { err, ok, Result } from "../result";
import { Autosave } from "../session/writes/autosave";
import { logWarning } from "../util/diagnostics/warnings";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { deferWithFallback } from "../util/threads/defer";
import { gameCallsOf } from "../util/threads/gameCalls";
import { LocklessHandle } from "./locklessHandle";
import { OpenLockless } from "./openLockless";

/** The lockless profiles of one driver: those that are open, and those that are yet to be flushed for the last time. */
export class LocklessProfiles<T extends object> {
	private readonly open = new Map<string, OpenLockless<T>>();
	/** In the order of their opening. */
	public all: ReadonlyArray<OpenLockless<T>> = [];
	private readonly ended: ConditionVariable;

	public constructor(
		private readonly context: ResolverContext<T>,
		private readonly autosave: Autosave,
	) {
		this.ended = new ConditionVariable(context.store.platform);
	}

	public get(key: string): OpenLockless<T> | undefined {
		const profile = this.open.get(key);
		return profile?.active === true ? profile : undefined;
	}

	/** Returns a new handle for `key`, and opens its profile if necessary. Does not yield. */
	public obtain(key: string, userIds: ReadonlyArray<number> | undefined): LocklessHandle<T> {
		const before = this.get(key);
		if (before !== undefined) return new LocklessHandle(before, userIds);
		const profile: OpenLockless<T> = new OpenLockless(this.context, key, userIds, () => this.forget(profile));
		this.open.set(key, profile);
		this.all = [...this.all, profile];
		this.autosave.add(profile);
		return new LocklessHandle(profile);
	}

	/** Returns the open profiles, oldest first. Does not yield. */
	public profiles(): ReadonlyArray<OpenLockless<T>> {
		return this.all.filter((profile) => profile.active);
	}

	/** Returns an error if a lockless profile prevents loading `key` with a session lock. Does not yield. */
	public takenError(key: string): BatonError | undefined {
		const profile = this.open.get(key) ?? this.all.find((other) => other.key === key);
		if (profile === undefined) return undefined;
		const { name: store } = this.context.store;
		const what = profile.active ? "open" : "being closed";
		const message = `Baton: "${key}" in store "${store}" is ${what} as a lockless profile on this server; close it first`;
		return new BatonError("already_loaded", message, { store, key });
	}

	/** Shortens every profile's retry delays, for a shutdown. Does not yield. */
	public hurry(): void {
		for (const profile of this.all) profile.hurry();
	}

	/** Starts to save every profile's queued updates. Does not yield. */
	public flush(): void {
		for (const { queue } of this.all) queue.keepUp();
	}

	/**
	 * Call this when a shutdown begins. Lockless updates are in no log, so it saves them early. A key that may be large
	 * waits for its final flush, unless releases or the game's writes could use up the request budget: its write quota
	 * may not cover another write from every closing server. Does not yield.
	 */
	public planEarlyFlush(): void {
		const { platform, budget } = this.context.store;
		// Deferred, to include the edits with which the game's shutdown code begins.
		deferWithFallback(platform.task, () => {
			const isShort = budget?.coversReleases(this.all.size()) === false;
			for (const profile of this.all) if (isShort || profile.isKnownSmall()) profile.queue.keepUp();
		});
		gameCallsOf(platform).onceWriting(() => this.flush());
	}

	/** Begins to close every profile. Does not yield. */
	public startClosing(): void {
		this.autosave.stop();
		for (const profile of this.all) this.context.store.platform.task.spawn(() => profile.close());
		this.hurry();
	}

	/** Stops waiting for the profiles' transactions at shutdown. Does not yield. */
	public cut(): void {
		for (const profile of this.all) profile.cut();
	}

	/** Yields until every profile is closed, or `deadline` on the platform's clock has passed. */
	public waitUntilEmpty(deadline: number): void {
		this.ended.until(() => this.all.isEmpty(), deadline);
	}

	/**
	 * Finishes closing. Warns of any keys with unflushed updates, and returns them in a `roblox` error. Does not yield.
	 */
	public closed(): Result<undefined> {
		const { platform, name } = this.context.store;
		const left = this.all.filter((profile) => profile.countQueued() > 0);
		if (left.isEmpty()) return ok(undefined);
		const counts = left.map((profile) => `${profile.key} (${profile.countQueued()})`);
		const message =
			`Baton: driver "${name}" closes with ${left.size()} lockless profiles whose queued ` +
			`updates are not known to be stored: ${counts.join(", ")}. They are lost if the server ` +
			"ends now. Use a transaction for changes that must not be lost.";
		logWarning(platform, "shutdown_unflushed", message, { store: name });
		return err(new BatonError("roblox", message, { store: name, retryable: true }));
	}

	private forget(profile: OpenLockless<T>): void {
		this.autosave.remove(profile);
		if (this.open.get(profile.key) === profile) this.open.delete(profile.key);
		this.all = this.all.filter((other) => other !== profile);
		this.ended.tell();
	}
}
