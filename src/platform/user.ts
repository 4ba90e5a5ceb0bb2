/**
 * A Roblox `User` of this experience, such as `player.User`. Declared here because older `@rbxts/types` lack the type.
 */
export interface UserLike {
	readonly Id: number;
	readonly DomainType: unknown;
}

/** By its fields, so that a test can stand in for one. */
export function isUser(value: unknown): value is UserLike {
	if (!typeIs(value, "User") && !typeIs(value, "table")) return false;
	const { Id, DomainType } = value as UserLike;
	return typeIs(Id, "number") && typeIs(DomainType, "EnumItem");
}

/** The id of a `User` of an experience; anything else as it is. The same id in an OAuth app may be somebody else. */
export function idOrKey(who: number | string | UserLike): number | string | UserLike {
	return isUser(who) && (who.DomainType as EnumItem).Name === "EXPERIENCE" ? who.Id : who;
}

/** Returns true for a `Player`, or a test's table that stands for one. */
export function isPlayer(value: unknown): value is Player {
	if (typeIs(value, "Instance")) return value.IsA("Player");
	return typeIs(value, "table") && typeIs((value as Player).UserId, "number");
}
