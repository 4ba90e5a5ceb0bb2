import { Carried, escapeOdd, FrontSession, OpenRequests, Platform, RawRecord, unescapeOdd } from "../frontEnd/entry";
import { changedFields, fieldsOf } from "./fields";
import { Mirror } from "./mirror";
import { Report, TOO_LARGE } from "./report";

/** The tables of a profile that the game changes in place. */
export interface Tables {
	data(): unknown;
	fields(): Carried;
}

const isEmpty = (value: unknown): boolean => typeIs(value, "table") && next(value)[0] === undefined;

/** Turns a profile's tables into snapshots for the core's session. Nothing here yields. */
export class Snapshots {
	/** The last snapshots: of the data, of all other fields, and of those fields that this session has changed. */
	public data: object;
	private fields: Carried;
	private carried?: Carried;
	/** Those that go with the game's tables as they are now, escaped. */
	private pending?: OpenRequests;
	private readonly mirror: Mirror;
	private isTooLarge = false;
	private isPeeking = false;
	/** Whether the core lacks the last snapshot, or the requests have changed since. */
	private isOutdated = false;
	/** Set by {@link seal}. */
	private wasRefused?: boolean;

	public constructor(
		private readonly core: FrontSession,
		record: RawRecord,
		private readonly platform: Platform,
		private readonly report: Report,
	) {
		this.data = core.latest();
		this.pending = core.requests();
		this.fields = escapeOdd(fieldsOf(record)) as Carried;
		this.mirror = new Mirror(
			this.data,
			(snapshot, before) => core.accepts(snapshot, before),
			(...args) => {
				if (!this.isPeeking) report(...args);
			},
		);
	}

	/** A writable copy of the data, for the game. */
	public open(): object {
		return this.mirror.open();
	}

	public requests(): OpenRequests | undefined {
		return unescapeOdd(this.pending) as OpenRequests | undefined;
	}

	/** The next snapshot has these open requests. */
	public setRequests(requests: OpenRequests): void {
		this.pending = escapeOdd(requests) as OpenRequests;
		this.isOutdated = true;
	}

	/** Stages a snapshot, if the tables have changed and can be stored. */
	public take(tables: Tables): void {
		const data = this.mirror.scan(tables.data());
		// Processed messages and purchase tags must not be stored without their effect.
		if (this.mirror.isStale || this.isTornDown(data)) return;
		const changed = changedFields(tables.fields(), this.fields, this.platform, this.report);
		if (data === this.data && changed === undefined && !this.isOutdated) return;
		this.isOutdated = false;
		this.data = data;
		if (changed !== undefined) {
			this.fields = { ...this.fields, ...changed };
			this.carried = { ...this.carried, ...changed };
		}
		this.isTooLarge = !this.core.stage(data, { CKCarried: this.carried, CKEscrow: this.pending });
		if (this.isTooLarge) this.report("Data", TOO_LARGE, "skipped");
	}

	/** The last save has its scan. From now on only late changes count, and not what the game does to tidy up. */
	public seal(): void {
		this.wasRefused = this.isRefused();
	}

	/** The core has not kept the last snapshot. */
	public forget(): void {
		this.isOutdated = true;
	}

	/** The snapshot of `Data` that {@link take} would make now. It warns of nothing: a listener may yet tidy up. */
	public peek(tables: Tables): object {
		this.isPeeking = true;
		const data = this.mirror.scan(tables.data());
		this.isPeeking = false;
		return data;
	}

	/** Whether {@link take} would find anything. */
	public isBehind(tables: Tables): boolean {
		const data = this.mirror.scan(tables.data());
		if (this.mirror.isStale || this.isTornDown(data)) return false;
		return (
			this.isOutdated ||
			data !== this.data ||
			changedFields(tables.fields(), this.fields, this.platform, this.report) !== undefined
		);
	}

	/** Whether the tables could not be stored at the last look. */
	public isRefused(): boolean {
		return this.wasRefused ?? (this.mirror.isStale || this.isTooLarge);
	}

	/** How many values of `Data` the last snapshot lacks. */
	public losses(): number {
		return this.mirror.losses;
	}

	/** A look may come later than the original's read, so it must not store tables that the game has cleared since. */
	private isTornDown(data: object): boolean {
		if (this.wasRefused === undefined || data === this.data) return false;
		for (const [name, before] of this.data as Map<unknown, unknown>) {
			const now = (data as Map<unknown, unknown>).get(name);
			if (now === undefined || (isEmpty(now) && !isEmpty(before))) return true;
		}
		return false;
	}
}
