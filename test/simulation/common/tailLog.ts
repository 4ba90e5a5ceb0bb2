import { StoredTail } from "../../../src/record/tail";

/** The name of the MemoryStore map of primary logs, and of the DataStore of spills. */
export const TAILS = "CKTails";

export type Place = "primary" | "spill";

/** The stored form of a primary log or a spill, as far as the search reads it. */
export interface StoredTails {
	readonly G: number;
	readonly A?: number;
	readonly X?: string;
	readonly T: ReadonlyMap<string, ReadonlyMap<string, StoredTail>>;
}

/** Parses a primary log without its tails, since decoding every one in full would slow the search down. */
export function headOf(text: string): Omit<StoredTails, "T"> {
	const field = (name: string) => text.match(`"${name}":([^,}]+)`)[0] as string | undefined;
	return { G: tonumber(field("G"))!, A: tonumber(field("A")), X: field("X") };
}

/** Where each server has stored its newest generation. */
export class TailLog {
	private readonly newest = new Map<string, { readonly G: number; readonly place: Place }>();

	public constructor(private readonly count: (what: string) => void) {}

	/** Call this when a server's primary log or spill is stored. */
	public push(jobId: string, place: Place, { G, A, X }: Omit<StoredTails, "T">): void {
		const last = this.newest.get(jobId);
		if (A !== undefined || X !== undefined || G <= (last?.G ?? 0)) return;
		if (last !== undefined && last.place !== place) this.count(`tails moved to the ${place}`);
		this.newest.set(jobId, { G, place });
	}

	public placeOf(jobId: string): Place | undefined {
		return this.newest.get(jobId)?.place;
	}
}
