import type { Line } from "./csv.js";
import { isOfAmounts } from "./layout.js";

const BEFORE_THOUSANDS = /^-?[1-9]\d{0,2}$/;
/** A unit may follow. */
const THOUSANDS = /^\d{3}(?!\d)/;
const NUMBER = /^-?\d+(\.\d+)?$/;

/**
 * Finds rows such as `7,1,500` below `user id,coins,note`, which are also 1,500 coins without a note. Their cells are as
 * many as the headings, so only a number in a column that is not one of numbers betrays them.
 */
export class Thousands {
	/** By column, the first row whose number there may have moved in from the left. */
	private readonly doubts = new Map<number, { readonly row: number; readonly number: string }>();
	/** What the rows that are beyond doubt have in a column. */
	private readonly withNumber = new Set<number>();
	private readonly withText = new Set<number>();

	/** For a file with commas. The players stand at `playersAt`, and `valuesAt` are the other columns that are read. */
	public constructor(
		private readonly headings: ReadonlyArray<string>,
		private readonly playersAt: number,
		private readonly valuesAt: ReadonlyArray<number>,
	) {}

	public note({ row, cells, text }: Line): void {
		const lastRead = Math.max(...this.valuesAt);
		// No row can leave out a last cell that is read.
		if (this.valuesAt.length === 0 || Math.max(lastRead, this.playersAt) === this.headings.length - 1) return;
		const pairAt = (at: number): string => `${cells[at]!},${cells[at + 1] ?? ""}`;
		const split = cells.findIndex(
			(cell, at) =>
				at <= lastRead &&
				at !== this.playersAt &&
				BEFORE_THOUSANDS.test(cell) &&
				THOUSANDS.test(cells[at + 1] ?? "") &&
				text.includes(pairAt(at)),
		);
		for (const [at, cell] of cells.entries()) {
			if (cell === "") continue;
			if (split < 0 || at <= split) (NUMBER.test(cell) ? this.withNumber : this.withText).add(at);
			else if ((at === split + 1 || NUMBER.test(cell)) && !this.doubts.has(at))
				this.doubts.set(at, { row, number: pairAt(split) });
		}
	}

	/** Call it after the last row. Throws if a row is in doubt. */
	public finish(): void {
		for (const [at, { row, number }] of this.doubts) {
			const heading = this.headings[at]!;
			if (at === this.playersAt || this.valuesAt.includes(at) || isOfAmounts(heading)) continue;
			if (this.withNumber.has(at) && !this.withText.has(at)) continue;
			throw new Error(
				`row ${row}: "${number}" may be one number or two cells, because the column "${heading}" may not be for numbers. Write numbers as 1500. For two cells, put the second in quotes, or save the file with semicolons`,
			);
		}
	}
}
