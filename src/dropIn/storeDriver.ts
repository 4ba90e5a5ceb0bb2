import { Change } from "../backend/backend";
import { checkKey } from "../backend/limits";
import { DriverParts } from "../driver/driverParts";
import { readOptions } from "../driver/options";
import { serverState } from "../driver/serverState";
import { SharingLink } from "../driver/sharingLink";
import { FIELD_CODEC } from "../record/payload";
import { Result } from "../result";
import { WRITE_SECONDS } from "../util/retry";
import { Library } from "./library";
import { scannerOf } from "./scanner";
import { Session } from "./session";
import { RawRecord, recordOf, withWholeLists } from "./stored";
import { StoreId, Tap } from "./tap";

/** How long one load of the driver waits for a lock, in seconds. */
export const LOCK_WAIT_SECONDS = 120;
/** The driver's own periodic write comes so many seconds after an autosave would, so only when that fails to. */
const SAVE_SLACK_SECONDS = 5;

const ignore = (): void => {};

/** The driver behind all `ProfileStore`s of one name, and its sessions. */
export class StoreDriver {
	public readonly parts: DriverParts<object>;
	public readonly sharing: SharingLink<object>;
	public readonly tap: Tap;
	/** From the load until the release is stored. */
	public readonly sessions = new Map<string, Session>();

	/** Throws if the name or scope is invalid, or a `DataDriver` has the store. Does not yield. */
	public constructor(
		public readonly library: Library,
		public readonly id: StoreId,
	) {
		const { platform } = library;
		const { name, scope, isMock } = id;
		const server = serverState(platform);
		this.tap = new Tap(library, id);
		const settings = readOptions<object>({
			name,
			scope,
			defaults: {},
			shareWith: library.name,
			backend: (context) => this.tap.backend(context),
			markers: "DataStore",
			studio: "live",
			handoff: !isMock,
			lockWaitSeconds: LOCK_WAIT_SECONDS,
		});
		// All play tests are one server, so that a hard Stop locks nobody out.
		const jobId = platform.isStudio ? "Studio" : server.jobId;
		const parts = new DriverParts({ ...settings, codec: FIELD_CODEC }, platform, server, jobId, {
			handOver: ignore,
			hasLeft: () => false,
			onLost: ignore,
			onReacquire: ignore,
			onBarred: ignore,
		});
		this.parts = parts;
		this.sharing = parts.sharing!;
		const { place } = parts.context.store;
		if (!server.enter(isMock ? `\n${library.name}/${place}` : place, (deadline) => this.closeBy(deadline))) {
			error(
				`Baton: this server uses the store "${place}" through another API already; use one for each store`,
				0,
			);
		}
		this.applyConstants();
		library.onChanged.connect(() => this.applyConstants());
		this.sharing.onNudge.connect((key) => this.sessions.get(key)?.save());
		// Connections end with the script whose thread has made them.
		if (!isMock && !library.isClosing) platform.task.spawn(() => this.start());
	}

	/** Throws at the caller of the method that calls this. */
	public checkKey(key: string): void {
		const problem = checkKey(this.id.name, key);
		if (problem !== undefined) error(`Baton: ${this.library.name}: ${problem}`, 3);
	}

	/** One try to change a record whoever holds it. `change` is pure, and returns undefined to write nothing. Yields. */
	public rewrite(
		key: string,
		change: (record: RawRecord) => RawRecord | undefined,
		seconds = WRITE_SECONDS,
	): Result<{ readonly report: { readonly before: RawRecord; readonly after?: RawRecord } }> {
		return this.sharing.raw.update(
			key,
			seconds,
			(value, info): Change<{ before: RawRecord; after?: RawRecord }> => {
				const before = recordOf(value);
				const after = change(before);
				if (after === undefined) return { report: { before } };
				const { UserIds = info?.userIds ?? [], RobloxMetaData = info?.metadata ?? {} } = after;
				return {
					write: withWholeLists(after),
					userIds: UserIds,
					metadata: RobloxMetaData,
					report: { before, after },
				};
			},
		);
	}

	private start(): void {
		const { parts } = this;
		const { platform } = this.library;
		const { scheduler } = serverState(platform).sharedKernel();
		parts.link.enter();
		parts.runOn(scheduler);
		parts.link.start(scheduler);
		// One name for all stores, so each generation has one pass.
		parts.context.handoff?.register({
			name: "\nscans",
			onRequest: ignore,
			onReply: ignore,
			onSilent: ignore,
			onCollect: () => scannerOf(platform).onCollect(),
		});
	}

	private applyConstants(): void {
		const { AUTO_SAVE_PERIOD, FIRST_LOAD_REPEAT, SESSION_STEAL, ASSUME_DEAD } = this.library.constants;
		const { times } = this.sharing;
		times.saveSeconds = math.min(AUTO_SAVE_PERIOD, ASSUME_DEAD / 2) + SAVE_SLACK_SECONDS;
		times.stealSeconds = FIRST_LOAD_REPEAT + SESSION_STEAL;
		times.deadSeconds = ASSUME_DEAD;
	}

	private closeBy(deadline: number): boolean {
		const sessions = table.clone(this.sessions);
		for (const [, session] of sessions) session.finish("Shutdown");
		for (const [, session] of sessions) session.awaitEnd(false);
		const closed = this.parts.closeBy(deadline);
		this.library.awaitWrites(deadline);
		return closed.success;
	}
}
