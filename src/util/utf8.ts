/** Whether `text` is valid UTF-8, which is all that a data store takes. Does not yield. */
export function isUtf8(text: string): boolean {
	return typeIs(utf8.len(text)[0], "number");
}

/** The text with U+FFFD in place of each byte that is not valid UTF-8. Pure. */
export function repairedUtf8(text: string): string {
	const parts = new Array<string>();
	for (let from = 1; ;) {
		const [length, broken] = utf8.len(text, from);
		parts.push(text.sub(from, typeIs(length, "number") ? -1 : broken! - 1));
		if (typeIs(length, "number")) return parts.join(utf8.char(0xfffd));
		from = broken! + 1;
	}
}

/** Whether `value` is a text of 1 to `bytes` bytes that a data store takes. Does not yield. */
export function isTextUpTo(bytes: number, value: unknown): value is string {
	return typeIs(value, "string") && value !== "" && value.size() <= bytes && isUtf8(value);
}
