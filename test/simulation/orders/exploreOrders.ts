import { Order, orderText } from "./order";
import { OrderReport, playOrder } from "./playOrder";
import { SmallCase } from "./smallCases";

/** Limits which orders of a case are played. */
export interface OrderBound {
	/** How many decisions of one order may differ from the default. */
	readonly depth: number;
	/** Splits the work: plays only orders whose first changed decision is `part` modulo `parts`. Default: all. */
	readonly part?: number;
	readonly parts?: number;
}

/** The result of exploring a case. */
export interface Explored {
	/** How many orders were played, each once. */
	readonly orders: number;
	/** The most decisions in one order. */
	readonly decisions: number;
	/** How many orders with one more changed decision were skipped because of `depth`. */
	readonly beyond: number;
	/** The first order that broke a rule. No more were played after it. */
	readonly failed?: { readonly order: string; readonly failure: string };
}

/**
 * Plays a small case from the start in every order that differs from the default in at most `depth` decisions, depth
 * first and each once. Stops at the first order that breaks a rule.
 */
export function exploreOrders(
	small: SmallCase,
	{ depth, part = 0, parts = 1 }: OrderBound,
	play: (small: SmallCase, order: Order) => OrderReport = playOrder,
): Explored {
	let orders = 0;
	let decisions = 0;
	let beyond = 0;
	let failed: Explored["failed"];
	const visit = (order: Order, from: number): void => {
		const isRoot = order.isEmpty();
		const { options, failure } = play(small, order);
		if (!isRoot || part === 0) orders += 1;
		decisions = math.max(decisions, options.size());
		if (failure !== undefined) {
			failed = { order: orderText(order), failure };
			return;
		}
		for (let decision = from; decision < options.size(); decision++) {
			if (isRoot && decision % parts !== part) continue;
			for (let choice = 1; choice < options[decision]; choice++) {
				if (order.size() === depth) {
					beyond += 1;
					continue;
				}
				const longer = new Map<number, number>();
				for (const [at, chosen] of order) longer.set(at, chosen);
				longer.set(decision, choice);
				visit(longer, decision + 1);
				if (failed !== undefined) return;
			}
		}
	};
	visit(new Map(), 0);
	return { orders, decisions, beyond, failed };
}
