import { CsvError, type Options, parse } from "csv-parse/sync";

/** Excel's row limit. An export may include all of a sheet's empty rows. */
const MAX_SHEET_ROWS = 1_048_576;
const MAX_LINE_LENGTH = 50_000;

export type Delimiter = string | Array<string>;

/** A row that is not empty, without the empty cells at its end. `row` counts as a spreadsheet does. */
export interface Line {
	readonly row: number;
	readonly cells: ReadonlyArray<string>;
	/** The number of cells in the row, including the empty ones at its end. */
	readonly width: number;
	/** The row's raw text. */
	readonly text: string;
}

function optionsFor(delimiter: Delimiter): Options {
	return { delimiter, ltrim: true, relax_column_count: true, relax_quotes: true };
}

function cellsOf(raw: ReadonlyArray<string>): Array<string> {
	// The parser keeps quotes that are followed by a space, and those in Excel's ="7", so strip them here.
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
		`row ${row} opens a quote (") and does not close it, which would hide the rows below. Close or remove it. ` +
			"If a cell there is meant to have several lines, one of them looks like a row, so join them",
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

/** Streams the non-empty rows to `take`. With `sampleRows`, reads only that many and skips malformed ones. */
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
 * Returns true if an unclosed quote has merged the following rows into this one. A real multiline cell has valid
 * quoting, and none of its lines looks like a row, except that the row's own player may follow it in `column`.
 */
export function swallowsRows(
	{ text, cells }: Line,
	delimiter: Delimiter,
	column: number,
	isRow: (cells: ReadonlyArray<string>) => boolean,
): boolean {
	if (!text.includes("\n")) return false;
	try {
		parse(text, { delimiter, trim: true });
	} catch {
		return true;
	}
	// Discard the parsed rows, since the cell may contain all of a large file.
	let [lines, rows, hasRow] = [0, 0, false];
	const look = (raw: Array<string>): null => {
		const found = cellsOf(raw);
		const isFirst = lines++ === 0;
		if (!isRow(found)) return null;
		hasRow ||= !isFirst && (rows > 0 || found[column] !== cells[column]);
		rows += 1;
		return null;
	};
	parse(text, { ...optionsFor(delimiter), quote: false, on_record: look });
	return hasRow;
}
