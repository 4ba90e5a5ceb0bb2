import { isDeepStrictEqual } from "node:util";
import type { Line } from "./csv.js";
import { isOfKeys, type Layout, nameOf, otherHeading } from "./layout.js";
import { Thousands } from "./thousands.js";

/** Two cells that may be one number with a separator of thousands, or with a decimal comma. */
const SPLIT_NUMBER = /^-?\d{1,3},\d+(\.\d+)?$/;
/** Such as 2,000: no spreadsheet writes a number of its own as 000. */
const SPLIT_THOUSANDS = /,0\d\d(\.|$)/;

/** Makes sure that each cell stands below its own heading. */
export class Table {
	private readonly names: ReadonlyArray<string>;
	private readonly thousands?: Thousands;
	/** The first row that leaves out cells at its end, and the first with a number that may be split. */
	private shortRow?: number;
	private split?: { readonly row: number; readonly number: string };

	/** `valuesAt` are the columns that are read besides that of the players. */
	public constructor(
		private readonly layout: Layout,
		private readonly valuesAt: ReadonlyArray<number>,
	) {
		const headings = layout.heading?.cells ?? [];
		this.names = headings.map(nameOf);
		if (layout.delimiter === ",") this.thousands = new Thousands(headings, layout.index, valuesAt);
	}

	/** Whether a row repeats the heading. Throws if it is another one. */
	public isHeading({ cells }: Line): boolean {
		const { names } = this;
		const { heading, index } = this.layout;
		if (heading === undefined) return false;
		const own = cells.map(nameOf);
		if (isDeepStrictEqual(own, names)) return true;
		// Any text is a key, so there a heading shows by its other words, too.
		const isMoved =
			own.includes(names[index]!) &&
			(!isOfKeys(names[index]) || own.filter((name) => names.includes(name)).length > 1);
		if (own[index] === names[index] || (isMoved && !/\d/.test(cells[index] ?? "")))
			throw new Error(`"${cells.join()}" ${otherHeading(heading.row)}`);
		return false;
	}

	/** Throws if a row has surplus cells: one of them was split then, and those after it have moved. */
	public check(line: Line): void {
		const { heading, index, delimiter } = this.layout;
		const { row, cells, text } = line;
		const [headings, width] = [heading?.cells.length ?? index + 1, heading?.width ?? index + 1];
		const splitAt = (at: number): string | undefined => {
			const number = `${cells[at] ?? ""},${cells[at + 1] ?? ""}`;
			return delimiter === "," && SPLIT_NUMBER.test(number) && text.includes(number) ? number : undefined;
		};
		// Nothing can move a player in the first cell.
		const isFixed = this.valuesAt.length === 0 && cells.slice(0, index).join("") === "" && !splitAt(index);
		if (cells.length > headings || (line.width > width && !isFixed)) {
			throw new Error(
				`"${text}" has more cells than there are headings. Put a cell with a separator in quotes, or remove the extra cells`,
			);
		}
		if (line.width < headings) this.shortRow ??= row;
		const numbers = this.valuesAt.flatMap((at) => splitAt(at) ?? []);
		const thousands = numbers.find((each) => SPLIT_THOUSANDS.test(each));
		if (thousands !== undefined) {
			throw new Error(
				`"${thousands}" may be one number or two cells. Write numbers as 2000, or put the second cell in quotes`,
			);
		}
		const [number] = numbers;
		if (number !== undefined) this.split ??= { row, number };
		this.thousands?.note(line);
	}

	/** Call it after the last row. Where rows may end early, a split number leaves no surplus cell. Throws then. */
	public finish(): void {
		const { split, shortRow } = this;
		if (split === undefined || shortRow === undefined) return this.thousands?.finish();
		throw new Error(
			`row ${split.row}: "${split.number}" may be one number or two cells, since row ${shortRow} has fewer cells than there are headings. Write numbers as 1500 or 1.5, and give each row all its commas`,
		);
	}
}
