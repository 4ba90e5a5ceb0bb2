/** A value of a column, as both databases give it: numbers up to 2^53 as numbers. */
export type Column = string | number | null;
export type Row = Readonly<Record<string, Column>>;
export type Rows = ReadonlyArray<Row>;
export type Table = "baton_records" | "baton_versions";

export interface Statement {
	readonly text: string;
	/** The values for `$1`, `$2`, … in the text. */
	readonly values: ReadonlyArray<Column>;
}

/** The interface through which `records.ts` uses a database. Its SQL is the same for all of them. */
export interface Database {
	/** The SQL for the time now in milliseconds, on the clock of the database. */
	readonly now: string;
	/** The version of the schema before it was opened; 0 for a new database. */
	readonly foundSchema: number;
	/** The pseudo-column that addresses a row. */
	readonly rowId: string;
	/** An indexed SQL condition: the row is about several users, and user `$1` is one of them. */
	isSharedBy(table: Table): string;
	/** Runs a statement that changes nothing. */
	read(statement: Statement): Promise<Rows>;
	/** Runs statements in one transaction. Resolves to the rows of each once the commit is durable. */
	write(...statements: ReadonlyArray<Statement>): Promise<ReadonlyArray<Rows>>;
	/** Clears deleted rows out of the write-ahead log, where the database allows that. */
	scrub?(): Promise<void>;
	close(): Promise<void>;
}

/** An hour in milliseconds. The last write of each hour is kept as a version. */
export const HOUR = 3_600_000;
