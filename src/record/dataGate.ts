import { ENVELOPE_BYTES, VALUE_BYTES } from "../backend/limits";
import { storedSize } from "../backend/throughput";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { Err, err, ok, Result } from "../result";
import { deepClone } from "../util/deepClone";
import { noYield } from "../util/noYield";
import { sameData } from "../util/sameData";
import { DeepReadonly } from "../data/deepReadonly";
import { LoadProblem, RecordRules } from "./entry";
import { Fill, filled } from "../data/fill";
import { withFiniteNumbers } from "../data/finite";
import { Hints } from "../data/hints";
import { unescapeOdd } from "../data/oddValues";
import { Refusals } from "../data/refusals";
import { LegacyRules } from "../legacy/importLegacy";
import { warnOfUnknownOptions } from "../legacy/legacyOptions";
import { writableCopy } from "../data/copies";
import {
	checkMigrationNames,
	compareMigrations,
	Migration,
	MigrationWatch,
	ownMigrations,
	reconcile,
	runMigrations,
	SHARED,
} from "../data/migrations";
import { Admission } from "../data/check/storable";
import { warnOnce } from "../util/warnings";
import { Attachments, Codec } from "./payload";
import { Payloads } from "./payloads";
import { StoredRecord } from "./types";

/** The part of a driver's options that decides about data. */
export interface GateOptions extends Pick<LegacyRules, "importLegacy"> {
	readonly name: string;
	readonly defaults: object;
	readonly starter?: unknown;
	/** Left out if records have the game's data and nothing else. */
	readonly codec?: Codec;
	/** In bytes of JSON. Default: what leaves room for ids and waiting messages. */
	readonly maxDataBytes?: number;
	readonly migrateImports?: boolean | string;
	readonly shareWith?: string;
	readonly migrateShared?: boolean | string;
	/** Whether the game uses a drop-in, which has no migrations. */
	readonly hasForeignApi?: boolean;
	readonly check?: (value: unknown) => boolean;
	readonly migrations: ReadonlyArray<Migration>;
	readonly fill?: Fill;
}

/** Two of these fit into a record, as trades and transactions need it. So it does not matter how rough a size up to it is. */
const ROUGH_BYTES = (VALUE_BYTES - 2 * ENVELOPE_BYTES) / 2;

/** Data that passed. */
export interface GatedData<T extends object> {
	readonly data: DeepReadonly<T>;
	/** The data that the record holds, without new defaults. Undefined if they are in an older format, or invalid. */
	readonly stored?: object;
}

/** What is wrong with data, and where. */
interface Problem extends LoadProblem {
	readonly path?: string;
}

/**
 * The one way by which data enter a profile: migrated, filled from the defaults, storable, frozen, checked. What it lets in
 * is a payload (`payload.ts`), and the game's code gets only what {@link forGame} makes of that.
 */
export class DataGate<T extends object> {
	public readonly defaults: DeepReadonly<T>;
	public readonly migrationNames: ReadonlyArray<string>;
	/** What this driver makes of stored values. */
	public readonly rules: RecordRules;
	/** What the developer is told of updates. */
	public readonly hints: Hints;
	public readonly refusals: Refusals;
	private readonly admission: Admission;
	private readonly payloads: Payloads;
	private readonly watch: MigrationWatch;

	/** Throws where defaults, their check or the migrations' names are no good. Freezes the defaults. */
	public constructor(
		public readonly options: GateOptions,
		private readonly platform: Platform,
	) {
		this.admission = new Admission(options.maxDataBytes, (value) =>
			storedSize(platform.http, options.codec !== undefined ? unescapeOdd(value) : value),
		);
		this.payloads = new Payloads(this.admission, options.codec);
		this.hints = new Hints(options, platform);
		this.watch = {
			defaults: options.defaults,
			cancel: platform.task.cancel,
			onErased: (migration, path) => this.hints.migrationErased(migration, path),
		};
		this.refusals = new Refusals(options.name, platform);
		this.migrationNames = options.migrations.map((migration) => migration.name);
		const problem = checkMigrationNames(this.migrationNames);
		if (problem !== undefined) error(`Baton: DataDriver option "migrations": ${problem}`, 7);
		const reason = this.problemWith(options.defaults, "defaults");
		if (reason !== undefined) error(`Baton: DataDriver option "defaults": ${reason.text}`, 7);
		this.defaults = this.admission.copy(options.defaults) as DeepReadonly<T>;
		const initial = options.starter !== undefined ? reconcile(options.starter, this.defaults) : undefined;
		const unfit = initial !== undefined ? this.problemWith(initial, "starter") : undefined;
		if (unfit !== undefined) error(`Baton: DataDriver option "starter": ${unfit.text}`, 7);
		for (const option of ["migrateImports", "migrateShared"] as const) {
			const name = options[option];
			if (typeIs(name, "string") && !this.migrationNames.includes(name))
				error(`Baton: DataDriver option "${option}": no migration is named "${name}"`, 7);
		}
		if (options.shareWith !== undefined && options.migrateShared === undefined && !this.migrationNames.isEmpty())
			this.hints.sharedMigrations(options.shareWith);
		warnOfUnknownOptions(platform, options.importLegacy);
		this.hints.probeCheck();
		const fresh = initial !== undefined ? (this.admission.copy(initial) as object) : this.defaults;
		this.rules = {
			defaults: this.payloads.packed(fresh),
			migrations: this.migrationNames,
			importLegacy: options.importLegacy,
			upgradeImported: (data, isNew) => this.upgraded(data, isNew ? fresh : undefined),
			packImported: (data) => (typeIs(data, "table") ? this.payloads.packed(data) : data),
			checkImported: (data, value) => {
				const whole = this.completed(data);
				return whole.success
					? this.problemWith(this.mended(whole.value, value, []), "data")?.text
					: whole.error.message;
			},
			problemOf: (record) => this.problemOf(record),
		};
	}

	/**
	 * Checks and deep-freezes data that somebody has made of those in the payload `before`, which share most with them.
	 * Returns their payload, with the attachments of `before` unless `attached` replaces them. It has copies of their buffers,
	 * since the game can still write to its own. Warnings name the game's function `by`, or else its call in this thread.
	 * Errors: `invalid_data`. Does not yield.
	 */
	public admit(
		key: string,
		data: unknown,
		before: unknown,
		attached?: Attachments,
		by?: Callback,
	): Result<DeepReadonly<T>> {
		const was = this.payloads.dataOf(before);
		const own = this.letIn(key, data, was);
		if (!own.success) return own;
		this.hints.removed(own.value, was, by);
		// Where buffers were copied, the data are new tables, even if nothing has changed.
		const isSame = own.value !== data && sameData(own.value, was);
		return this.packed(key, isSame ? ok(was as DeepReadonly<T>) : own, before, attached);
	}

	/**
	 * Deep-freezes a draft's data so far, for `profile.data`. `check` does not see them, since they are not final. `before` is
	 * what the game's draft was made of. Errors: `invalid_data`. Does not yield.
	 */
	public preview(key: string, data: object, before: object): Result<object> {
		const admitted = this.admission.admit(data, "data", before);
		if (admitted.ok) return ok(this.admission.copy(data));
		return this.refusal(key, { text: `${admitted.path} ${admitted.reason}`, path: admitted.path });
	}

	/** As `Admission.withSum`, for a payload that is the game's data and has no check to pass. Does not yield. */
	public withSum(payload: DeepReadonly<T>, field: string, amount: number): DeepReadonly<T> | undefined {
		const { codec, check } = this.options;
		if (codec !== undefined || check !== undefined || this.payloads.dataOf(payload) !== payload) return undefined;
		return this.admission.withSum(payload, field, amount) as DeepReadonly<T> | undefined;
	}

	/** Checks and deep-freezes data. Never returns `like`, their model: it may be stored data that nobody has checked. */
	private letIn(key: string, data: unknown, like: unknown): Result<DeepReadonly<T>> {
		const reason = this.problemWith(data, "data", like);
		return reason === undefined ? ok(this.admission.copy(data) as DeepReadonly<T>) : this.refusal(key, reason);
	}

	private packed(
		key: string,
		data: Result<DeepReadonly<T>>,
		before: unknown,
		attached?: Attachments,
	): Result<DeepReadonly<T>> {
		if (!data.success || this.payloads.isBare(data.value, before, attached)) return data;
		const closed = this.payloads.close(data.value, before, attached);
		if ("payload" in closed) return ok(closed.payload as DeepReadonly<T>);
		return this.refusal(key, { text: `${closed.path} ${closed.reason}`, path: closed.path });
	}

	/** The error `invalid_data`. */
	public refusal(key: string, { text, path }: Problem): Err {
		const store = this.options.name;
		const message = `Baton: data refused for "${key}" in store "${store}": ${text}. Nothing was changed.`;
		return err(new BatonError("invalid_data", message, { store, key, path }));
	}

	/** The game's data in a payload, with copies of their buffers: what the game writes to them changes no profile. */
	public forGame<D extends object>(payload: D): D {
		return this.admission.copy(this.payloads.dataOf(payload));
	}

	/** What is attached to a payload that was let in. */
	public attachedTo(payload: object): Attachments {
		return this.payloads.attachedTo(payload);
	}

	/** Whether all data that it has let in are plain JSON that nobody can change: without buffers, gaps or odd numbers. */
	public isPlain(): boolean {
		return this.options.codec === undefined && !this.admission.hasBuffers;
	}

	/** An update has made `payload` of `before`: Studio may have a hint. Does not yield. */
	public noteUpdate(payload: object, before: object): void {
		this.hints.changed(this.payloads.dataOf(payload), this.payloads.dataOf(before));
	}

	/** The JSON size of data that were let in, in bytes. Up to half a record, it may be an upper bound. */
	public bytesOf(data: unknown): number {
		return this.admission.bytesOf(data, ROUGH_BYTES);
	}

	/** The same without a walk over the data. It may be several times too high. */
	public roughBytesOf(data: unknown): number {
		return this.admission.bytesOf(data, math.huge);
	}

	/**
	 * Does the long part of {@link fromRecord} beforehand. Calls `pause` now and then, which may yield. Nobody else may
	 * have the record.
	 */
	public receive({ Data, Meta }: StoredRecord, pause?: () => void): void {
		// Migrations work on a copy, so the walk would be in vain.
		if (compareMigrations(Meta.Migrations, this.migrationNames) === "same") this.admission.receive(Data, pause);
	}

	/**
	 * Migrates, checks and deep-freezes the data of a record. Numbers that are not finite are replaced, with a warning:
	 * otherwise no load of that player would ever work. `mend` gets data that are refused or that `fill` fails on, and may
	 * return what `admit` makes of better ones.
	 * Errors: `migration_failed`, `invalid_data`. Does not yield.
	 */
	public fromRecord(
		key: string,
		record: StoredRecord,
		mend?: (data: unknown, admit: (data: unknown) => Result<DeepReadonly<T>>) => DeepReadonly<T> | undefined,
	): Result<GatedData<T>> {
		const payload = this.payloads.open(record.Data);
		const found = this.payloads.dataOf(payload);
		const store = this.options.name;
		const { Migrations } = record.Meta;
		const attached = this.payloads.attachedTo(payload);
		const leftAsStored = (cause: BatonError): Err => {
			const text = `Baton: "${key}" in store "${store}" was left as stored: ${cause.message}`;
			return err(new BatonError(cause.type, text, { store, key, cause }));
		};
		const mendedOr = (failure: Err, refused: unknown): Result<GatedData<T>> => {
			const data = mend?.(refused, (better) => {
				const made = this.filled(better);
				return made.success
					? this.packed(key, this.letIn(key, made.value, undefined), undefined, attached)
					: made;
			});
			return data !== undefined ? ok({ data }) : failure;
		};
		const migrated = this.migrated(found, record);
		if (!migrated.success) return leftAsStored(migrated.error);
		const completed = this.completed(migrated.value);
		if (!completed.success)
			return mendedOr(leftAsStored(completed.error), reconcile(migrated.value, this.defaults));
		this.receive({ Data: found, Meta: record.Meta });
		let whole = completed.value;
		let admitted = this.letIn(key, whole, found);
		if (!admitted.success) {
			const notes = new Array<string>();
			whole = this.mended(whole, found, notes);
			if (!notes.isEmpty()) admitted = this.letIn(key, whole, found);
			if (!admitted.success) return mendedOr(admitted, whole);
			const warning =
				`Baton: "${key}" in store "${store}" holds numbers that are not finite (NaN or infinity). ` +
				`From now on ${notes.join(", ")}. ` +
				`All other data stay as they are.`;
			warnOnce(this.platform, "numbers_replaced", warning, { store, key });
		}
		const isSameFormat = compareMigrations(Migrations, this.migrationNames) === "same";
		if (!isSameFormat) this.hints.requestsMigrated(attached.CKEscrow);
		// Migrated data share no table with the stored payload.
		const packed = isSameFormat
			? this.packed(key, admitted, payload)
			: this.packed(key, admitted, undefined, attached);
		if (!packed.success) return packed;
		// Data with buffers were copied, and nothing has changed by that.
		const stored = whole === found ? packed.value : (payload as object);
		return ok({ data: packed.value, stored: isSameFormat ? stored : undefined });
	}

	/**
	 * `data` after the option `fill`. An older version of the game may have made them, or what a message or an escrow has just
	 * put into them. Errors: `migration_failed`. Does not yield.
	 */
	public filled(data: unknown): Result<unknown> {
		const { fill, codec } = this.options;
		if (fill === undefined || !typeIs(data, "table")) return ok(data);
		const made = filled(fill, data, this.platform);
		if (made.success && made.value !== data && codec !== undefined) this.admission.allowGaps(made.value, data);
		return made;
	}

	/** `data` with the defaults that they lack, and filled. */
	private completed(data: unknown): Result<unknown> {
		return this.filled(reconcile(data, this.defaults));
	}

	/**
	 * The game's data of `record` after the migrations that they lack. Those get a copy, since they may change it in place,
	 * and the record may be opened again, or be written as it is if one fails.
	 */
	private migrated(found: unknown, { Data, Meta }: StoredRecord): Result<unknown> {
		if (compareMigrations(Meta.Migrations, this.migrationNames) !== "behind") return ok(found);
		const copy = writableCopy(found);
		if (found !== Data && this.options.codec !== undefined) this.admission.allowGaps(copy);
		const { migrations, migrateShared = true } = this.options;
		// Only here does an old record count as having had some: its stored list stays empty until the migrated data is saved.
		const isOld =
			(Meta as { readonly KeepsOut?: string }).KeepsOut === SHARED && ownMigrations(Meta.Migrations).isEmpty();
		return isOld
			? runMigrations(copy, [], this.migrationsFrom(migrateShared), this.watch)
			: runMigrations(copy, Meta.Migrations, migrations, this.watch);
	}

	/** The migrations that the value of `migrateImports` or `migrateShared` selects. */
	private migrationsFrom(first: boolean | string): ReadonlyArray<Migration> {
		const { migrations } = this.options;
		if (typeIs(first, "boolean")) return first ? migrations : [];
		return migrations.filter((_, index) => index >= this.migrationNames.indexOf(first));
	}

	/** Imported data after the migrations that they still need. `fresh` fills those of a new user. Throws if one fails. */
	private upgraded(data: defined, fresh: object | undefined): defined {
		const { migrateImports } = this.options;
		if (fresh !== undefined && sameData(data, {})) return fresh;
		if (migrateImports === undefined && !this.migrationNames.isEmpty()) this.hints.importedUnmigrated();
		const needed = this.migrationsFrom(migrateImports ?? false);
		// A migration may change its data in place.
		const migrated = runMigrations(needed.isEmpty() ? data : deepClone(data), [], needed, this.watch);
		if (!migrated.success) error(migrated.error.message, 0);
		return (fresh !== undefined ? reconcile(migrated.value, fresh) : migrated.value) as defined;
	}

	/** Why {@link fromRecord} would fail; undefined if it would not, or if another version of the game has to tell. */
	private problemOf(record: StoredRecord): LoadProblem | undefined {
		const { Meta } = record;
		const format = compareMigrations(Meta.Migrations, this.migrationNames);
		if (format === "outdated" || format === "mismatch") return undefined;
		const Data = this.payloads.dataOf(this.payloads.open(record.Data));
		const migrated = this.migrated(Data, record);
		if (!migrated.success) return { text: migrated.error.message };
		const whole = this.completed(migrated.value);
		if (!whole.success) return { text: whole.error.message, isUnsure: true };
		return this.problemWith(this.mended(whole.value, Data, []), "data", Data);
	}

	/**
	 * `data` with finite numbers, if `stored` held others. If it did not, a function of the game has made them, and `data`
	 * stay as they are: they will be refused.
	 */
	private mended(data: unknown, stored: unknown, notes: Array<string>): unknown {
		const found = new Array<string>();
		withFiniteNumbers(stored, undefined, found);
		if (found.isEmpty()) return data;
		const copies = new Map<object, object>();
		const finite = withFiniteNumbers(data, this.defaults, notes, "data", copies);
		for (const [original, copy] of copies) this.admission.inheritGaps(original, copy);
		return finite;
	}

	private problemWith(data: unknown, root: string, before?: unknown): Problem | undefined {
		if (data === undefined) return { text: `no ${root} were returned; is a "return" missing?`, path: root };
		if (!typeIs(data, "table")) return { text: `${root} must be a table, not ${typeOf(data)}`, path: root };
		const admitted = this.admission.admit(data, root, before);
		if (!admitted.ok) return { text: `${admitted.path} ${admitted.reason}`, path: admitted.path };
		const { check } = this.options;
		if (check === undefined) return undefined;
		const ran = noYield(() => {
			const [passed, why] = (check as unknown as (value: unknown) => LuaTuple<[boolean, string?]>)(data);
			return { passed, why };
		}, this.platform.task.cancel);
		if (!ran.ok) return { text: `the driver's check failed on it: ${ran.message}`, isUnsure: true };
		if (ran.value.passed) return undefined;
		return {
			text: `${root} did not pass the driver's check${ran.value.why !== undefined ? `: ${ran.value.why}` : ""}`,
		};
	}
}
