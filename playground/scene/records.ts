import type { Recording, StoredChange } from "../../scenarios/results/recording.ts";
import { named } from "../names.ts";
import { partsOf } from "./requests.ts";
import { shortId } from "./servers.ts";

/** One line of a record. */
export interface Field {
	readonly name: string;
	readonly text: string;
	/** What it means for the reader: somebody holds it, something is undecided. */
	readonly tone?: "held" | "open" | "free";
}

/** What a key of a data store holds at one moment. */
export interface RecordView {
	readonly anchor: string;
	readonly title: string;
	readonly kind: "record" | "journal" | "marker" | "shard";
	/** None where nothing is stored. */
	readonly fields: ReadonlyArray<Field>;
	/** When it changed last. */
	readonly changedAt: number;
}

interface Lock {
	readonly JobId: string;
	readonly Token: string;
	readonly Turn: number;
	readonly Seq: number;
	readonly Presence?: boolean;
	readonly Tx?: boolean;
}

/** The parts of a stored record, a journal or a marker that are shown. */
interface Stored {
	readonly Data?: unknown;
	readonly Lock?: Lock;
	readonly Pending?: { readonly Id: string; readonly Data: unknown };
	readonly Meta?: {
		readonly PendingTransaction?: { readonly Key: string };
		readonly Escrow?: { readonly Answers: Readonly<Record<string, number | false>> };
		readonly ReleasedToken?: string;
		readonly TransactionIds?: ReadonlyArray<string>;
		readonly Inbox?: ReadonlyArray<{ readonly Name: string; readonly Value: unknown; readonly Tx?: string }>;
	};
	readonly Kind?: string;
	readonly State?: string;
	readonly Entries?: Readonly<Record<string, { readonly Data: unknown }>>;
	readonly Settled?: Readonly<Record<string, boolean>>;
}

/** Only tells the data store's time. */
export const CLOCK_PREFIX = "CKProbe_clock";
const JOURNAL_PREFIX = "CKTxn_";
const KINDS: Readonly<Record<string, RecordView["kind"]>> = { CKMarkers: "marker", CKStock: "shard" };

/** The place of a key on the stage. */
export function recordAnchor(store: string, key: string): string {
	return `record:${store}/${key}`;
}

/** The changes of each key that is used after the opening frame, in the order of the first ones. */
export function recordsIn({ changes, calls }: Recording): Array<ReadonlyArray<StoredChange>> {
	const keys = new Map<string, Array<StoredChange>>();
	for (const change of changes) {
		if (change.key.startsWith(CLOCK_PREFIX)) continue;
		const anchor = recordAnchor(change.store, change.key);
		const known = keys.get(anchor);
		if (known === undefined) keys.set(anchor, [change]);
		else known.push(change);
	}
	const met = new Set<string>();
	for (const { at, service, store, key } of calls) {
		if (service === "DataStore" && at >= 0) met.add(recordAnchor(store ?? "", key ?? ""));
	}
	return [...keys].filter(([anchor]) => met.has(anchor)).map(([, known]) => known);
}

function kindOf(store: string, key: string): RecordView["kind"] {
	return KINDS[store] ?? (key.startsWith(JOURNAL_PREFIX) ? "journal" : "record");
}

/** Returns the page's name for a key. */
export function titleOf(store: string, key: string): string {
	if (key.startsWith(CLOCK_PREFIX)) return "the DataStore's clock";
	const titles = {
		record: store === "Guilds" ? "the guild's record" : `${named(key)}'s record`,
		journal: "the trade's journal",
		marker: "the transaction's decision",
		shard: "the stock of swords",
	};
	return titles[kindOf(store, key)];
}

/** What a key holds at `at`. `nameOf` names the server of a JobId. */
export function recordAt(
	changes: ReadonlyArray<StoredChange>,
	at: number,
	nameOf: (jobId: string) => string,
): RecordView {
	const { store, key } = changes[0]!;
	let last: StoredChange | undefined;
	for (const change of changes) if (change.at <= at) last = change;
	const kind = kindOf(store, key);
	return {
		anchor: recordAnchor(store, key),
		title: titleOf(store, key),
		kind,
		fields: last?.value === undefined ? [] : fieldsOf(last.value, kind, nameOf),
		changedAt: last?.at ?? -Infinity,
	};
}

function fieldsOf(value: unknown, kind: RecordView["kind"], nameOf: (jobId: string) => string): Array<Field> {
	if (kind === "marker") return [{ name: "decided", text: String(value), tone: "held" }];
	const stored = value as Stored;
	if (kind === "shard") return shardFields(stored);
	return kind === "journal" ? journalFields(stored) : profileFields(stored, nameOf);
}

function shardFields({ Data, Meta }: Stored): Array<Field> {
	const serials = Object.values(Meta?.Escrow?.Answers ?? {}).filter((answer) => answer !== false);
	const answers = serials.sort((a, b) => a - b).map((serial) => `no. ${serial}`);
	return [
		{ name: "Sold", text: `${(Data as { readonly Sold: number }).Sold}` },
		{ name: "Answers", text: answers.join(", ") || "none" },
	];
}

function profileFields(
	{ Data, Lock: lock, Pending: pending, Meta: meta = {} }: Stored,
	nameOf: (id: string) => string,
) {
	const { data, open } = partsOf(Data);
	const fields: Array<Field> = [{ name: "Data", text: dataText(data) }];
	if (open.length > 0) {
		const text = open.map(({ Name, Order }) => `${Name}, ${dataText(Order)}`).join("; ");
		fields.push({ name: "Paid", text, tone: "open" });
	}
	if (lock === undefined) fields.push({ name: "Lock", text: "free", tone: "free" });
	else {
		const what = lock.Tx === true ? " (transaction)" : "";
		fields.push({ name: "Lock", text: `${nameOf(lock.JobId)}${what} ${shortId(lock.Token)}`, tone: "held" });
		fields.push({ name: "Turn", text: `${lock.Turn}` }, { name: "Seq", text: `${lock.Seq}` });
		if (lock.Tx !== true) fields.push({ name: "Beats", text: lock.Presence === true ? "yes" : "no" });
	}
	if (pending !== undefined) {
		fields.push({ name: "Pending", text: `${dataText(pending.Data)} if ${shortId(pending.Id)}`, tone: "open" });
	}
	const pointer = meta.PendingTransaction;
	if (pointer !== undefined) {
		fields.push({
			name: "Pointer",
			text: `journal ${shortId(pointer.Key.slice(JOURNAL_PREFIX.length))}`,
			tone: "open",
		});
	}
	const waiting = meta.Inbox ?? [];
	if (waiting.length > 0) {
		const text = waiting
			.map(
				({ Name, Value, Tx }) =>
					`${Name} ${dataText(Value)}${Tx === undefined ? "" : ", if its transaction commits"}`,
			)
			.join(", ");
		fields.push({ name: "Waiting", text, tone: "open" });
	}
	if (meta.ReleasedToken !== undefined) fields.push({ name: "Released", text: shortId(meta.ReleasedToken) });
	const trades = meta.TransactionIds?.length ?? 0;
	if (trades > 0) fields.push({ name: "Trades", text: `${trades} known` });
	return fields;
}

function journalFields({ State = "", Entries = {}, Settled = {} }: Stored): Array<Field> {
	const fields: Array<Field> = [{ name: "State", text: State, tone: State === "Preparing" ? "open" : "held" }];
	for (const [key, entry] of Object.entries(Entries)) fields.push({ name: key, text: `→ ${dataText(entry.Data)}` });
	const settled = Object.keys(Settled).filter((key) => Settled[key] === true);
	fields.push({ name: "Settled", text: settled.length > 0 ? settled.join(", ") : "nobody yet" });
	return fields;
}

/** A table whose JSON is longer is only counted. */
export const SHOWN_CHARACTERS = 48;

/** A value as JSON, or the size of a large table: `× 200`. */
export function valueText(value: unknown): string {
	const text = JSON.stringify(value);
	return text.length > SHOWN_CHARACTERS && value instanceof Object ? `× ${Object.keys(value).length}` : text;
}

/** Data as a reader wants them: `coins 25`. */
export function dataText(data: unknown): string {
	if (typeof data !== "object" || data === null) return JSON.stringify(data);
	const entries = Object.entries(data);
	return entries.length === 0 ? "{}" : entries.map(([name, value]) => `${name} ${valueText(value)}`).join(", ");
}
