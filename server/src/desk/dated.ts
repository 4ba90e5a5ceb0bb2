/** The fields that hold escrow requests. */
const REQUESTS = new Set(["requests", "droppedRequests", "reopenedRequests"]);

export function dateOf(unixSeconds: number): Date {
	return new Date(Math.round(unixSeconds * 1000));
}

/** Converts fields whose names end in `At` from Unix seconds to dates, including those of `first` and of requests. */
export function dated<T extends object>(raw: T): T {
	const fields = Object.entries(raw).map(([name, value]: [string, unknown]) => {
		if (name === "first") return [name, dated(value as object)];
		if (REQUESTS.has(name)) return [name, (value as Array<object> | undefined)?.map(dated)];
		return [name, name.endsWith("At") ? dateOf(Number(value)) : value];
	});
	return Object.fromEntries(fields) as T;
}
