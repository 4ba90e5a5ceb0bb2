/** The fields that list escrow requests or messages, which have times of their own. */
const LISTS = new Set(["requests", "droppedRequests", "reopenedRequests", "waiting"]);

export function dateOf(unixSeconds: number): Date {
	return new Date(Math.round(unixSeconds * 1000));
}

/** Converts fields whose names end in `At` from Unix seconds to dates, including those of `first` and of lists. */
export function dated<T extends object>(raw: T): T {
	const fields = Object.entries(raw).map(([name, value]: [string, unknown]) => {
		if (name === "first") return [name, dated(value as object)];
		if (LISTS.has(name)) return [name, (value as Array<object> | undefined)?.map(dated)];
		return [name, name.endsWith("At") ? dateOf(Number(value)) : value];
	});
	return Object.fromEntries(fields) as T;
}
