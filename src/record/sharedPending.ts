import { StoredPending } from "./types";

/**
 * A fake migration name for a `Pending` with `Shared`. Version 0.1 would apply that `Pending` but forget its ids, so
 * they could be committed twice. An unknown migration makes it fail with `outdated` instead.
 */
const FENCE = "CKSharedCommit";

/** What a committed `Pending` adds to a record besides its data. */
export interface PendingParts {
	readonly migrations: ReadonlyArray<string>;
	/** The `id` options of the transactions in the commit. */
	readonly names: ReadonlyArray<string>;
}

/** Returns the fields of a `Pending` that store these parts. Pure. */
export function packPending({
	migrations,
	names,
}: PendingParts): Pick<StoredPending, "Migrations" | "Once" | "Shared"> {
	if (names.size() < 2) return { Migrations: migrations, Once: names[0] };
	return { Migrations: [...migrations, FENCE], Shared: names };
}

/** The inverse of {@link packPending}. Pure. */
export function unpackPending({ Migrations, Once, Shared }: StoredPending): PendingParts {
	if (Shared === undefined) return { migrations: Migrations, names: Once !== undefined ? [Once] : [] };
	return { migrations: Migrations.filter((name) => name !== FENCE), names: Shared };
}
