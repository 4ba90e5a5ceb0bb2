import type { Move } from "../engine/model.ts";
import type { Setup, World } from "./state.ts";
import type { Player } from "./stories.ts";

// The write quota of A's key, in copies of its record. There is no clock: the minute may end at any moment, or outlast S.

const QUOTA = 8;
/** A commit begins with this much room, and messages leave a little more. */
const [FOR_COMMIT, SPARE] = [5, 7];

function roomOf(world: World): number {
	return world.room ?? QUOTA;
}

export function mayBegin({ on }: Setup, world: World): boolean {
	return !on.room || roomOf(world) >= FOR_COMMIT;
}

export function hasRoom(world: World, player: Player, copies: number): boolean {
	return player !== "A" || roomOf(world) >= copies;
}

export function spend({ hasQuota }: Setup, world: World, player: Player, copies: number): void {
	if (hasQuota && player === "A") world.room = roomOf(world) - copies;
}

/** What players can do to the quota. */
export function quotaMoves({ on, hasQuota }: Setup, world: World, move: Move<World>): void {
	if (!hasQuota) return;
	const left = on.spare ? SPARE : 0;
	if (roomOf(world) > left) move("players send A all the messages that they can", (next) => (next.room = left));
	// The saves of a participant wait for its commit.
	if (world.server !== undefined && world.server.sessions.A.commit === undefined) {
		move("A makes the game save until the key is throttled", (next) => (next.room = 0));
	}
	if (world.room !== undefined) move("a minute passes", (next) => (next.room = undefined));
}
