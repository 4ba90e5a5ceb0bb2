import { isSame } from "../engine/values.ts";
import type { Setup, World } from "./state.ts";
import { otherOf, type Player } from "./stories.ts";

/** Checks the data that a player will load, once the record no longer has the lock of S. */
export function judgeReturn({ story }: Setup, world: World, player: Player): string | undefined {
	const { records, server, isErased } = world;
	const isSince = (oldest: number): boolean =>
		story[player].slice(oldest).some((had) => isSame(had, records[player].data));
	if (player === "A" && isErased) return undefined;
	if (!isSince(0)) return "data that the player never had";
	if (!isSince(world.saved[player])) return "an answered save is undone";
	if (server !== undefined && !isSince(server.version)) return "play is lost without a crash";
	if (world.isExempt) return undefined;
	if (!isSince(Math.max(world.logged, world.released[player]))) return "older than the last answered tail";
	if (!world.isOneInstant || isErased || records[otherOf(player)].seq !== undefined) return undefined;
	const isOneInstant = story.A.some((had, version) =>
		isSame([had, story.B[version]], [records.A.data, records.B.data]),
	);
	return isOneInstant ? undefined : "A and B are back at different moments";
}

export function judge({ isErased, places }: World): string | undefined {
	return isErased && places.spill?.tails.A ? "an erased player's tail is in the spill" : undefined;
}

/** Whether S has ended and its logs need no more cleanup. Without a spill, a primary log is left to expire. */
export function isClearedAway({ server, places, isListed }: World): boolean {
	return server === undefined && places.spill === undefined && (places.primary === undefined || !isListed);
}
