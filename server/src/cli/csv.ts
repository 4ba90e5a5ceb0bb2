import { CsvError, type Options, parse } from "csv-parse/sync";

/** A sheet of Excel ends here. It may export all of its empty rows. */
const MAX_SHEET_ROWS = 1_048_576;
const MAX_LINE_LENGTH = 50_000;

export type Delimiter = string | Array<string>;

/** A row that is not empty, without the empty cells at its end. `row` counts as a spreadsheet does. */
export interface Line {
	readonly row: number;
	readonly cells: ReadonlyArray<string>;
	/** How many cells it has, with the empty ones at its end. */
	readonly width: number;
	/** As the file has it. */
	readonly text: string;
}

function optionsFor(delimiter: Delimiter): Options {
	return { delimiter, ltrim: true, relax_column_count: true, relax_quotes: true };
}

function cellsOf(raw: ReadonlyArray<string>): Array<string> {
	// Quotes stay where space follows them, and in Excel's ="7".
	const cells = raw.map((cell) =>
		cell
			.replace(/\u200b/g, "")
			.trim()
			.replace(/^=?"(.*)"$/s, "$1")
			.trim(),
	);
	while (cells.at(-1) === "") cells.pop();
	return cells;
}

export function openQuote(row: number): Error {
	return new Error(
		`row ${row} opens a quote (") and does not close it, which would hide the rows below. Close or remove it`,
	);
}

/** Throws if a text is too large to be a list, before any of it is parsed. */
export function checkSize(text: string): void {
	for (let [from, line] = [0, 1]; from < text.length; line++) {
		const found = text.indexOf("\n", from);
		const end = found < 0 ? text.length : found;
		if (end - from > MAX_LINE_LENGTH)
			throw new Error(
				`line ${line} has over ${MAX_LINE_LENGTH.toLocaleString("en")} characters. Give each player a row`,
			);
		if (line > MAX_SHEET_ROWS) throw new Error("it has over a million lines; split it");
		from = end + 1;
	}
}

/** Hands over one row at a time, and keeps none. `sampleRows` reads only so many, and skips what is malformed. */
export function eachLine(text: string, delimiter: Delimiter, take: (line: Line) => void, sampleRows?: number): void {
	const sample = sampleRows === undefined ? {} : { to: sampleRows, skip_records_with_error: true };
	let row = 0;
	const onRecord = ({ record, raw }: { record: Array<string>; raw: string }): null => {
		row += 1;
		const cells = cellsOf(record);
		if (cells.length > 0) take({ row, cells, width: record.length, text: raw.trimEnd() });
		return null;
	};
	try {
		parse(text, {
			...optionsFor(delimiter),
			...sample,
			raw: true,
			on_record: onRecord as unknown as Options["on_record"],
		});
	} catch (error) {
		throw error instanceof CsvError && error.code === "CSV_QUOTE_NOT_CLOSED" ? openQuote(row + 1) : error;
	}
}

/**
 * Whether a row has taken in the rows below it, up to the next quote. A cell may have several lines, but then its quotes are
 * in order, and no line of it reads like a row.
 */
export function swallowsRows(
	{ text }: Line,
	delimiter: Delimiter,
	isRow: (cells: ReadonlyArray<string>) => boolean,
): boolean {
	const [, ...below] = text.split("\n");
	if (below.length === 0) return false;
	try {
		parse(text, { delimiter, trim: true });
	} catch {
		return true;
	}
	// No row is kept: the cell may hold all of a large file.
	let hasRow = false;
	const look = (raw: Array<string>): null => {
		hasRow ||= isRow(cellsOf(raw));
		return null;
	};
	parse(below.join("\n"), { ...optionsFor(delimiter), quote: false, on_record: look });
	return hasRow;
}
