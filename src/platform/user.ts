/**
 * A Roblox `User` of this experience, such as `player.User`. Declared here because older `@rbxts/types` lack the type.
 */
export interface UserLike {
	readonly Id: number;
	readonly DomainType: unknown;
}

/**
 * The value of `Enum.DomainType.Experience`. Roblox has renamed that item, so its name depends on the engine's version.
 */
const EXPERIENCE = 1;

/** Recognizes a `User` by its fields, so that tests can pass a table. */
export function isUser(value: unknown): value is UserLike {
	if (!typeIs(value, "User") && !typeIs(value, "table")) return false;
	const { Id, DomainType } = value as UserLike;
	return typeIs(Id, "number") && typeIs(DomainType, "EnumItem");
}

/**
 * Converts an experience's `User` to its id, and leaves other values alone. An OAuth app's ids name other users, and
 * in an unpublished place every player's `User` can have the id 0.
 */
export function idOrKey(who: number | string | UserLike): number | string | UserLike {
	return isUser(who) && (who.DomainType as EnumItem).Value === EXPERIENCE && who.Id !== 0 ? who.Id : who;
}

/** Returns true for a `Player`, or a test's table that stands for one. */
export function isPlayer(value: unknown): value is Player {
	if (typeIs(value, "Instance")) return value.IsA("Player");
	return typeIs(value, "table") && typeIs((value as Player).UserId, "number");
}
