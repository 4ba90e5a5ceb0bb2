/** Formats a value with its keys sorted, so that equal data has equal text. */
export function textOf(value: unknown): string {
	if (!typeIs(value, "table")) return typeIs(value, "string") ? `"${value}"` : tostring(value);
	const fields = [...(value as Map<unknown, unknown>)].map(([key, field]) => `${textOf(key)}: ${textOf(field)}`);
	return `{${fields.sort().join()}}`;
}
