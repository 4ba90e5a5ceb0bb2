import type { UserLike } from "../../../src/platform/user";
import { Outcome } from "./trial";

/** Baton takes `player.User` and `player.UserId` for the same key, which holds only if their numbers are equal. */
export function compareUserIds(player: Player): Outcome {
	const { Id } = (player as unknown as { readonly User: UserLike }).User;
	return { measured: `User.Id ${Id}, UserId ${player.UserId}`, isGood: Id === player.UserId };
}
