import { isSame } from "../engine/values.ts";
import type { Setup, World } from "./state.ts";
import { type Data, messageWaits, type Player } from "./stories.ts";

/** Checks the record when a load has acquired its lock. */
export function judgeLoad(setup: Setup, world: World, player: Player): string | undefined {
	const stored = world.storedLater[player];
	if (stored && !isSame(stored, world.records[player].data)) return "what a later session has stored is undone";
	return setup.on.inOne ? judgeReturn(setup, world, player) : undefined;
}

/** Checks a player's recovered data against what S had, the first time that the game sees the record. */
export function judgeReturn({ story }: Setup, world: World, player: Player): string | undefined {
	const { loaded, saved, logged, isExempt } = world;
	if (loaded[player] !== undefined) return undefined;
	const data = (loaded[player] = world.records[player].data);
	const isSince = (oldest: number): boolean => story.versions[player].slice(oldest).some((had) => isSame(had, data));
	if (!isSince(0)) return "data that the player never had";
	// If S is still running, nothing that it has written may be missing.
	const promised = Math.max(saved[player], logged, world.server?.sessions[player].written ?? 0);
	if (!isExempt[player] && !isSince(promised)) {
		return saved[player] > logged ? "an answered save is undone" : "older than the last answered tail";
	}

	const { A, B } = loaded;
	if (A === undefined || B === undefined) return undefined;
	if (story.hasTransaction && A.items + B.items !== 1) return "half a transaction";
	if (!world.isOneInstant || isExempt.A || isExempt.B) return undefined;
	const isOneInstant = story.versions.A.some((had, version) => isSame([had, story.versions.B[version]], [A, B]));
	return isOneInstant ? undefined : "A and B are back at different moments";
}

/** Checks that the message was applied exactly once, after a later session has emptied the inbox. */
export function judgeMessage({ story }: Setup, player: Player, { messages }: Data): string | undefined {
	if (messages > 1) return "a message counts twice";
	return messages === 0 && messageWaits(story, player, 0) ? "a message is lost" : undefined;
}
