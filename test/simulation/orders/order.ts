/**
 * The order of events in a small case. It maps the number of a decision to the option chosen there, counted from 0. All
 * other decisions take the first option.
 */
export type Order = ReadonlyMap<number, number>;

/** Returns an order as text. `12=1,30=2` means the second option at decision 12, and the third at decision 30. Pure. */
export function orderText(order: Order): string {
	const parts = new Array<readonly [number, number]>();
	for (const [decision, choice] of order) parts.push([decision, choice]);
	parts.sort((a, b) => a[0] < b[0]);
	return parts.isEmpty() ? "plain" : parts.map(([decision, choice]) => `${decision}=${choice}`).join(",");
}

/** Parses the text of an order. Throws if it is invalid. Pure. */
export function parseOrder(text: string): Order {
	const order = new Map<number, number>();
	if (text === "plain") return order;
	for (const part of text.split(",")) {
		const [decision, choice] = part.match("^(%d+)=(%d+)$");
		if (decision === undefined || choice === undefined) error(`"${part}" is no part of an order, like 12=1`, 0);
		order.set(tonumber(decision)!, tonumber(choice)!);
	}
	return order;
}
