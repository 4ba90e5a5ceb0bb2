import { printable } from "../desk/escape.js";

const BAR_WIDTH = 30;

/** Output for a person. A line end inside a line is stored text, and is escaped. */
export type Lines = ReadonlyArray<string>;

/** How a command has ended. */
export interface Report {
	/** For `--json`. */
	readonly value: object;
	readonly lines: Lines;
	readonly hasFailed?: boolean;
}

/** What a command does once its user has said yes. */
export interface Plan {
	readonly lines: Lines;
	readonly run: () => Promise<Report>;
}

/** The one way by which text reaches the terminal. */
export function print(lines: Lines, to: NodeJS.WritableStream = process.stdout): void {
	to.write(lines.map((line) => `${printable(line)}\n`).join(""));
}

/** A text of `length` characters at most, and an ellipsis. */
export function shortened(text: string, length: number): string {
	// Through a buffer, since a slice would keep the whole text in memory.
	return text.length > length ? Buffer.from(`${text.slice(0, length)}…`).toString() : text;
}

/** Several lines as one, in which sentences and the items of indented lists stay apart. */
export function oneLine(lines: Lines): string {
	const gapBefore = (line: string, above: string): string => {
		if (/[.:,[{]$/.test(above) || /^\s*[\]}],?$/.test(line)) return " ";
		if (/^[[{]/.test(line)) return ": ";
		return line.startsWith(" ") ? "; " : ". ";
	};
	return lines.map((line, at) => (at === 0 ? "" : gapBefore(line, lines[at - 1]!)) + line.trim()).join("");
}

export function showProgress(done: number, all: number): void {
	if (!process.stderr.isTTY) return;
	const filled = Math.round((done / all) * BAR_WIDTH);
	process.stderr.write(`\r[${"#".repeat(filled)}${" ".repeat(BAR_WIDTH - filled)}] ${done}/${all}`);
	if (done === all) process.stderr.write("\n");
}
