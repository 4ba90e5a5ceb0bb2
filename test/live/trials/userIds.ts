import type { DataDriver } from "../../../src";
import type { UserLike } from "../../../src/platform/user";
import { Outcome } from "./trial";

/**
 * Checks that a driver finds a player's profile by `player.User`, as it does by `UserId`. Yields until it has loaded.
 */
export function compareUserIds<T extends object>(driver: DataDriver<T>, player: Player): Outcome {
	const user = (player as unknown as { readonly User: UserLike }).User;
	const profile = driver.waitForProfile(player).unwrap();
	const [isOk, found] = pcall(() => driver.get(user));
	const isGood = isOk && found === profile;
	const ids = `User.Id ${user.Id} in ${user.DomainType}, UserId ${player.UserId}`;
	return { measured: `${isGood ? "found" : "not found"}: ${ids}`, isGood };
}
