import { World } from "../../../kit/cloud/world";
import { SharedRecord } from "../../../src/shareWith/format";
import { Findings } from "../common/sideGame";
import { History, MAIL, STORE } from "./games";

function continues(later: ReadonlyArray<string>, earlier: ReadonlyArray<string>): boolean {
	return earlier.every((entry, index) => later[index] === entry);
}

/** Checks each stored version of a mixed fleet's records, and that every confirmed entry is kept. */
export class Histories {
	private readonly world: World;
	public writes = 0;
	private readonly records = new Map<string, Partial<SharedRecord>>();
	private readonly promises = new Array<readonly [key: string, entry: string]>();

	public constructor(
		public readonly findings: Findings,
		private readonly keys: ReadonlyArray<string>,
	) {
		this.world = findings.world;
		this.world.dataStores.onStored = ({ name }, key, { writer }) => {
			if (name === STORE && keys.includes(key)) this.stored(key, `${writer}`);
		};
	}

	public count(what: string, times = 1): void {
		this.findings.count(what, times);
	}

	public broken(text: string): void {
		this.findings.broken("the fleet", text);
	}

	public logOf(key: string): ReadonlyArray<string> {
		return (this.records.get(key)?.Data as History | undefined)?.log ?? [];
	}

	/** Returns true if a server has requested the record through `ForceLoadSession`. */
	public isAskedFor(key: string): boolean {
		return this.records.get(key)?.MetaData?.ForceLoadSession !== undefined;
	}

	/** Requires `entry` to be in the record at the end. */
	public promise(key: string, entry: string): void {
		this.promises.push([key, entry]);
	}

	/** Checks that a load contains `before`, the entries that were stored when it began. */
	public loaded(key: string, log: ReadonlyArray<string>, before: ReadonlyArray<string>): void {
		if (!continues(log, before)) this.broken(`${key} is loaded as [${log.join()}] after [${before.join()}]`);
	}

	/** Checks the confirmed entries and the trades. Call this once all trades have finished. */
	public finish(): void {
		for (const [key, entry] of this.promises) {
			const waits = this.records.get(key)?.Meta?.Inbox?.some(({ Value }) => Value === entry) === true;
			if (waits === this.logOf(key).includes(entry))
				this.broken(`${entry} of ${key} is ${waits ? "doubled" : "lost"}`);
		}
		const [a, b] = this.keys.map((key) =>
			this.logOf(key)
				.filter((entry) => entry.sub(1, 5) === "trade")
				.join(),
		);
		if (a !== b) this.broken(`a trade is torn: [${a}] against [${b}]`);
	}

	private stored(key: string, writer: string): void {
		const [before, earlier] = [this.records.get(key), this.logOf(key)];
		const record = this.world.store(STORE).get<Partial<SharedRecord>>(key)!;
		const { Lock, Meta, MetaData, GlobalUpdates, WasOverwritten, WasCorrupted } = record;
		this.records.set(key, record);
		this.writes += 1;
		const log = this.logOf(key);
		const session = MetaData?.ActiveSession;
		const holder = typeIs(session, "table") ? session[1] : session;
		const what = `${key} by ${writer}: [${log.join()}], load ${MetaData?.SessionLoadCount} of ${holder}`;
		this.world.trace.note("store", what);
		if (!continues(log, earlier)) this.broken(`${what} replaces [${earlier.join()}]`);
		if (WasOverwritten === true || WasCorrupted === true) this.broken(`${what} was taken for corrupt`);
		const named = log.filter((entry) => entry !== MAIL);
		if (new Set(named).size() < named.size()) this.broken(`${what} has an entry twice`);
		const [sent, waiting] = GlobalUpdates!;
		if (sent < (before?.GlobalUpdates?.[0] ?? 0) || log.size() - named.size() + waiting.size() !== sent) {
			this.broken(`${what} has ${waiting.size()} of ${sent} messages waiting`);
		}
		if (Lock !== undefined && MetaData?.SessionLoadCount === Meta!.Turn + 1)
			this.count("a write beside a void lock");
	}
}
