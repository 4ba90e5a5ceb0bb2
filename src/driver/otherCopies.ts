import { Store } from "../backend/store";
import { warnOnce } from "../util/diagnostics/warnings";

/** The prefix of the attributes that count how many copies of Baton have a profile open. */
const PREFIX = "BatonOpen_";
/** The largest prime below 2^44, which keeps each step of the hash exact. */
const MODULUS = 17_592_186_044_399;

/** Returns a hash of `text` for an attribute's name, which allows only 100 letters, digits and underscores. Pure. */
function hashOf(text: string): string {
	let hash = 0;
	for (const index of $range(1, text.size())) hash = (hash * 257 + text.byte(index)[0]) % MODULUS;
	return string.format("%x", hash);
}

/**
 * Warns if another copy of Baton on this server opens the same profiles as this driver. An Actor shares no Luau state,
 * so the copies record what they have open in attributes. No method yields.
 */
export class OtherCopies {
	private onDetach?: () => void;

	/** `isLocal` means that the store is a mock, which each copy has for itself. */
	public constructor(
		private readonly store: Store,
		private readonly isLocal: boolean,
	) {}

	/** Records that this driver loads every player, until {@link detach}. */
	public attach(): void {
		this.onDetach = this.open();
	}

	public detach(): void {
		this.onDetach?.();
		this.onDetach = undefined;
	}

	/** Records that this driver has `key` open, or all players if it is omitted. The returned function undoes that. */
	public open(key?: string): (() => void) | undefined {
		const { platform, place, name: store } = this.store;
		const { attributes } = platform;
		if (attributes === undefined || this.isLocal) return undefined;
		const name = PREFIX + hashOf(`${place}\n${key ?? ""}`);
		const add = (amount: number): number => {
			const before = attributes.GetAttribute(name);
			const count = (typeIs(before, "number") ? before : 0) + amount;
			attributes.SetAttribute(name, count > 0 ? count : undefined);
			return count;
		};
		if (add(1) > 1) {
			const what = key !== undefined ? `"${key}" in store "${store}"` : `the players of store "${store}"`;
			const text =
				`Baton: two copies of Baton on this server open ${what}, so players are kicked or loads fail. ` +
				"A script under an Actor gets its own copy of every module that it requires, and a package may " +
				"include one. Attach and load in one copy only; the others can send messages and peek";
			warnOnce(platform, "second_copy", text, { store, key }, `second copy of ${place}`);
		}
		return () => add(-1);
	}
}
