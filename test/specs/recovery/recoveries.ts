import { TraceCall } from "../../../kit/cloud/trace";
import { must } from "../assertions";
import { STORE } from "../game";
import { KEYS, Outcome, Setting, sibling, Side, SIDES, Traders, TradeServer, withTraders } from "../trade/traders";

/** A write of a recovering server: where it goes, and what it is for. */
export interface RecoveryWrite {
	readonly at: "journal" | Side | "removal";
	readonly title: string;
}

/**
 * A trade whose server crashed after one of its six writes, and the writes of the server that then loads both players.
 */
export interface Cut {
	readonly title: string;
	readonly outcome: Outcome;
	/** Runs the trade up to that write, and crashes its server. Yields. */
	readonly make: (traders: Traders) => void;
	/** All DataStore writes of a server that loads A and then B, in order. */
	readonly writes: ReadonlyArray<RecoveryWrite>;
}

const JOURNAL = "journal";
const abort: RecoveryWrite = { at: JOURNAL, title: "the abort" };
const removal: RecoveryWrite = { at: "removal", title: "the removal" };
const settleOf = (side: Side): RecoveryWrite => ({ at: side, title: `${side}'s settle` });
const noteOf = (side: Side): RecoveryWrite => ({ at: JOURNAL, title: `${side}'s acknowledgement` });
const fenceOf = (side: Side): RecoveryWrite => ({ at: side, title: `the fence of ${side}` });
const lockOf = (side: Side): RecoveryWrite => ({ at: side, title: `${side}'s lock` });

/**
 * Returns the writes of a recovery that finds no pointer in the other record, from settling to the journal's removal.
 */
const alone = (side: Side): ReadonlyArray<RecoveryWrite> => [
	settleOf(side),
	noteOf(side),
	fenceOf(sibling(side)),
	noteOf(sibling(side)),
	removal,
];

/** The writes that recover and lock both records. */
const BOTH: ReadonlyArray<RecoveryWrite> = [
	settleOf("A"),
	noteOf("A"),
	lockOf("A"),
	settleOf("B"),
	noteOf("B"),
	removal,
	lockOf("B"),
];

/** Crashes the trade's server after its `nth` DataStore write. */
function dieAfter(traders: Traders, nth: number): void {
	traders.fault({ durableOnly: true, nth, effect: "crashAfter" });
	traders.start();
	traders.world.waitUntil(() => !traders.host.server.alive, 60);
}

/** Crashes the trade's server after one participant's `nth` write. The other participant's write never arrives. */
function dieBetween(traders: Traders, side: Side, nth: number): void {
	traders.fault({ key: KEYS[sibling(side)], durableOnly: true, nth, effect: "hang" });
	traders.fault({ key: KEYS[side], durableOnly: true, nth, effect: "crashAfter" });
	traders.start();
	traders.world.waitUntil(() => !traders.host.server.alive, 60);
}

const LOCKS = [lockOf("A"), lockOf("B")];

/** Every point at which a trade can be interrupted, with A loaded first. The cases with B first are symmetric. */
export const CUTS: ReadonlyArray<Cut> = [
	{
		title: "after write 1, the journal",
		outcome: "aborted",
		make: (traders: Traders) => dieAfter(traders, 1),
		writes: LOCKS,
	},
	{
		title: "after A's prepare alone",
		outcome: "aborted",
		make: (traders: Traders) => dieBetween(traders, "A", 1),
		writes: [abort, ...alone("A"), ...LOCKS],
	},
	{
		title: "after B's prepare alone",
		outcome: "aborted",
		make: (traders: Traders) => dieBetween(traders, "B", 1),
		writes: [lockOf("A"), abort, ...alone("B"), lockOf("B")],
	},
	{
		title: "after both prepares",
		outcome: "aborted",
		make: (traders: Traders) => dieAfter(traders, 3),
		writes: [abort, ...BOTH],
	},
	{
		title: "after write 4, the decision",
		outcome: "committed",
		make: (traders: Traders) => dieAfter(traders, 4),
		writes: BOTH,
	},
	{
		title: "after A's settle alone",
		outcome: "committed",
		make: (traders: Traders) => dieBetween(traders, "A", 2),
		writes: [lockOf("A"), ...alone("B"), lockOf("B")],
	},
	{
		title: "after B's settle alone",
		outcome: "committed",
		make: (traders: Traders) => dieBetween(traders, "B", 2),
		writes: [...alone("A"), ...LOCKS],
	},
	{
		title: "after both settles",
		outcome: "committed",
		make: (traders: Traders) => dieAfter(traders, 6),
		writes: LOCKS,
	},
];

/** Returns the filter with which a fault matches the recovering server's write number `index`. */
export function placeOf(traders: Traders, { writes }: Cut, index: number): PlaceOfWrite {
	const { at } = writes[index];
	if (at === "removal") return { op: "RemoveAsync" };
	const nth = writes.filter((write, place) => place <= index && write.at === at).size();
	return { op: "UpdateAsync", key: at === JOURNAL ? traders.journalKeys()[0] : KEYS[at], nth };
}

export interface PlaceOfWrite {
	readonly op: string;
	readonly key?: string;
	readonly nth?: number;
}

/** Returns a server's DataStore writes in the form of {@link Cut.writes}. */
export function writtenAt(
	traders: Traders,
	{ server }: TradeServer,
	since: number,
): ReadonlyArray<RecoveryWrite["at"]> {
	const calls = traders.world.trace.select({ service: "DataStore", store: STORE, server, since, wrote: true });
	const places = new Array<RecoveryWrite["at"]>();
	for (const call of calls) {
		const place = placeIn(call);
		if (place !== undefined) places.push(place);
	}
	return places;
}

function placeIn({ op, key }: TraceCall): RecoveryWrite["at"] | undefined {
	if (op === "RemoveAsync") return "removal";
	for (const side of SIDES) if (key === KEYS[side]) return side;
	// Baton reads the store's time with a separate write.
	return key !== undefined && key.find("CKTxn_", 1, true)[0] === 1 ? JOURNAL : undefined;
}

/** Returns true if no record points to the journal, so that no server needs it or removes it after a crash. */
export function isUnreferenced(traders: Traders): boolean {
	return !traders.points("A") && !traders.points("B");
}

/** Joins A and then B in another thread. The result has the data that they loaded. Does not yield. */
export function letIn(traders: Traders, market: TradeServer): () => Outcome | undefined {
	let seen: Outcome | undefined;
	market.server.spawn(() => {
		const shown = SIDES.map((side) => traders.check(market.joined(side), side));
		must(shown[0] === shown[1], `A was loaded as ${shown[0]}, B as ${shown[1]}`);
		seen = shown[0];
	});
	return () => seen;
}

/** Runs a spec with a trade that was interrupted at `cut`, a server that recovers it, and two more servers. */
export function withCut(
	cut: Cut,
	body: (traders: Traders, recoverer: TradeServer, others: ReadonlyArray<TradeServer>) => void,
	setting?: Setting,
): void {
	withTraders(
		(traders, fresh) => {
			cut.make(traders);
			must(traders.answer === undefined, "the trade has answered");
			body(traders, fresh[0], [fresh[1], fresh[2]]);
		},
		{ servers: 3, ...setting },
	);
}
