import { simulate } from "../kit/cloud/simulate";
import { World } from "../kit/cloud/world";
import { Crowd, firstRecord } from "../scenarios/cases/crowd";
import { Host } from "../scenarios/cases/host";
import { workloads } from "../scenarios/cases/workloads";
import { Cell, Row, Spread } from "./cell";
import { spreadOf } from "./crashes";
import { Library } from "./library";

const PLAYERS = 18;
const FULL_SERVER = 50;
const JOIN_SECONDS = 5;
/** By then tails spill. */
const PLAY_SECONDS = 20;
/** Seconds between two hops, which meet the heartbeat at all its moments. */
const HOP_SECONDS = 2.3;
const TRADES = 21;
const TRADE_PAUSE_SECONDS = 3.3;

const row = (id: string, title: string, points?: Array<string>): Row => ({ id, part: "pets", title, points });
const SPREAD = ["median", "most"];

export const petRows: ReadonlyArray<Row> = [
	row("pets-hop", "A hop from a server that still has the player", SPREAD),
	row("pets-all", `All ${FULL_SERVER} players of a server hop at once`, SPREAD),
	row("pets-all-cost", "DataStore updates and reads for each of them, on both servers"),
	row("pets-trade", "A trade", SPREAD),
];

/** How some hops went. Waits are virtual seconds. */
export interface Hops {
	readonly waits: Spread;
	readonly kicked: number;
	/** Updates and reads of both servers, for each player. */
	readonly updates: number;
	/** How many requests failed, or had to queue for budget. */
	readonly throttled: number;
}

function inPetGame<R>(library: Library, players: number, seed: number, body: (host: Host, crowd: Crowd) => R): R {
	const record = firstRecord(library.open, workloads.pets);
	let result: R | undefined;
	simulate({ seed, profile: "live" }, (world) => {
		const host = library.open(world);
		const crowd = new Crowd(host, { workload: workloads.pets, record, players });
		crowd.enter(JOIN_SECONDS);
		world.wait(PLAY_SECONDS);
		result = body(host, crowd);
	});
	return result!;
}

function throttledSince(world: World, since: number): number {
	const queued = world.trace.events.filter(({ text }) => text.find("added to queue", 1, true)[0] !== undefined);
	return (
		queued.size() +
		world.trace
			.select({ since })
			.filter(({ outcome }) => outcome === "failed")
			.size()
	);
}

/** The players of a server join another one, so many seconds apart, while the first still has them. */
export function measureHops(library: Library, players: number, apartSeconds: number, seed: number): Hops {
	return inPetGame(library, players, seed, ({ server: { world } }) => {
		const other = library.open(world);
		world.wait(JOIN_SECONDS);
		const since = world.now();
		const waits = new Array<number>();
		let kicked = 0;
		for (const user of $range(1, players)) {
			other.server.spawn(() => {
				const began = world.now();
				const arrival = other.join(user);
				if ("cause" in arrival) kicked += 1;
				waits.push(arrival.at - began);
			});
			world.wait(apartSeconds);
		}
		world.waitUntil(() => waits.size() === players);
		const sent = world.trace
			.select({ service: "DataStore", since })
			.filter(({ op, outcome }) => (op === "UpdateAsync" || op === "GetAsync") && outcome !== "cached");
		const updates = sent.size() / players;
		return { waits: spreadOf(waits), kicked, updates, throttled: throttledSince(world, since) };
	});
}

/** Pairs of players trade, one after the other. Undefined if the library has no trades. */
export function measureTradeWaits(library: Library, seed: number): Spread | undefined {
	const { trade } = library.together;
	if (trade === undefined) return undefined;
	return inPetGame(library, PLAYERS, seed, (host, crowd) => {
		const { world } = host.server;
		const sessions = crowd.playing().map(({ session }) => session);
		const waits = table.create(TRADES, 0).map((_, turn) => {
			world.wait(TRADE_PAUSE_SECONDS);
			const began = world.now();
			trade(host, [sessions[(2 * turn) % PLAYERS], sessions[(2 * turn + 1) % PLAYERS]], world);
			return world.now() - began;
		});
		return spreadOf(waits);
	});
}

/** Plays all rows with one library. */
export function measurePetWaits(library: Library, seed: number, emit: (cell: Cell) => void): void {
	const tell = (id: string, figures: Pick<Cell, "waits" | "text">): void =>
		emit({ row: id, library: library.name, ...figures });
	const shown = ({ kicked, waits }: Hops): Pick<Cell, "waits" | "text"> =>
		kicked > 0 ? { text: `${kicked} kicked` } : { waits };
	tell("pets-hop", shown(measureHops(library, PLAYERS, HOP_SECONDS, seed)));
	const all = measureHops(library, FULL_SERVER, 0, seed);
	tell("pets-all", shown(all));
	const budget = all.throttled > 0 ? `${all.throttled} throttled` : "none throttled";
	tell("pets-all-cost", { text: `${"%.1f".format(all.updates)}, ${budget}` });
	const waits = measureTradeWaits(library, seed);
	tell("pets-trade", waits !== undefined ? { waits } : { text: "no trades" });
}
