/** The fields that hold escrow requests. */
const REQUESTS = new Set(["requests", "droppedRequests", "reopenedRequests"]);

/** Converts fields whose names end in `At` from Unix seconds to dates, including those of `first` and of requests. */
export function dated<T>(raw: object): T {
	const fields = Object.entries(raw).map(([name, value]: [string, unknown]) => {
		if (name === "first") return [name, dated(value as object)];
		if (REQUESTS.has(name)) return [name, (value as Array<object> | undefined)?.map(dated)];
		return [name, name.endsWith("At") ? new Date(Math.round(Number(value) * 1000)) : value];
	});
	return Object.fromEntries(fields) as T;
}
