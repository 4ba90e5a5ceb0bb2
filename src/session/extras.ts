import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { decide, decidingOf, Decision } from "../util/deciding";
import { NotReturned, Returned } from "../util/noYield";
import { perPlatform } from "../util/perPlatform";
import { CommitSide } from "./commitSide";

/** A session that a commit's function has changed, although the call does not list it. */
export interface Guest {
	readonly side: CommitSide<object>;
	/** Its latest data at the first change. */
	readonly base: object;
	readonly data: object;
	/** Has the game see these data. Undefined if the game changes its tables in place, and so has them for good. */
	readonly show?: (data: object) => void;
}

/** The game's function of a commit, for messages. */
export interface Decider {
	/** As in `a trade's function`. */
	readonly what: string;
	readonly by: Callback;
}

/**
 * Called before each function, with the sessions that it is meant to change. The result is called after it, and adds what has
 * happened to tables that a front end keeps. Neither yields.
 */
export type TableWatch = (extras: Extras, listed: ReadonlyArray<object>, decider: Decider) => () => void;

export const tableWatchOf = perPlatform((): { watch?: TableWatch } => ({}));

/** Collects what the functions of one commit do to other profiles, so that it is stored or undone with them. Nothing here yields. */
export class Extras {
	public guests: ReadonlyArray<Guest> = [];
	/** The guest that was in another commit at the last {@link join}. */
	public blocker?: CommitSide<object>;
	/** Whether the last function has changed a profile that its call does not list. */
	public hasChangedOthers = false;
	private checks = new Array<(hasChangedOthers: boolean) => void>();
	private reserved: ReadonlyArray<CommitSide<object>> = [];
	private undos = new Array<() => void>();
	/** How many of those belong to earlier functions. */
	private kept = 0;
	private steps = new Array<() => BatonError | undefined>();
	private endings = new Array<(isStored: boolean) => void>();

	/** @param markers Those of the commit. Without any, no guest can join. */
	public constructor(
		public readonly platform: Platform,
		public readonly markers: object | undefined,
	) {}

	/** Runs one function, as `noYield` does. Then call {@link collect} and {@link join}, or {@link undoLast}. */
	public decide<R>(listed: ReadonlyArray<object>, decider: Decider, change: () => R): Returned<R> | NotReturned {
		const run = new Run(this);
		this.steps = [];
		this.checks = [];
		this.onUndo(() => (run.isUndone = true));
		const undosBefore = this.undos.size();
		const look = tableWatchOf(this.platform).watch?.(this, listed, decider);
		for (const { show, data } of this.guests) show?.(data);
		const ran = decide(this.platform, run, change);
		// Others see the outcome only with that of the commit.
		for (const { show, side } of this.guests) show?.(side.live.latest);
		look?.();
		this.hasChangedOthers = this.undos.size() > undosBefore;
		for (const check of this.checks) check(this.hasChangedOthers);
		return ran;
	}

	/** `check` is called when the running function has returned. Only then are changes of a front end's tables known. */
	public onReturn(check: (hasChangedOthers: boolean) => void): void {
		this.checks.push(check);
	}

	/** Whether updates of lockless profiles wait for the outcome. */
	public holdsUpdates(): boolean {
		return !this.endings.isEmpty();
	}

	/** Whether the commit has to run by marker, which can be asked also when its sessions are gone (rule E24). */
	public needsMarker(): boolean {
		return !this.guests.isEmpty() || this.holdsUpdates();
	}

	/** Whether a session can be a participant. */
	public admits(side: CommitSide<object>): boolean {
		return side.context.markers === this.markers;
	}

	public guestOf(side: CommitSide<object>): Guest | undefined {
		return this.guests.find((guest) => guest.side === side);
	}

	/** The session is to get these data with the commit. */
	public stage(side: CommitSide<object>, data: object, show?: Guest["show"]): void {
		const { guests } = this;
		const base = this.guestOf(side)?.base ?? side.live.latest;
		this.guests = [...guests.filter((guest) => guest.side !== side), { side, base, data, show }];
		this.onUndo(() => (this.guests = guests));
		show?.(data);
	}

	/** `undo` is called if the function is undone before the commit shows its outcome. */
	public onUndo(undo: () => void): void {
		this.undos.push(undo);
	}

	/** `step` is called if the function's changes are to be kept, and may stage a guest or return why it cannot. */
	public onCollect(step: () => BatonError | undefined): void {
		this.steps.push(step);
	}

	/** `ending` is called once: when the function is undone, or the commit's outcome is known. */
	public onEnd(ending: (isStored: boolean) => void): void {
		const { endings } = this;
		endings.push(ending);
		this.onUndo(() => endings.pop()!(false));
	}

	/** Stages what the last function has done to a front end's tables. Returns why that cannot be stored. */
	public collect(): BatonError | undefined {
		for (const step of this.steps) {
			const problem = step();
			if (problem !== undefined) return problem;
		}
	}

	/** Keeps what the last function has done, and reserves its guests. If one cannot take part, returns that instead. */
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

	/** Undoes the last function, unless it has joined. */
	public undoLast(): void {
		while (this.undos.size() > this.kept) this.undos.pop()!();
	}

	public undoAll(): void {
		this.kept = 0;
		this.undoLast();
	}

	/** The commit is about to show its outcome. From now on it undoes its guests itself. */
	public hand(): void {
		this.undos = [];
		for (const side of this.reserved) side.setPhase("frozen");
	}

	/** The outcome is not known yet. Call the result once it is: {@link end} no longer tells the endings. */
	public postpone(): (isStored: boolean) => void {
		const { endings } = this;
		this.endings = [];
		return (isStored) => {
			for (const ending of endings) ending(isStored);
		};
	}

	/** The commit's call answers. `isStored`: it is committed, or may be. Only the first call counts. */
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

/** Those of the commit whose function is running. */
export function extrasOf(platform: Platform): Extras | undefined {
	const { now } = decidingOf(platform);
	return now instanceof Run ? now.extras : undefined;
}
