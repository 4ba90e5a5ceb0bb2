import type { Move } from "../engine/model.ts";
import type { Setup, World } from "./state.ts";
import type { Player } from "./stories.ts";

// The per-minute write quota of A's key, in copies of its record. The model has no clock, so the quota may reset at any
// moment, or not before S ends.

const QUOTA = 8;
/** The quota that a commit needs to begin, and the quota that messages must leave unused. */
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

/** The moves that use up or reset the quota. */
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
