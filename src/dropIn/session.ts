import {
	Carried,
	Checkpoint,
	decide,
	decidingOf,
	FrontSession,
	LateChanges,
	OpenRequests,
	sameData,
	SignalConnection,
	TIMES,
	valueOf,
	Waiter,
	withWholeLists,
} from "../frontEnd/entry";
import { Emitter } from "./emitter";
import { LateFields, SessionChanges } from "./lateFields";
import { Library } from "./library";
import { Author, Overwrites } from "./overwrites";
import { Stored } from "./rawStore";
import { RemovedFields } from "./removedFields";
import { Saves } from "./saves";
import { Scanned, Scanner, scannerOf } from "./scanner";
import { Snapshots, Tables } from "./snapshots";
import { LastSaveReason } from "./storeTypes";
import { Watch } from "./watches";

const ON_SAVE_WARNING =
	"Baton: a profile with an OnSave listener may be incomplete between saves, so a crash loses its play since the last " +
	'save. If the listener may run every 3 s, call ProfileStore.SetConstant("ON_SAVE_BEFORE_SCAN", 1). ' +
	"Do not set it if OnAfterSave undoes the listener's change, since that fires only after real saves";

const ESCROW_WARNING =
	"Baton: an escrow changes a profile that has an OnSave listener. If that listener overwrites what take, give or refund " +
	"change, it undoes payments and goods: keep those fields in Data alone, or take them over in the store's OnEscrow";

const ESCROW_CURE = "Take Data over into that copy in the store's OnEscrow, or keep the field in Data alone";

/** Seconds after its call in which a game's changes are in a save for certain: the quickest read of a record in Studio. */
const LATE_SECONDS = 0.075;
/** Less than any frame. */
const POLL_SECONDS = 0.001;
/** Seconds that a save waits for listeners that yield. The originals commonly read `Data` after as long. */
const LISTENER_SECONDS = 0.2;
/** The same for a trade, which must not begin on half of what they write. */
const TRADE_LISTENER_SECONDS = 2;

/** The profile that the game holds, as its session sees it. No method yields. */
export interface SessionHost extends Tables {
	readonly profile: object;
	/** Whether the game listens to what comes before each save, or after each. */
	listens(when: "before" | "after"): boolean;
	/** Puts back the tables that `data` and `fields` have returned. */
	assign(data: unknown, fields: Carried): void;
	/** Whether a listener of `beforeSave` or `beforeLastSave` has yielded and is not done. */
	isFilling(): boolean;
	/** Whether the game may be waiting for the next autosave. */
	awaitsSave(): boolean;
	beforeSave(): void;
	beforeLastSave(reason: LastSaveReason): void;
	/** `lostTo`: the record, if the session has lost it. */
	onEnded(lostTo?: Stored): void;
	/** A write was answered with this record. */
	refresh(stored: Stored, isLast: boolean): void;
	/** As `Saver.tell`. */
	afterSave(connectedBy?: number): void;
}

export interface SessionContext {
	readonly library: Library;
	readonly core: FrontSession;
	readonly store: string;
	readonly watch: Watch;
	readonly lateFields: LateFields;
	readonly onEscrow: Emitter<[unknown]>;
	readonly onClosed: () => void;
}

/**
 * `dismissed`: ended by a function that may yet be undone. `parting`: the listeners of the last save run. `ended`: over for
 * the game, with the last scan to come. `releasing`: the core gives the lock up.
 */
type Phase = "active" | "dismissed" | "parting" | "ended" | "releasing" | "closed";

/** Joins tables that the game changes in place to a driver's session. */
export class Session implements Scanned {
	/** The record as of the load, with the tables for the game as `Data`. */
	public readonly loaded: Stored;
	public readonly core: FrontSession;
	private phase: Phase = "active";
	private readonly scanner: Scanner;
	private readonly snapshots: Snapshots;
	private readonly changes: SessionChanges;
	private readonly overwrites: Overwrites;
	private readonly removedFields: RemovedFields;
	private readonly saves: Saves;
	private readonly late: LateChanges;
	private readonly closed: Waiter<true>;
	private host!: SessionHost;
	private connections: ReadonlyArray<SignalConnection> = [];
	/** The last pass that a save waits for. */
	private savePass = 0;
	private timer?: thread;

	public constructor(private readonly context: SessionContext) {
		const { library, core, watch, store } = context;
		const { platform } = library;
		// The data come from the snapshots.
		const record = withWholeLists({ ...watch.stored!.record, Data: undefined });
		this.core = core;
		this.closed = new Waiter(platform);
		this.scanner = scannerOf(platform);
		this.snapshots = new Snapshots(core, record, platform, library.reporter(store, core.profile.key));
		this.loaded = { record: { ...record, Data: this.snapshots.open() }, info: watch.stored!.info };
		this.changes = new SessionChanges(context.lateFields, this.snapshots.data);
		const name = { store, key: core.profile.key };
		this.overwrites = new Overwrites(platform, name);
		this.removedFields = new RemovedFields(library, name);
		this.saves = new Saves(platform, {
			write: (heardAt) => this.write(heardAt),
			tell: (connectedBy) => {
				this.removedFields.forget();
				this.host.afterSave(connectedBy);
			},
			isActive: () => this.isActive(),
		});
		this.late = {
			exist: () => pcall(() => this.snapshots.isBehind(this.host))[1] === true,
			take: () => {
				const askedBy = platform.clock() - LATE_SECONDS;
				this.awaitScan();
				// A commit's write answers saves too, and lacks what is scanned after it began.
				if (core.isOpen()) this.saves.cover(askedBy);
			},
		};
	}

	/** What the data store has last answered. */
	public stored(): Stored {
		return this.context.watch.stored!;
	}

	public begin(host: SessionHost): void {
		const { profile } = this.core;
		this.host = host;
		this.connections = [
			profile.onReleaseRequested.connect(() => this.finish("External")),
			profile.onReleased.connect(() => this.close()),
			profile.onLockLost.connect(() => this.close()),
		];
		this.scanner.add(this);
		// Players who arrive together are not saved together.
		this.planSave(1 - this.context.library.platform.random() / 2);
	}

	public isActive(): boolean {
		return this.phase === "active" || this.phase === "parting";
	}

	/** Whether the game's listeners have yet to hear of its end. */
	private owesEnd(): boolean {
		return this.isActive() || this.phase === "dismissed";
	}

	/** Starts a save. Its answer brings new messages. `isAsked`: by the game. Does not yield. */
	public save(isAsked = false): void {
		if (this.phase !== "active" && this.phase !== "dismissed") return;
		this.planSave(1);
		this.fill();
		// The originals make a try for each save, however often the last ones have failed.
		if (this.isActive()) this.core.retrySoon(this.late);
		this.saves.ask(isAsked || this.host.listens("after") || this.isScannedAtSaves());
	}

	/** The record has a new message. Does not yield. */
	public fetchMessages(): void {
		const { name, constants } = this.context.library;
		// ProfileService finds it at its next autosave, and a game without scans relies on those moments.
		if (name === "ProfileStore" || constants.SCAN_BETWEEN_SAVES !== 0) this.save();
	}

	/** A player leaves, and the game has not heard of it yet. Does not yield. */
	public beforeLeave({ UserId }: Player): void {
		const { host } = this;
		const isInKey = this.core.profile.key.match(`%f[%d]${math.abs(UserId)}%f[%D]`)[0] !== undefined;
		const { UserIds } = host.fields();
		const isOwn = isInKey || (typeIs(UserIds, "table") && UserIds.includes(UserId));
		if (!isOwn) return;
		if (this.awaitsLeave()) this.changes.leaving(this.snapshots.peek(host), false);
		if (this.phase === "active") this.expectWriter("end");
	}

	private awaitsLeave(): boolean {
		return this.phase === "active" && !this.changes.isLeaving() && !this.isScannedAtSaves();
	}

	/** Ends the session for the game at once, and starts the last save. Does not yield. */
	public finish(reason: LastSaveReason): void {
		if (this.phase !== "active") return;
		const { platform } = this.context.library;
		const { clock, task: taskLibrary } = platform;
		if (decidingOf(platform).now !== undefined) {
			// An undo must take back what the function has done, and nothing that the listeners of the end do.
			this.phase = "dismissed";
			taskLibrary.defer(() => {
				if (this.phase !== "dismissed") return;
				this.phase = "active";
				this.finish(reason);
			});
			return;
		}
		// The game may have filled `Data` for its own call.
		if (this.awaitsLeave()) this.changes.leaving(this.snapshots.peek(this.host), reason === "Manual");
		// No pass scans it while a listener yields, and one that comes then must not take half of a gift.
		if (this.core.takesChanges() && !this.isScannedAtSaves() && !this.host.listens("before"))
			this.snapshots.take(this.host);
		this.phase = "parting";
		this.fill();
		this.expectWriter("end");
		this.host.beforeLastSave(reason);
		this.phase = "ended";
		this.host.onEnded();
		const endedAt = clock();
		// Games change `Data` right after `EndSession`, and the originals store that.
		taskLibrary.delay(0, () => {
			this.awaitScan();
			if (this.phase !== "ended") return;
			this.snapshots.seal();
			this.awaitLateChanges(endedAt);
			if (this.phase === "ended" && this.late.exist()) this.awaitScan();
			if (this.phase !== "ended") return;
			this.phase = "releasing";
			this.core.release(this.late);
		});
	}

	/** Ends the session without a last scan: the game's tables show a trade that is not stored. Does not yield. */
	public abandon(): void {
		const owesEnd = this.owesEnd();
		if (this.phase === "closed") return;
		this.phase = "releasing";
		if (owesEnd) this.host.onEnded();
		this.core.release();
	}

	/** Yields until an ended session has begun its release. */
	public awaitReleasing(): void {
		// Not `wait()`: on a platform without frames that takes no time, and the late changes' time would never be over.
		while (this.phase === "dismissed" || this.phase === "ended")
			this.context.library.platform.task.wait(POLL_SECONDS);
	}

	/** Yields until an ended session's release is stored, `seconds` at most. Returns false if it is not. */
	public awaitRelease(seconds: number): boolean {
		this.awaitReleasing();
		if (this.phase !== "releasing") return true;
		this.core.hurry();
		return this.closed.wait(seconds) === true;
	}

	public scan(pass: number): void {
		const { host, snapshots } = this;
		const { library } = this.context;
		if (!this.core.takesChanges()) return;
		if (pass > this.savePass) {
			if (this.phase === "releasing" || library.constants.SCAN_BETWEEN_SAVES === 0) return;
			if (this.isScannedAtSaves()) {
				library.warnOnce("on_save_unprotected", ON_SAVE_WARNING, { store: this.context.store });
				return;
			}
			if (this.phase === "active" && !host.isFilling()) this.fill();
			if (host.isFilling()) return;
		}
		snapshots.take(host);
		this.lookForOverwrites(snapshots.data);
		if (this.isScannedAtSaves()) return;
		if (this.isActive()) this.changes.scanned(snapshots.data);
		// A listener of each save copies the last actions only now.
		else if (this.changes.isLeaving()) this.changes.ended(snapshots.data, host.listens("before"));
	}

	public commit(): void {
		this.core.commit();
	}

	/** A trade is a save, so a game that completes `Data` for each save does so now. Yields only if its listener does. */
	public completeData(): void {
		if (!this.host.listens("before")) return;
		if (!this.host.isFilling()) this.save(true);
		this.awaitListeners(TRADE_LISTENER_SECONDS);
	}

	/** Has the next pass scan it as for a save. Returns false if `Data` is not complete. */
	public joinTrade(): boolean {
		if (this.host.isFilling()) return false;
		this.savePass = this.scanner.nextPass();
		return true;
	}

	/** Stages the outcome of a trade. Returns false if it is too large. `before` is the snapshot from before it. */
	public scanOutcome(author: Author, before: object): boolean {
		const { host, snapshots } = this;
		snapshots.take(host);
		this.overwrites.note(author, before, snapshots.data);
		if (host.listens("before")) {
			// The trade may have changed what the listener copies. One that yields is too late for it.
			this.save(true);
			if (!host.isFilling()) snapshots.take(host);
			this.lookForOverwrites(snapshots.data);
		}
		return !snapshots.isRefused();
	}

	/** The function of a trade has changed nothing. It may have told a store of the game, which writes `Data` later. */
	public expectNoChange(author: Author): void {
		const { snapshots, host } = this;
		const before = snapshots.data;
		this.context.library.platform.task.delay(LATE_SECONDS, () => {
			if (this.phase === "active") this.overwrites.noteLate(author, before, snapshots.peek(host));
		});
	}

	/** Notes the game's tables as they are now. The game may also assign other ones. */
	public checkpoint(): { readonly changed: () => ReadonlyArray<object>; readonly restore: () => void } {
		const { host } = this;
		const [data, fields] = [host.data(), host.fields()];
		const tables = new Checkpoint([{ data, fields }]);
		const restoreWatch = this.overwrites.checkpoint();
		return {
			// Replacing `Data` or another field changes the profile itself.
			changed: () => (host.data() === data && sameData(host.fields(), fields) ? tables.changed() : [host]),
			restore: () => {
				tables.restore();
				host.assign(data, fields);
				restoreWatch();
			},
		};
	}

	/** Of `Data`. It stays the same table while they do not change. */
	public lastSnapshot(): object {
		return this.snapshots.data;
	}

	/** Of `Data` right after a pass, also if that has left this session out. */
	public currentSnapshot(): object {
		if (!this.isScannedAtSaves()) return this.snapshots.data;
		const snapshot = this.snapshots.peek(this.host);
		this.lookForOverwrites(snapshot);
		return snapshot;
	}

	/** The game's `Data`. */
	public data(): unknown {
		return this.host.data();
	}

	/** As `Snapshots.losses`. */
	public losses(): number {
		return this.snapshots.losses();
	}

	/** The game's tables are as before {@link scanOutcome}. */
	public dropOutcome(): void {
		this.core.unstage();
		this.snapshots.forget();
	}

	/** The open escrow requests that go with the game's tables. */
	public requests(): OpenRequests | undefined {
		return this.snapshots.requests();
	}

	/**
	 * Lets `change` alter `Data` in place, and return the requests that go with it from then on. If it returns none, or throws,
	 * `Data` is as before. `by` is the game's function in it. Does not yield. Throws what it throws.
	 */
	public changeWithRequests(what: string, change: (data: object) => OpenRequests | undefined, by: Callback): void {
		const { host, snapshots } = this;
		const { library, onEscrow } = this.context;
		const { platform } = library;
		if (host.listens("before") && onEscrow.GetListenerCount() === 0)
			library.warnOnce("escrow_on_save", ESCROW_WARNING, { store: this.context.store });
		const data = host.data();
		if (!typeIs(data, "table")) error(`Baton: ${what}: Data of "${this.core.profile.key}" must be a table`, 0);
		const before = snapshots.peek(host);
		this.lookForOverwrites(before);
		const checkpoint = new Checkpoint([data]);
		const decision = { isUndone: false };
		const ran = decide(platform, decision, () => change(data));
		if (ran.ok && ran.value !== undefined) {
			snapshots.setRequests(ran.value);
			this.overwrites.note({ what, by, cure: ESCROW_CURE }, before, snapshots.peek(host));
			return onEscrow.fire(host.profile);
		}
		decision.isUndone = true;
		checkpoint.restore();
		valueOf(ran, `the function given to ${what}`, 0);
	}

	/** Fires the listeners that complete `Data`. */
	private fill(): void {
		const { host } = this;
		if (host.listens("before")) this.expectWriter("save");
		if (this.phase !== "active" || !host.listens("before") || !host.listens("after")) return host.beforeSave();
		this.removedFields.watch(
			() => host.data(),
			() => host.beforeSave(),
		);
	}

	/** What has changed until now is not of that writer. */
	private expectWriter(writer: "save" | "end"): void {
		if (!this.overwrites.isWatching()) return;
		this.lookForOverwrites(this.snapshots.peek(this.host));
		this.overwrites.expect(writer);
	}

	private lookForOverwrites(snapshot: object): void {
		// The last save does not wait for a slow listener.
		if (!this.host.isFilling() || !this.isActive()) this.overwrites.look(snapshot);
	}

	private isScannedAtSaves(): boolean {
		const { SCAN_BETWEEN_SAVES, ON_SAVE_BEFORE_SCAN } = this.context.library.constants;
		return SCAN_BETWEEN_SAVES === 0 || (ON_SAVE_BEFORE_SCAN === 0 && this.host.listens("before"));
	}

	private awaitListeners(seconds: number): void {
		const { clock, task: taskLibrary } = this.context.library.platform;
		const deadline = clock() + seconds;
		while (this.host.isFilling() && clock() < deadline) taskLibrary.wait();
	}

	/** Yields until the game has had its time since a call, on the platform's clock. */
	private awaitLateChanges(calledAt: number): void {
		const { clock, task: taskLibrary } = this.context.library.platform;
		const left = calledAt + LATE_SECONDS - clock();
		if (left > 0) taskLibrary.wait(left);
	}

	/** Yields until the core has the game's tables as they are now, or later. */
	private awaitScan(): void {
		const { task: taskLibrary } = this.context.library.platform;
		this.awaitListeners(LISTENER_SECONDS);
		const pass = this.scanner.nextPass();
		this.savePass = pass;
		// Games clear the tables of a player who has left, so the last scan must not be late.
		if (!this.isActive()) this.scanner.hurry();
		// All saves of this frame share the pass.
		taskLibrary.defer(coroutine.running());
		coroutine.yield();
		this.scanner.awaitPass(pass);
	}

	private write(heardAt: number | undefined): boolean {
		if (heardAt !== undefined) this.awaitLateChanges(heardAt);
		this.awaitScan();
		// Otherwise the last save stands for this one.
		if (!this.isActive()) return true;
		this.core.save(heardAt !== undefined ? this.late : undefined);
		if (this.phase === "closed") return true;
		const isStored = this.isStored();
		this.host.refresh(this.stored(), false);
		return isStored;
	}

	/** Whether a save has had the game's tables. If not, the game hears of a failed save, as with the originals. */
	private isStored(): boolean {
		const isDropped = this.core.hasDropped();
		if (!isDropped && !this.snapshots.isRefused()) return true;
		const { library, store } = this.context;
		const { key } = this.core.profile;
		const why = isDropped ? "its trade could not finish" : "its Data is no table, or over 4 MB";
		library.fail(`Baton: "${key}" in store "${store}" was not saved: ${why}`, store, key);
		return false;
	}

	/** The next autosave comes after this share of the period, or never. */
	private planSave(share: number | undefined): void {
		const { platform, constants, name } = this.context.library;
		if (this.timer !== undefined) platform.task.cancel(this.timer);
		this.timer = undefined;
		if (share === undefined) return;
		const dueAt = platform.clock() + share * constants.AUTO_SAVE_PERIOD;
		// Receipts of ProfileService wait for an autosave, which a longer period must not delay.
		const step = name === "ProfileService" ? TIMES.ProfileService.saveSeconds / 2 : math.huge;
		const look = (): void => {
			const left = dueAt - platform.clock();
			this.timer = platform.task.delay(math.min(left, step), () => {
				this.timer = undefined;
				if (left <= step || this.host.awaitsSave()) this.save();
				else look();
			});
		};
		look();
	}

	private close(): void {
		const owesEnd = this.owesEnd();
		this.phase = "closed";
		this.scanner.remove(this);
		this.planSave(undefined);
		for (const connection of this.connections) connection.disconnect();
		this.context.onClosed();
		if (owesEnd) this.host.onEnded(this.stored());
		this.host.refresh(this.stored(), true);
		if (this.isStored()) {
			this.saves.tellAll();
			this.host.afterSave();
		}
		this.closed.resolve(true);
	}
}
