import {
	GlobalUpdates,
	inOwnThread,
	isClosed,
	isUnresolved,
	RawRecord,
	recordOf,
	SharedRecord,
	signed,
	updatesOf,
	withoutSession,
} from "../frontEnd/entry";
import { Stored } from "./rawStore";
import { StoreDriver } from "./storeDriver";

const LONGEST_PAUSE_SECONDS = 20;

/** Whether Baton has to load the record first: to finish a transaction, or to add the other libraries' fields. */
function needsLoad(record: RawRecord): boolean {
	return isClosed(record) && (record.MetaData === undefined || isUnresolved(record as SharedRecord));
}

/** Reads and writes without a session. Every method yields, and comes after this server's own release of the key. */
export class Records {
	public constructor(private readonly driver: StoreDriver) {}

	/** Undefined if nothing is stored, or the server closes. */
	public read(key: string, version?: string): Stored | undefined {
		const { raw, library } = this.driver;
		if (library.isClosing) return undefined;
		return this.retrying(key, () => {
			if (version !== undefined) return this.readVersion(key, version);
			const [fine, stored] = pcall(() => raw.read(key));
			return fine ? stored : "again";
		});
	}

	/** Changes the key's messages, and tells its holder. Undefined if the store refuses them, or the server closes. */
	public post(key: string, change: (updates: GlobalUpdates) => GlobalUpdates): GlobalUpdates | undefined {
		if (this.driver.library.isClosing) return undefined;
		const posted = this.write(key, (record) =>
			isClosed(record) && record.MetaData === undefined
				? undefined
				: { ...record, GlobalUpdates: change(updatesOf(record)) },
		);
		return posted?.GlobalUpdates;
	}

	/** Replaces the record, and ends any session of it. Works in a shutdown too. */
	public overwrite(key: string, change: (record: RawRecord) => RawRecord): void {
		this.write(key, (record) => (needsLoad(record) ? undefined : withoutSession(change(record))));
	}

	/** Makes one try. Returns whether it has worked. */
	public remove(key: string): boolean {
		const { raw, core, library } = this.driver;
		const remove = (): boolean => {
			const record = raw.read(key)?.record ?? {};
			if (needsLoad(record) && !core.settle(key)) return false;
			raw.remove(key);
			core.eraseTail(key, record);
			this.tellHolder(key, record);
			return true;
		};
		return !library.isClosing && this.retrying(key, () => pcall(remove)[1] === true) === true;
	}

	private readVersion(key: string, version: string): Stored | undefined {
		const live = this.driver.raw.live();
		if (live === undefined) return undefined;
		const [fine, value, info] = pcall(() => live.GetVersionAsync(key, version));
		if (fine) return info !== undefined ? { record: recordOf(value), info } : undefined;
		this.driver.library.platform.warn(`Baton: version "${version}" of "${key}" could not be read: ${value}`);
		return undefined;
	}

	/** `change` returns undefined if the record has to be settled first. */
	private write(key: string, change: (record: RawRecord) => RawRecord | undefined): RawRecord | undefined {
		return this.retrying(key, () => {
			// No time limit: nothing fences this write, so a slow try would land beside the next one.
			const answer = this.driver.library.track(() => this.driver.core.rewrite(key, change, math.huge));
			if (!answer.success) {
				if (answer.error.retryable !== false) return "again";
				this.driver.library.platform.warn(signed(answer.error.message));
				return undefined;
			}
			const { before, after } = answer.value;
			if (after === undefined) return this.driver.core.settle(key) ? "again" : undefined;
			this.tellHolder(key, before);
			return after;
		});
	}

	private tellHolder(key: string, record: RawRecord): void {
		const session = this.driver.sessions.get(key);
		if (session?.isActive() === true) session.save();
		else this.driver.core.nudge(record);
	}

	/** Tries once, and again until the server closes. */
	private retrying<R>(key: string, attempt: () => R | "again"): R | undefined {
		const { library, sessions } = this.driver;
		return inOwnThread(library.platform, () => {
			for (let pause = 1; pause === 1 || !library.isClosing; pause = math.min(2 * pause, LONGEST_PAUSE_SECONDS)) {
				sessions.get(key)?.awaitEnd(true);
				const result = attempt();
				if (result !== "again") return result;
				library.pause(pause);
			}
			return undefined;
		});
	}
}
