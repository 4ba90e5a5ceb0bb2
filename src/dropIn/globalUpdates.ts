import { copyOf } from "./copy";
import { checkColon, GlobalUpdates, Platform } from "./core";
import { Emitter } from "./emitter";
import { ScannedSession } from "./scannedSession";
import { GlobalUpdateData, ListedUpdate, ServiceConnection, ServiceGlobalUpdates } from "./serviceTypes";

type Entry = [id: number, version: number, isLocked: boolean, data: GlobalUpdateData];
type Listener = (id: number, data: GlobalUpdateData) => void;

/**
 * Implements ProfileService's `GlobalUpdates` for a session, a view, or the handler of `GlobalUpdateProfileAsync`.
 *
 * Invariant: a session only records which updates to lock or clear. The next save stores that together with `Data`.
 */
export class Updates implements ServiceGlobalUpdates {
	/** The ids that the game has passed to `LockActiveUpdate`, and to `ClearLockedUpdate`, in this session. */
	public readonly locked = new Array<number>();
	public readonly cleared = new Array<number>();
	private readonly onActive: Emitter<ListedUpdate>;
	private readonly onLocked: Emitter<ListedUpdate>;
	private lastId: number;
	private entries: Array<Entry>;

	public constructor(
		platform: Platform,
		[lastId, entries]: GlobalUpdates,
		private readonly owner: ScannedSession | "view" | "sender",
	) {
		this.lastId = lastId;
		this.entries = copyOf(entries) as Array<Entry>;
		this.onActive = new Emitter(platform);
		this.onLocked = new Emitter(platform);
	}

	public GetActiveUpdates(): Array<ListedUpdate> {
		checkColon(this, Updates);
		return this.listed(false, this.locked);
	}

	public GetLockedUpdates(): Array<ListedUpdate> {
		checkColon(this, Updates);
		return this.listed(true, this.cleared);
	}

	public ListenToNewActiveUpdate(listener: Listener): ServiceConnection {
		checkColon(this, Updates);
		this.requireSession(false);
		return this.onActive.Connect(listener) as ServiceConnection;
	}

	public ListenToNewLockedUpdate(listener: Listener): ServiceConnection {
		checkColon(this, Updates);
		this.requireSession(false);
		return this.onLocked.Connect(listener) as ServiceConnection;
	}

	public LockActiveUpdate(id: number): void {
		checkColon(this, Updates);
		this.requireSession(true);
		if (!this.entry(id)[2] && !this.locked.includes(id)) this.locked.push(id);
	}

	public ClearLockedUpdate(id: number): void {
		checkColon(this, Updates);
		this.requireSession(true);
		if (this.entry(id)[2] && !this.cleared.includes(id)) this.cleared.push(id);
	}

	public AddActiveUpdate(data: GlobalUpdateData): void {
		checkColon(this, Updates);
		this.requireSender(data);
		this.entries.push([++this.lastId, 1, false, data]);
	}

	public ChangeActiveUpdate(id: number, data: GlobalUpdateData): void {
		checkColon(this, Updates);
		this.requireSender(data);
		const entry = this.activeEntry(id);
		entry[1] += 1;
		entry[3] = data;
	}

	public ClearActiveUpdate(id: number): void {
		checkColon(this, Updates);
		this.requireSender({});
		this.entries.remove(this.entries.indexOf(this.activeEntry(id)));
	}

	/** Returns true if the next save will lock an update. */
	public isLocking(): boolean {
		return this.entries.some(([id, , isLocked]) => isLocked === false && this.locked.includes(id));
	}

	public toStored(): GlobalUpdates {
		return [this.lastId, this.entries];
	}

	/** Replaces the updates with those that a save has returned, and fires the listeners for new ones. */
	public receive([lastId, entries]: GlobalUpdates, isActive: boolean): void {
		const known = new Map(this.entries.map((entry) => [entry[0], entry]));
		this.lastId = lastId;
		this.entries = copyOf(entries) as Array<Entry>;
		if (!isActive) return;
		for (const [id, version, isLocked, data] of this.entries) {
			const before = known.get(id);
			if (before?.[1] === version && before[2] === isLocked) continue;
			// A message from ProfileStore's `MessageAsync` has no `isLocked` flag, so it fires neither signal.
			if (isLocked === true) this.onLocked.fireWhile(() => !this.cleared.includes(id), id, data);
			else if (isLocked === false && !this.locked.includes(id)) this.onActive.fire(id, data);
		}
	}

	private listed(isLocked: boolean, handled: ReadonlyArray<number>): Array<ListedUpdate> {
		return this.entries
			.filter((entry) => entry[2] === isLocked && !handled.includes(entry[0]))
			.map((entry) => [entry[0], entry[3]]);
	}

	private entry(id: number): Entry {
		return this.entries.find((entry) => entry[0] === id) ?? error(`Baton: there is no global update ${id}`, 3);
	}

	private activeEntry(id: number): Entry {
		const entry = this.entry(id);
		return entry[2] ? error(`Baton: global update ${id} is locked`, 3) : entry;
	}

	private requireSession(mustBeActive: boolean): void {
		const { owner } = this;
		if (typeIs(owner, "string")) error("Baton: this method needs a profile from LoadProfileAsync", 3);
		if (mustBeActive && !owner.isActive())
			error("Baton: the profile of these global updates is released; check IsActive() first", 3);
	}

	private requireSender(data: unknown): void {
		if (this.owner !== "sender")
			error("Baton: this method works only in the handler of GlobalUpdateProfileAsync", 3);
		if (!typeIs(data, "table")) error("Baton: a global update must be a table", 3);
	}
}
