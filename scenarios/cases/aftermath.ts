import { requestsIn } from "../../src/record/openRequests";
import { StoredRecord } from "../../src/record/types";
import { Evidence } from "./operation";
import { PlayerWatch } from "./playerWatch";
import { ShownWorld } from "./shownWorld";
import { Seat, Wallet } from "./venue";

const STORE = "PlayerData";
/** The ending looks at its players this often, and less often after `BRISK_SECONDS`, to keep a long wait cheap. */
const LOOK_SECONDS = 0.05;
const BRISK_SECONDS = 120;
/** The delay before a kicked player tries to join again. */
const RETRY_SECONDS = 2;
/** Long enough for a crashed server's lock to expire, with every library. */
const PATIENCE_SECONDS = 3600;
/** How long the players play before their data is saved, so that requests still under way can arrive. */
const SETTLE_SECONDS = 1;

function areIn(world: ShownWorld): boolean {
	return world.players().every((watch) => watch.latest()?.state === "playing");
}

function wantsToJoin(world: ShownWorld, watch: PlayerWatch): boolean {
	const last = watch.latest();
	if (last?.state === "kicked") return world.now() >= last.at + RETRY_SECONDS;
	return last?.state !== "playing" && last?.state !== "waiting";
}

/**
 * Plays the ending that all cases share: every player joins a running server, again after each further crash or kick.
 * Then it calls `finish`, and again later while that returns undefined. Yields, and returns that result, or undefined
 * if the players have given up.
 */
export function rejoin<T extends defined>(world: ShownWorld, finish: () => T | undefined): T | undefined {
	const start = world.now();
	const { venues } = world;
	while (world.now() < start + PATIENCE_SECONDS) {
		for (const watch of world.players().filter((each) => wantsToJoin(world, each))) {
			const venue = venues.find(({ server }) => server.alive && !server.closing) ?? venues[0].another();
			venue.server.join(watch.user);
		}
		world.wait(world.now() < start + BRISK_SECONDS ? LOOK_SECONDS : RETRY_SECONDS);
		const result = areIn(world) && !world.isMishapDue() ? finish() : undefined;
		if (result !== undefined) return result;
	}
	return undefined;
}

/**
 * Saves every player, and reads Baton's records. Returns undefined if a request fails, a session ends, or a record is
 * still part of something unfinished. Yields.
 */
export function saveAndRead(world: ShownWorld): Evidence<never> | undefined {
	const playsUntil = world.now() + SETTLE_SECONDS;
	world.waitUntil(() => world.now() >= playsUntil || !areIn(world));
	if (!areIn(world)) return undefined;
	const seats = world.players().map((watch) => ({ user: watch.user, ...watch.playing()! }));
	const answers = new Array<boolean>();
	for (const { venue, seat } of seats) venue.server.spawn(() => answers.push(seat.save()));
	world.waitUntil(() => answers.size() === seats.size() || !areIn(world), PATIENCE_SECONDS);
	if (!areIn(world) || answers.includes(false)) return undefined;

	const [isRead, shared] = pcall(() => seats[0].venue.sharedCoins());
	const recordOf = (user: number) => world.store(STORE).get<StoredRecord>(`Player_${user}`);
	if (!isRead || !seats.every(({ user, seat }) => seat.active() && isSettled(recordOf(user), seat))) return undefined;
	return {
		stored: (user) => recordOf(user)!.Data as never,
		hasMail: (user) => !(recordOf(user)!.Meta.Inbox ?? []).isEmpty(),
		loaded: new Map(seats.map(({ user, seat }) => [user, seat.data() as never])),
		shared,
	};
}

/** Returns true if no trade, transaction, escrow or message is about to change the record's data. */
function isSettled(record: StoredRecord | undefined, seat: Seat): boolean {
	if (record === undefined) return false;
	const { Data, Pending, Meta } = record;
	// A save that finds a message applies it to the session, and only the next one stores that.
	if (!(Meta.Inbox ?? []).isEmpty() && (Data as Wallet).coins !== seat.data().coins) return false;
	return Pending === undefined && Meta.PendingTransaction === undefined && requestsIn(Data) === undefined;
}
