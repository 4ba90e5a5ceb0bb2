import { closeSync, openSync, readSync } from "node:fs";

/** The arguments, the environment or a file cannot be used. The message says why, for a person. */
export class UsageError extends Error {}

const MAX_FILE_MB = 10;

/** Detects the encoding from the byte order mark, or else UTF-16 from a zero byte in the first character. */
function encodingOf([first, second]: Buffer): string {
	if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
	return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}

/** Reads a file, enforcing the size limit as it goes, since a pipe has no size. */
function readBytes(path: string): Buffer {
	const file = openSync(path, "r");
	try {
		const bytes = Buffer.allocUnsafe(MAX_FILE_MB * 1_000_000 + 1);
		for (let size = 0; size < bytes.length;) {
			const more = readSync(file, bytes, size, bytes.length - size, null);
			if (more === 0) return bytes.subarray(0, size);
			size += more;
		}
		throw new Error(`it has over ${MAX_FILE_MB} MB; split it`);
	} finally {
		closeSync(file);
	}
}

/**
 * Returns the text of a file that a person has saved, with `\n` as its line end. Bytes of a legacy code page become
 * U+FFFD: they do no harm in a comment, and the caller refuses them in a value. Throws a `UsageError`.
 */
export function readText(path: string): string {
	try {
		const bytes = readBytes(path);
		const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
		if (text.includes("\0")) throw new Error("it is not plain text. Save it as UTF-8, or a workbook as CSV UTF-8");
		return text.replace(/\r\r\n|\r\n?/g, "\n");
	} catch (error) {
		throw new UsageError(`${path} cannot be read: ${(error as Error).message}`);
	}
}
