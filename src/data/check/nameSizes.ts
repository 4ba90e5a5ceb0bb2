//!native
//!optimize 2
import { stringBytes } from "./jsonBytes";

const MAX_NAMES = 1000;

/** Caches the JSON sizes of field names, since most names repeat. */
export class NameSizes {
	private readonly names = new Map<string, number>();
	private count = 0;

	/** The JSON size of a name; undefined if it is not valid UTF-8. Does not yield. */
	public bytesOf(name: string): number | undefined {
		const found = this.names.get(name);
		if (found !== undefined) return found;
		const bytes = stringBytes(name);
		if (bytes === undefined) return undefined;
		this.count += 1;
		if (this.count > MAX_NAMES) {
			this.names.clear();
			this.count = 1;
		}
		this.names.set(name, bytes);
		return bytes;
	}
}
