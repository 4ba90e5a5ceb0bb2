import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { decide, decidingOf, Decision } from "../util/deciding";
import { NotReturned, Returned } from "../util/noYield";
import { perPlatform } from "../util/perPlatform";
import { CommitSide } from "./commitSide";

/**
 * A session that the function of a trade or transaction has edited, although it was not passed to that call. It joins
 * the commit as a guest (rule E24).
 */
export interface Guest {
	readonly side: CommitSide<object>;
	/** The session's data before the function first edited it. */
	readonly base: object;
	readonly data: object;
	/**
	 * Sets the data that the game sees. Undefined for a drop-in profile, whose tables the game has already changed in
	 * place.
	 */
	readonly show?: (data: object) => void;
}

/** Identifies the game's function of a commit in warnings and errors. */
export interface Decider {
	/** A description, such as `a trade's function`. */
	readonly what: string;
	readonly by: Callback;
}

/**
 * Watches drop-in profiles during a commit's function. It is called before the function, with the listed sessions. The
 * callback that it returns is called afterwards, and adds changes to other profiles to `extras`. Neither yields.
 */
export type TableWatch = (extras: Extras, listed: ReadonlyArray<object>, decider: Decider) => () => void;

export const tableWatchOf = perPlatform((): { watch?: TableWatch } => ({}));

/**
 * Collects what a commit's functions do to profiles that the call does not list. No method yields.
 *
 * Invariant (rule E24): each such change is stored with the commit, or undone with it.
 */
export class Extras {
	public guests: ReadonlyArray<Guest> = [];
	/** The session that made the last {@link join} fail, because it was busy in another commit. */
	public blocker?: CommitSide<object>;
	/** True if the last function changed a profile that its call does not list. */
	public hasChangedOthers = false;
	private checks = new Array<(hasChangedOthers: boolean) => void>();
	private reserved: ReadonlyArray<CommitSide<object>> = [];
	private undos = new Array<() => void>();
	/**
	 * When several calls share one commit, this many entries of `undos` belong to earlier calls, and must survive a
	 * rollback of the current one.
	 */
	private kept = 0;
	private steps = new Array<() => BatonError | undefined>();
	private endings = new Array<(isStored: boolean) => void>();

	/**
	 * @param markers The store that holds the commit's outcome. Another session can join only if its driver uses the
	 * same store.
	 */
	public constructor(
		public readonly platform: Platform,
		public readonly markers: object | undefined,
	) {}

	/**
	 * Runs the game's function of a commit without letting it yield, and records which profiles outside `listed` it
	 * changes. Afterwards, keep those changes with {@link collect} and {@link join}, or discard them with
	 * {@link undoLast}.
	 */
	public decide<R>(listed: ReadonlyArray<object>, decider: Decider, change: () => R): Returned<R> | NotReturned {
		const run = new Run(this);
		this.steps = [];
		this.checks = [];
		this.onUndo(() => (run.isUndone = true));
		const undosBefore = this.undos.size();
		const afterWatch = tableWatchOf(this.platform).watch?.(this, listed, decider);
		for (const { show, data } of this.guests) show?.(data);
		const ran = decide(this.platform, run, change);
		// Restore the old data of the unlisted profiles for now. Other code must see their new data only together with
		// the commit's outcome.
		for (const { show, side } of this.guests) show?.(side.live.latest);
		afterWatch?.();
		this.hasChangedOthers = this.undos.size() > undosBefore;
		for (const check of this.checks) check(this.hasChangedOthers);
		return ran;
	}

	/** Calls `check` after the running function has returned. Only then are its changes to drop-in profiles known. */
	public onReturn(check: (hasChangedOthers: boolean) => void): void {
		this.checks.push(check);
	}

	/** Returns true if updates of lockless profiles are waiting for the commit's outcome. */
	public holdsUpdates(): boolean {
		return !this.endings.isEmpty();
	}

	/**
	 * Returns true if the commit must store its outcome in a transaction marker, because something needs that outcome
	 * after the sessions have ended (rule E24).
	 */
	public needsMarker(): boolean {
		return !this.guests.isEmpty() || this.holdsUpdates();
	}

	/**
	 * Returns true if the session's driver stores transaction outcomes in the same store as this commit, so that it can
	 * take part.
	 */
	public accepts(side: CommitSide<object>): boolean {
		return side.context.markers === this.markers;
	}

	public guestOf(side: CommitSide<object>): Guest | undefined {
		return this.guests.find((guest) => guest.side === side);
	}

	/** Adds an unlisted session to the commit, which will store `data` for it. */
	public stage(side: CommitSide<object>, data: object, show?: Guest["show"]): void {
		const { guests } = this;
		const base = this.guestOf(side)?.base ?? side.live.latest;
		this.guests = [...guests.filter((guest) => guest.side !== side), { side, base, data, show }];
		this.onUndo(() => (this.guests = guests));
		show?.(data);
	}

	/** Calls `undo` if the running function is rolled back before the commit shows its outcome. */
	public onUndo(undo: () => void): void {
		this.undos.push(undo);
	}

	/**
	 * Calls `step` if the function's changes are kept. It may add a guest, or return an error that stops the commit.
	 */
	public onCollect(step: () => BatonError | undefined): void {
		this.steps.push(step);
	}

	/** Calls `ending` once: when the function is rolled back, or when the commit's outcome is known. */
	public onEnd(ending: (isStored: boolean) => void): void {
		const { endings } = this;
		endings.push(ending);
		this.onUndo(() => endings.pop()!(false));
	}

	/** Adds the last function's changes to drop-in profiles. Returns an error if they cannot be stored. */
	public collect(): BatonError | undefined {
		for (const step of this.steps) {
			const problem = step();
			if (problem !== undefined) return problem;
		}
	}

	/**
	 * Keeps the last function's changes, and reserves the unlisted sessions that it edited. If one of them cannot take
	 * part, returns that session instead.
	 */
	public join(): CommitSide<object> | undefined {
		for (const { side, base } of this.guests) {
			if (this.reserved.includes(side)) continue;
			if (side.reserveError() !== undefined) return side;
			if (!side.reserve()) return (this.blocker = side);
			const { reserved } = this;
			this.reserved = [...reserved, side];
			this.onUndo(() => {
				this.reserved = reserved;
				side.unreserve();
			});
			side.setPhase("deciding");
			if (side.live.latest !== base) return side;
		}
		this.kept = this.undos.size();
	}

	/** Rolls back the last function, unless {@link join} has kept its changes. */
	public undoLast(): void {
		while (this.undos.size() > this.kept) this.undos.pop()!();
	}

	public undoAll(): void {
		this.kept = 0;
		this.undoLast();
	}

	/**
	 * Passes responsibility for rolling back the unlisted sessions to the `Commit`. Call this before the game sees the
	 * outcome.
	 */
	public hand(): void {
		this.undos = [];
		for (const side of this.reserved) side.setPhase("frozen");
	}

	/**
	 * For a commit whose outcome is still unknown, stops {@link end} from calling the `onEnd` callbacks. Returns a
	 * function that calls them, for when the outcome is known.
	 */
	public postpone(): (isStored: boolean) => void {
		const { endings } = this;
		this.endings = [];
		return (isStored) => {
			for (const ending of endings) ending(isStored);
		};
	}

	/**
	 * Frees the unlisted sessions when the commit's call returns. `isStored` means it is committed, or may be. Later
	 * calls do nothing.
	 */
	public end(isStored: boolean): void {
		this.undoAll();
		const [reserved, tell] = [this.reserved, this.postpone()];
		this.reserved = [];
		for (const side of reserved) side.unreserve();
		tell(isStored);
	}
}

class Run implements Decision {
	public isUndone = false;

	public constructor(public readonly extras: Extras) {}
}

/** Returns the `Extras` of the commit whose function is running, if any. */
export function extrasOf(platform: Platform): Extras | undefined {
	const { now } = decidingOf(platform);
	return now instanceof Run ? now.extras : undefined;
}
