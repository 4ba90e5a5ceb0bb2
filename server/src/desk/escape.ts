/** Matches control characters, line separators, direction marks, invisible spaces and lone surrogates. */
const UNSAFE = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\u200b\ufeff]/gu;

export function escapeUnit(unit: string): string {
	return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Escapes the characters that a terminal would interpret or hide. Single-line JSON keeps its meaning. */
export function printable(text: string): string {
	return text.replace(UNSAFE, escapeUnit);
}
