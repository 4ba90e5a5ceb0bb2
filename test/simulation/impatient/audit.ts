import { DeepReadonly } from "../../../src/data/deepReadonly";
import { LOST_SECONDS } from "../crash";
import { hasWarned, warningTimes } from "../notices";
import { Troubles } from "../troubles";
import { Act, Edit, Ledger } from "./ledger";
import { GUILD, NEW_PURSE, Purse } from "./purse";

/** Seconds in which a commit ends once its calls work again: a pause between two tries, and its writes. */
const STUCK_SECONDS = 10;

type Purses = ReadonlyMap<string, DeepReadonly<Purse>>;

/** Judges what is stored in the end: each act and its answer, the wages, the sum of coins, and each pet's one place. */
export function audit(ledger: Ledger, purses: Purses): void {
	let coins = 0;
	const pets = new Map<number, number>();
	const countPet = (pet: number | undefined, by: number): void => {
		if (pet !== undefined) pets.set(pet, (pets.get(pet) ?? 0) + by);
	};
	for (const [key, purse] of purses) {
		coins += purse.coins - purse.wages - NEW_PURSE.coins;
		for (const pet of purse.pets) countPet(pet, 1);
		if (purse.coins < 0) ledger.breaks(`${key} has ${purse.coins} coins`);
		if (new Set(purse.acts).size() < purse.acts.size()) ledger.breaks(`an act counts twice for ${key}`);
		const paid = ledger.wages.filter((wage) => wage.key === key);
		const lost = paid.size() - purse.wages;
		if (lost < 0 || (lost > 0 && lost > paid.filter((wage) => mayBeLost(ledger, wage)).size()))
			ledger.breaks(`${key} has ${purse.wages} of ${paid.size()} wages`);
	}
	for (const act of ledger.acts) {
		const kept = act.moves.filter(({ key }) => purses.get(key)!.acts.includes(act.id));
		// Coins and pets come only from the shop, from purchases, and from gifts that the guarantees let tear.
		if (!(act.isCommit ? judgeCommit(ledger, act, kept.size()) : judgeEdits(ledger, act, kept))) continue;
		for (const move of kept) {
			coins -= move.coins;
			countPet(move.gains, -1);
			countPet(move.loses, 1);
		}
	}
	if (coins !== 0) ledger.breaks(`${math.abs(coins)} coins ${coins > 0 ? "came from nowhere" : "have vanished"}`);
	for (const [pet, extra] of pets)
		if (extra !== 0) ledger.breaks(`pet ${pet} ${extra > 0 ? "is copied" : "has vanished"}`);
}

/** Nothing excuses half a commit or a false answer. Returns whether it is whole. */
function judgeCommit(ledger: Ledger, { id, kind, moves, told }: Act, kept: number): boolean {
	if (told === "committed" && kept === 0) ledger.breaks(`${kind} ${id} was called committed, and is not stored`);
	if (told === "failed" && kept > 0) ledger.breaks(`${kind} ${id} was called failed, and is stored`);
	if (kept > 0 && kept < moves.size()) ledger.breaks(`half of ${kind} ${id} is stored`);
	return kept === moves.size();
}

/** Returns whether the guarantees allow what is left of it. */
function judgeEdits(ledger: Ledger, { id, kind, moves, server, at, saved }: Act, kept: Act["moves"]): boolean {
	const lost = moves.filter((move) => !kept.includes(move));
	return lost.every(({ key }) => {
		const edit = { server, key, at };
		// A flush does not wait for the tails.
		const isTorn = kept.some((move) => move.key !== GUILD);
		const why = isTorn ? whyTorn(ledger, edit) : undefined;
		if (why !== undefined) ledger.count(`gift torn by ${why}`);
		if (!saved.has(key) && (isTorn ? why !== undefined : mayBeLost(ledger, edit))) return true;
		ledger.breaks(
			`${kind} ${id} is ${saved.has(key) ? "saved and lost" : isTorn ? "torn" : "lost"}: ${key} lacks it`,
		);
		return false;
	});
}

/** The documented way in which this edit can be lost while others of its frame are kept. */
function whyTorn({ commits, notices, lostLocks, troubled }: Ledger, { server, key, at }: Edit): string | undefined {
	const isTroubled = troubled.has(server);
	const hasCrashed = !server.alive && !server.tornDown;
	if (key === GUILD)
		return hasCrashed || (!troubled.isEmpty() && hasWarned(server, at, key, "not known to be stored"))
			? "an unflushed edit"
			: undefined;
	if (isTroubled && commits.hasDropped({ server, key, at }) && wasStuck({ server, key, at })) return "dropped edits";
	if (isTroubled && lostLocks.some((lock) => lock.server === server && lock.key === key && lock.at >= at))
		return "a lost lock";
	if (server.alive) return undefined;
	const stuck = commits.below(server, at, math.max(at, server.endedAt! - LOST_SECONDS.usual), key);
	if (hasCrashed && stuck !== undefined && notices.has(server, stuck.from, "trade"))
		return "a crash in a slow commit";
	return isTroubled && notices.has(server, at, "slow", "spill") ? "failing tails" : undefined;
}

/** Whether calls were failing shortly before the edit was dropped. An outage that is long over excuses nothing. */
function wasStuck({ server, key, at }: Edit): boolean {
	const troubles = new Troubles(server);
	const drops = warningTimes(server, at, `"${key}"`, "edits are dropped");
	return drops.some((dropped) => troubles.has(undefined, dropped - STUCK_SECONDS, dropped));
}

function mayBeLost(ledger: Ledger, edit: Edit): boolean {
	const { server, at } = edit;
	if (whyTorn(ledger, edit) !== undefined) return true;
	if (server.alive || server.tornDown) return false;
	const age = ledger.troubled.has(server) ? new Troubles(server).playedSince(at) : server.endedAt! - at;
	return age <= LOST_SECONDS[ledger.commits.below(server, at, at) !== undefined ? "commits" : "usual"];
}
