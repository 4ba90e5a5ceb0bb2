import { LargeTables } from "../core";

/** The part of a frame's budget that a last look may spend inside large tables. The rest is for all other values. */
const FRAME_SHARE = 0.5;

/**
 * Returns the size from which tables must be skimmed, so that at most `share` of all entries are in smaller tables. It
 * is a power of two, so that the same table of different players is usually treated alike. Pure.
 */
export function leastSkimmed(sizes: ReadonlyArray<number>, share: number): number {
	let room = share * sizes.reduce((sum, size) => sum + size, 0);
	for (const size of [...sizes].sort((a, b) => a < b)) {
		room -= size;
		if (room < 0) return 2 ** (math.frexp(size)[1] - 1);
	}
	return math.huge;
}

/**
 * The state of the *last look*, which ends a scan that spans frames (rule S33). It reads all profiles again in one
 * frame, so that a transfer during the scan is in both snapshots. To fit that frame, it only skims the server's
 * largest tables. No method yields.
 */
export class LastLook {
	/** The size from which tables are skimmed. Undefined until {@link begin}, while profiles get their first read. */
	public least?: number;
	private readonly reads = new Map<object, { readonly snapshot: object; readonly tables: LargeTables }>();

	/** Keeps the large tables that the first read of a profile has found, and the snapshot that it made. */
	public keep(owner: object, snapshot: object, tables: LargeTables): void {
		this.reads.set(owner, { snapshot, tables });
	}

	/** Chooses the tables to skim. The first reads took `cost` CPU seconds, and a frame may take `frameSeconds`. */
	public begin(cost: number, frameSeconds: number): void {
		const sizes = new Array<number>();
		for (const [, { tables }] of this.reads) for (const size of tables.sizes()) sizes.push(size);
		this.least = leastSkimmed(sizes, (FRAME_SHARE * frameSeconds) / cost);
		for (const [, { tables }] of this.reads) tables.skimFrom(this.least);
	}

	/**
	 * Returns the large tables for a fold of one profile: new ones for its first read, and then the kept ones. Returns
	 * undefined if the profile has got a newer `snapshot` in between, since a skim would bring back older items.
	 */
	public tablesOf(owner: object, snapshot: object): LargeTables | undefined {
		if (this.least === undefined) return new LargeTables();
		const read = this.reads.get(owner);
		return read?.snapshot === snapshot ? read.tables : undefined;
	}
}
