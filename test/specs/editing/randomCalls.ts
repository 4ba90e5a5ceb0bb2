import { SeededRandom } from "../../../kit/cloud/random";
import { deepClone } from "../../../src/util/deepClone";
import { Data } from "./scene";

/** Owners 0 to 2 are session-locked profiles. These are a lockless key and a drop-in profile. */
export const [GUILD, DROP_IN] = [3, 4];

const METHODS = ["direct", "field", "edit", "update"] as const;
const ENDINGS = ["return", "return", "return", "throw", "cancel"] as const;

/** Moves coins, and a pet if there is one. It throws if one half is rejected. */
export interface Transfer {
	readonly from: number;
	readonly to: number;
	readonly coins: number;
	readonly method: (typeof METHODS)[number];
	readonly creditsFirst: boolean;
}

/** A helper whose edit of the profile `rejects` is invalid. Its caller ignores the result. */
export interface Rejected {
	readonly rejects: number;
}

/** An edit of one profile or a commit, whose failure the caller ignores. */
export interface Call {
	readonly isCommit: boolean;
	readonly owners: ReadonlyArray<number>;
	readonly steps: ReadonlyArray<Transfer | Call | Rejected>;
	readonly ending: (typeof ENDINGS)[number];
}

export function randomCall(random: SeededRandom, depth: number, hasRejected: boolean): Call {
	const pair = (last: number, from = random.integer(0, last)) => [
		from,
		(from + random.integer(1, last)) % (last + 1),
	];
	const isCommit = depth === 0 && random.chance(0.35);
	const steps = new Array<Transfer | Call | Rejected>();
	for (const _ of $range(1, random.integer(1, 3))) {
		// Only a commit can undo a change of a drop-in's data.
		const [from, to] = pair(isCommit ? DROP_IN : GUILD);
		const method = METHODS[random.integer(0, 3)];
		const transfer = { from, to, method, coins: random.integer(1, 45), creditsFirst: random.chance(0.5) };
		steps.push(depth < 3 && random.chance(0.45) ? randomCall(random, depth + 1, hasRejected) : transfer);
		if (hasRejected && random.chance(0.1)) steps.push({ rejects: random.integer(0, 2) });
	}
	const owners = !isCommit ? [random.integer(0, 2)] : random.chance(0.25) ? [DROP_IN] : pair(GUILD);
	return { isCommit, owners, steps, ending: ENDINGS[random.integer(0, 4)] };
}

/**
 * Returns what `call` makes of plain tables, and whether it or an edit inside it is rejected. `open` lists the profiles
 * that are not checked at this depth.
 */
export function expected(call: Call, before: Array<Data>, open: ReadonlyArray<number>): [Array<Data>, boolean] {
	const inside = [...open, ...call.owners];
	let all = deepClone(before) as Array<Data>;
	let hasRejection = false;
	for (const step of call.steps) {
		if ("rejects" in step) hasRejection = true;
		else if ("steps" in step) {
			const [after, isRejected] = expected(step, all, inside);
			all = after;
			hasRejection ||= isRejected;
		} else {
			const [from, to] = [all[step.from], all[step.to]];
			from.coins -= step.coins;
			to.coins += step.coins;
			if (!from.pets.isEmpty()) to.pets.push(from.pets.shift()!);
			if (from.coins < 0 && !inside.includes(step.from)) return [before, true];
		}
	}
	if (call.ending !== "return") return [before, hasRejection];
	if (call.owners.some((owner) => all[owner].coins < 0 && !open.includes(owner))) return [before, true];
	return [hasRejection ? before : all, hasRejection];
}
