import { ENVELOPE_BYTES, VALUE_BYTES } from "../backend/limits";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { deepClone } from "../util/deepClone";
import { noYield } from "../util/noYield";
import { sameData } from "../util/sameData";
import { DeepReadonly } from "../data/deepReadonly";
import { LoadProblem, RecordRules } from "./entry";
import { withFiniteNumbers } from "../data/finite";
import { Hints } from "../data/hints";
import { Refusals } from "../data/refusals";
import { LegacyRules } from "../legacy/importLegacy";
import { checkMigrationNames, compareMigrations, Migration, reconcile, runMigrations } from "../data/migrations";
import { Admission } from "../data/check/storable";
import { forLoad } from "./carried";
import { StoredRecord } from "./types";

/** The part of a driver's options that decides about data. */
export interface GateOptions extends Pick<LegacyRules, "importLegacy"> {
	readonly name: string;
	readonly defaults: object;
	readonly starter?: unknown;
	readonly shareWith?: string;
	readonly keepsMarkers?: boolean;
	readonly migrateImports?: boolean | string;
	readonly check?: (value: unknown) => boolean;
	readonly migrations: ReadonlyArray<Migration>;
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

/** The one way by which data enter a profile: migrated, filled from the defaults, storable, frozen, checked. */
export class DataGate<T extends object> {
	public readonly defaults: DeepReadonly<T>;
	public readonly migrationNames: ReadonlyArray<string>;
	/** What this driver makes of stored values. */
	public readonly rules: RecordRules;
	/** What the developer is told of updates. */
	public readonly hints: Hints;
	public readonly refusals: Refusals;
	private readonly admission = new Admission();
	/** Warnings that were given: none is given twice. */
	private readonly warned = new Set<string>();

	/** Throws where defaults, their check or the migrations' names are no good. Freezes the defaults. */
	public constructor(
		private readonly options: GateOptions,
		private readonly platform: Pick<Platform, "task" | "warn" | "isStudio">,
	) {
		this.hints = new Hints(options, platform);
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
		const { migrateImports } = options;
		if (typeIs(migrateImports, "string") && !this.migrationNames.includes(migrateImports)) {
			error(`Baton: DataDriver option "migrateImports": no migration is named "${migrateImports}"`, 7);
		}
		this.rules = {
			defaults: initial !== undefined ? this.admission.copy(initial) : this.defaults,
			migrations: this.migrationNames,
			importLegacy: options.importLegacy,
			upgradeImported: (data, isNew) => this.upgraded(data, isNew),
			checkImported: (data, value) =>
				this.problemWith(this.mended(reconcile(data, this.defaults), value, []), "data")?.text,
			problemOf: (record) => this.problemOf(record),
		};
	}

	/**
	 * Checks and deep-freezes data that somebody has made of `before`, which shares most with them. Returns them with copies of
	 * their buffers, since the game can still write to its own. Errors: `invalid_data`. Does not yield.
	 */
	public admit(key: string, data: unknown, before: unknown): Result<DeepReadonly<T>> {
		const own = this.letIn(key, data, before);
		if (own.success) this.hints.removed(own.value, before);
		// Where buffers were copied, the data are new tables, even if nothing has changed.
		const isCopy = own.success && own.value !== data;
		return isCopy && sameData(own.value, before) ? ok(before as DeepReadonly<T>) : own;
	}

	/** The same, and never returns `like`, which the data are like: it may be stored data that nobody has checked. */
	private letIn(key: string, data: unknown, like: unknown): Result<DeepReadonly<T>> {
		const reason = this.problemWith(data, "data", like);
		if (reason === undefined) return ok(this.admission.copy(data) as DeepReadonly<T>);
		const store = this.options.name;
		const message = `Baton: data refused for "${key}" in store "${store}": ${reason.text}. Nothing was changed.`;
		return err(new BatonError("invalid_data", message, { store, key, path: reason.path }));
	}

	/** Admitted data for the game, with copies of their buffers: what the game writes to them changes no profile. */
	public forGame<D extends object>(data: D): D {
		return this.admission.copy(data);
	}

	/** An upper bound of the JSON size of data that were let in, in bytes. */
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
		// A migration may change its data in place, so they must not be frozen.
		if (compareMigrations(Meta.Migrations, this.migrationNames) === "same") this.admission.receive(Data, pause);
	}

	/**
	 * Migrates, checks and deep-freezes the data of a record. Numbers that are not finite are replaced, with a warning:
	 * otherwise no load of that player would ever work. `mend` gets data that are refused, and may return admitted ones.
	 * Errors: `migration_failed`, `invalid_data`. Does not yield.
	 */
	public fromRecord(
		key: string,
		record: StoredRecord,
		mend?: (data: unknown) => DeepReadonly<T> | undefined,
	): Result<GatedData<T>> {
		if (this.options.shareWith !== undefined) record = forLoad(record, this.options.keepsMarkers === true);
		const store = this.options.name;
		const { Migrations } = record.Meta;
		const migrated = runMigrations(record.Data, Migrations, this.options.migrations, this.platform.task.cancel);
		if (!migrated.success) {
			const { type: kind, message } = migrated.error;
			const text = `Baton: "${key}" in store "${store}" was left as stored: ${message}`;
			return err(new BatonError(kind, text, { store, key, cause: migrated.error }));
		}
		this.receive(record);
		let filled = reconcile(migrated.value, this.defaults);
		let admitted = this.letIn(key, filled, record.Data);
		if (!admitted.success) {
			const notes = new Array<string>();
			filled = this.mended(filled, record.Data, notes);
			if (!notes.isEmpty()) admitted = this.letIn(key, filled, record.Data);
			if (!admitted.success) {
				const data = mend?.(filled);
				return data !== undefined ? ok({ data }) : admitted;
			}
			const warning =
				`Baton: "${key}" in store "${store}" holds numbers that are not finite (NaN or infinity). ` +
				`From now on ${notes.join(", ")}. ` +
				`All other data stay as they are.`;
			if (!this.warned.has(warning)) this.platform.warn(warning);
			this.warned.add(warning);
		}
		const isSameFormat = compareMigrations(Migrations, this.migrationNames) === "same";
		// Data with buffers were copied, and nothing has changed by that.
		const stored = filled === record.Data ? admitted.value : (record.Data as object);
		return ok({ data: admitted.value, stored: isSameFormat ? stored : undefined });
	}

	/** Imported data after the migrations that they still need. Throws if one fails. */
	private upgraded(data: defined, isNew: boolean): defined {
		const { migrations, migrateImports } = this.options;
		const { migrationNames: names, rules } = this;
		if (isNew && sameData(data, {})) return rules.defaults as defined;
		if (migrateImports === undefined && !names.isEmpty()) this.hints.importedUnmigrated();
		let first = migrateImports === true ? 0 : names.size();
		if (typeIs(migrateImports, "string")) first = names.indexOf(migrateImports);
		const needed = migrations.filter((_, index) => index >= first);
		// A migration may change its data in place.
		const migrated = runMigrations(
			needed.isEmpty() ? data : deepClone(data),
			[],
			needed,
			this.platform.task.cancel,
		);
		if (!migrated.success) error(migrated.error.message, 0);
		return (isNew ? reconcile(migrated.value, rules.defaults) : migrated.value) as defined;
	}

	/** Why {@link fromRecord} would fail; undefined if it would not, or if another version of the game has to tell. */
	private problemOf({ Data, Meta }: StoredRecord): LoadProblem | undefined {
		const format = compareMigrations(Meta.Migrations, this.migrationNames);
		if (format === "outdated" || format === "mismatch") return undefined;
		// A migration may change its data in place.
		const data = format === "behind" ? deepClone(Data) : Data;
		const migrated = runMigrations(data, Meta.Migrations, this.options.migrations, this.platform.task.cancel);
		if (!migrated.success) return { text: migrated.error.message };
		return this.problemWith(this.mended(reconcile(migrated.value, this.defaults), Data, []), "data", Data);
	}

	/**
	 * `data` with finite numbers, if `stored` held others. If it did not, a function of the game has made them, and `data`
	 * stay as they are: they will be refused.
	 */
	private mended(data: unknown, stored: unknown, notes: Array<string>): unknown {
		const found = new Array<string>();
		withFiniteNumbers(stored, undefined, found);
		return found.isEmpty() ? data : withFiniteNumbers(data, this.defaults, notes);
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
