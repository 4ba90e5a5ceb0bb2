import type { Bench } from "../../bench/cell.ts";
import type { Limited } from "./limits.ts";

/** A limit of `--cpu`. Times depend on the machine, so only ratios and allocations have one. */
interface CpuLimit {
	/** The end of the titles of the rows that it applies to. */
	readonly row: string;
	readonly limit: number;
	/** Derives a ratio from the times of a row. Without it, the limit applies to each figure of the row. */
	readonly ratio?: {
		readonly name: string;
		readonly of: (baton: ReadonlyArray<number>, profileStore: ReadonlyArray<number>) => number;
	};
}

/** This ratio rises if a call starts to visit all the data. */
const GROWTH: CpuLimit["ratio"] = { name: "1 MB relative to 1 KB", of: (baton) => baton.at(-1)! / baton[0]! };

const LIMITS: ReadonlyArray<CpuLimit> = [
	{ row: "CPU, relative to ProfileStore", limit: 4.5 },
	{ row: "Garbage, KB a second", limit: 1800 },
	{
		row: "Load, by the size of the data",
		limit: 1.5,
		ratio: { name: "1 MB relative to ProfileStore", of: (baton, peer) => baton.at(-1)! / peer.at(-1)! },
	},
	{ row: "Update of one item", limit: 10, ratio: GROWTH },
	{ row: "Save after one update", limit: 10, ratio: GROWTH },
	{ row: "Trade, by the size of the data", limit: 6, ratio: GROWTH },
	{ row: "edit, in deep copies", limit: 3 },
	{ row: "edit with a path, in equal updates", limit: 3 },
	{ row: "increment, in equal updates", limit: 0.6 },
	{ row: "set, in equal updates", limit: 1.5 },
	{ row: "scan of Baton.ProfileStore, in deep copies", limit: 1.5 },
];

const nameOf = (title: string, ratio: CpuLimit["ratio"]): string =>
	ratio === undefined ? title : `${title}, ${ratio.name}`;

/** Returns the figures of `--cpu` that have a limit. One whose row is missing is NaN, so that it fails. */
export function cpuFigures({ rows, cells }: Bench): ReadonlyArray<Limited> {
	const numbersOf = (row: string, library: string): ReadonlyArray<number> => {
		const cell = cells.find((each) => each.row === row && each.library === library);
		return cell?.micros ?? cell?.text?.split(" / ").map(Number) ?? [NaN];
	};
	return LIMITS.flatMap(({ row, limit, ratio }) => {
		const found = rows.filter(({ title }) => title.endsWith(row));
		if (found.length === 0) return [{ name: row, value: NaN, limit }];
		return found.map(({ id, title }) => {
			const baton = numbersOf(id, "Baton");
			const value = ratio?.of(baton, numbersOf(id, "ProfileStore")) ?? Math.max(...baton);
			return { name: nameOf(title, ratio), value, limit };
		});
	});
}
