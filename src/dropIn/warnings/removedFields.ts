import { pathSegment, Subject } from "../core";
import { Library } from "../library";

type Fields = ReadonlyMap<defined, unknown>;

/**
 * Warns if an `OnSave` listener removes a top-level field from `Data`, and `OnSave` fires again before an `OnAfterSave`
 * listener could restore it. Baton also fires `OnSave` for scans and trades, but `OnAfterSave` only after a real save,
 * since games confirm purchases on it. No method yields.
 */
export class RemovedFields {
	/** The fields that listeners have removed since `OnAfterSave` last fired. */
	private removed: ReadonlyArray<defined> = [];

	public constructor(
		private readonly library: Library,
		private readonly name: Subject,
	) {}

	/** Calls `fire`, which fires `OnSave`. `data` returns the game's `Data`. */
	public watch(data: () => unknown, fire: () => void): void {
		const fields = (): Fields => (typeIs(data(), "table") ? (data() as Fields) : new Map());
		const before = [...fields()].map(([field]) => field);
		for (const field of this.removed) if (!fields().has(field)) this.report(field);
		fire();
		this.removed = before.filter((field) => !fields().has(field));
	}

	/** Call this when `OnAfterSave` fires. */
	public forget(): void {
		this.removed = [];
	}

	private report(field: defined): void {
		const { store } = this.name;
		const text =
			`Baton: an OnSave listener removed Data${pathSegment(field)} in store "${store}", and OnSave ` +
			"fired again before OnAfterSave, as it does for scans and trades. If OnAfterSave should " +
			"put that field back, its value can be lost. Keep it outside Data";
		this.library.warnOnce("on_save_unpaired", text, this.name);
	}
}
