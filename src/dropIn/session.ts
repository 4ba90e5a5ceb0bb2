import {
	Carried,
	escapeOdd,
	FrontSession,
	SignalConnection,
	unescapeOdd,
	withFields,
	withWholeLists,
} from "../frontEnd/entry";
import { changedFields, fieldsOf } from "./fields";
import { Library } from "./library";
import { Mirror } from "./mirror";
import { Report } from "./normalize";
import { Stored } from "./rawStore";
import { Scanned, Scanner, scannerOf } from "./scanner";
import { LastSaveReason } from "./storeTypes";
import { Watch } from "./watches";

const ON_SAVE_WARNING =
	"Baton: a profile with an OnSave listener may be incomplete between saves, so a crash loses its play since the last " +
	'save. If the listener may run every 3 s, call ProfileStore.SetConstant("ON_SAVE_BEFORE_SCAN", 1)';

/** The profile that the game holds, as its session sees it. No method yields. */
export interface SessionHost {
	readonly Data: unknown;
	fields(): Carried;
	/** Whether the game completes `Data` only before saves. */
	fillsOnSave?(): boolean;
	beforeSave?(reason?: LastSaveReason): void;
	/** `lostTo`: the record, if the session has lost it. */
	onEnded(lostTo?: Stored): void;
	afterSave(stored: Stored, isLast: boolean): void;
}

export interface SessionContext {
	readonly library: Library;
	readonly core: FrontSession;
	readonly store: string;
	readonly watch: Watch;
	/** Stores fields in a write of their own, under the session's lock. Yields. */
	readonly storeFields: (fields: Carried) => void;
	readonly onClosed: () => void;
}

/**
 * `parting`: the listeners of the last save run. `ended`: over for the game, with the last scan to come. `releasing`: the
 * driver has the last data.
 */
type Phase = "active" | "parting" | "ended" | "releasing" | "closed";

/** Joins tables that the game changes in place to a driver's session. */
export class Session implements Scanned {
	public phase: Phase = "active";
	/** The record as of the load, with the tables for the game as `Data`. */
	public readonly loaded: Stored;
	private readonly scanner: Scanner;
	private readonly mirror: Mirror;
	private readonly report: Report;
	private host!: SessionHost;
	private connections: ReadonlyArray<SignalConnection> = [];
	/** The last snapshots: of the data, of all other fields, and of those fields that this session has changed. */
	private data: object;
	private fields: Carried;
	private carried?: Carried;
	/** What an earlier session under this lock has changed, and the record may still lack. */
	private readonly inherited: Carried;
	/** The last pass that a save waits for. */
	private savePass = 0;
	private timer?: thread;

	public constructor(private readonly context: SessionContext) {
		const { library, core, watch, store } = context;
		const { data, attached } = core.latest();
		this.scanner = scannerOf(library.platform);
		this.report = library.reporter(store, core.profile.key);
		// A session whose release has failed goes on with what it carries.
		this.carried = attached.CKCarried;
		this.inherited = unescapeOdd(this.carried ?? {}) as Carried;
		this.data = data;
		this.mirror = new Mirror(this.data, (snapshot, before) => core.accepts(snapshot, before), this.report);
		// The data come from the mirror.
		const record = withFields(withWholeLists({ ...watch.stored!.record, Data: undefined }), this.inherited);
		this.fields = escapeOdd(fieldsOf(record)) as Carried;
		this.loaded = { record: { ...record, Data: this.mirror.open() }, info: watch.stored!.info };
	}

	/** What the data store has last answered. */
	public stored(): Stored {
		return this.context.watch.stored!;
	}

	public begin(host: SessionHost): void {
		const { core, library } = this.context;
		const { profile } = core;
		this.host = host;
		this.connections = [
			profile.onReleaseRequested.connect(() => this.finish("External")),
			profile.onReleased.connect(() => this.close()),
			profile.onLockLost.connect(() => this.close()),
		];
		this.scanner.add(this);
		// Players who arrive together are not saved together.
		this.planSave(1 - library.platform.random() / 2);
	}

	public isActive(): boolean {
		return this.phase === "active" || this.phase === "parting";
	}

	/** Starts a save. Its answer brings new messages. Does not yield. */
	public save(): void {
		if (this.phase !== "active") return;
		const { core } = this.context;
		this.planSave(1);
		this.host.beforeSave?.();
		this.afterScan(() => {
			// The answer of a write that is under way may be older than a message.
			core.awaitWrites();
			if (this.phase !== "closed") core.save();
			if (this.phase !== "closed") this.host.afterSave(this.stored(), false);
		});
	}

	/** Ends the session for the game at once, and starts the last save. Does not yield. */
	public finish(reason: LastSaveReason): void {
		if (this.phase !== "active") return;
		this.phase = "parting";
		this.host.beforeSave?.(reason);
		this.phase = "ended";
		this.host.onEnded();
		this.afterScan(() => {
			this.phase = "releasing";
			this.scanner.remove(this);
			this.context.core.profile.release();
		});
	}

	/** Yields until an ended session has handed over its last data, or with `isStored` until they are stored. */
	public awaitEnd(isStored: boolean): void {
		const { core, library } = this.context;
		while (this.phase === "ended") library.platform.task.wait();
		if (isStored) core.awaitRelease(() => this.phase !== "releasing");
	}

	/** A new load goes on with the driver's session. The game may still wait for the last save. Does not yield. */
	public passOn(): void {
		const { core, library } = this.context;
		this.detach();
		library.platform.task.spawn(() => {
			if (core.hasChanges()) core.save();
			this.host.afterSave(this.stored(), true);
		});
	}

	private detach(): void {
		this.phase = "closed";
		this.scanner.remove(this);
		this.planSave(undefined);
		for (const connection of this.connections) connection.disconnect();
	}

	public scan(pass: number): void {
		const { host } = this;
		const { library, core } = this.context;
		if (pass > this.savePass && host.fillsOnSave?.() === true) {
			if (library.constants.ON_SAVE_BEFORE_SCAN === 0) {
				library.warnOnce(ON_SAVE_WARNING);
				return;
			}
			if (this.phase === "active") host.beforeSave?.();
		}
		const data = this.mirror.scan(host.Data);
		// Processed messages and purchase tags must not be stored without their effect.
		if (this.mirror.isStale) return;
		const changed = changedFields(this.liveFields(), this.fields, library.platform, this.report);
		if (data === this.data && changed === undefined) return;
		this.data = data;
		if (changed !== undefined) {
			this.fields = { ...this.fields, ...changed };
			this.carried = { ...this.carried, ...changed };
		}
		const attached = this.isList() ? {} : { CKCarried: this.carried };
		if (!core.stage(data, attached)) this.report("Data", "is larger than a record's 4 MB", true);
	}

	public commit(): void {
		if (this.phase !== "closed") this.context.core.commit();
	}

	private liveFields(): Carried {
		const fields: Writable<Carried> = this.host.fields();
		for (const name of ["Cleared", "Locked"] as const) {
			const earlier = this.inherited[name];
			if (earlier !== undefined) fields[name] = [...earlier, ...(fields[name] ?? [])];
		}
		return fields;
	}

	/** A list has no room for a named field. */
	private isList(): boolean {
		return 1 in this.data;
	}

	/** Waits a frame first: games change `Data` right after `Save` or `EndSession`, and the originals store that. */
	private afterScan(write: () => void): void {
		const { library, storeFields } = this.context;
		library.platform.task.delay(0, () => {
			const pass = this.scanner.nextPass();
			this.savePass = pass;
			// All saves of this frame share the pass.
			library.platform.task.defer(() => {
				this.scanner.awaitPass(pass);
				if (this.carried !== undefined && this.isList()) storeFields(this.carried);
				if (this.phase !== "closed") write();
			});
		});
	}

	/** The next autosave comes after this share of the period, or never. */
	private planSave(share: number | undefined): void {
		const { platform, constants } = this.context.library;
		if (this.timer !== undefined) platform.task.cancel(this.timer);
		this.timer = undefined;
		if (share === undefined) return;
		this.timer = platform.task.delay(share * constants.AUTO_SAVE_PERIOD, () => {
			this.timer = undefined;
			this.save();
		});
	}

	private close(): void {
		const wasActive = this.isActive();
		this.detach();
		this.context.onClosed();
		if (wasActive) this.host.onEnded(this.stored());
		this.host.afterSave(this.stored(), true);
	}
}
