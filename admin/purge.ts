import { BatonError, err, ok, RESERVED_PREFIX, Result } from "../src/internal";
import { DeskStore } from "./deskStore";
import { Place, Purged } from "./types";

/** How many records an error names. */
const NAMED_RECORDS = 10;

/** A journal keeps one user id once the other player is erased, but it is the trade's record and not that user's. */
function isJournal({ key }: Place): boolean {
	return key.sub(1, RESERVED_PREFIX.size()) === RESERVED_PREFIX;
}

function namesOf(places: ReadonlyArray<Place>): string {
	const names = places
		.filter((_, index) => index < NAMED_RECORDS)
		.map(({ store, scope, key }) => `"${key}" in store "${store}", scope "${scope}"`);
	if (places.size() > NAMED_RECORDS) names.push(`and ${places.size() - NAMED_RECORDS} more`);
	return names.join("; ");
}

/**
 * Deletes a user's old versions on the record server. It never deletes a record: only an erasure in the record's own
 * store also clears its log and journal copies, and bans its import.
 */
export class Purger {
	private readonly store: string;
	private readonly scope: string;

	public constructor(private readonly desk: DeskStore) {
		this.store = desk.options.store;
		this.scope = desk.options.scope ?? "global";
	}

	/**
	 * Returns the places besides `keys` whose versions a purge would delete. Fails if the user has a record besides
	 * `keys`, which would outlive the purge. Writes nothing. Yields. Errors: `invalid_record`, `unsupported`, `roblox`.
	 */
	public preview(userId: number, keys: ReadonlyArray<string>): Result<ReadonlyArray<Place>> {
		const found = this.ask<Record<"records" | "versions", ReadonlyArray<Place>>>(
			(why) =>
				`nothing was erased: the record server did not list the records of user ${userId} (${why}). Try again later`,
			`${userId}`,
		);
		if (!found.success) return found;
		const isOther = ({ store, scope, key }: Place): boolean =>
			store !== this.store || scope !== this.scope || !keys.includes(key);
		const others = found.value.records.filter((place) => isOther(place) && !isJournal(place));
		if (others.isEmpty()) return ok(found.value.versions.filter(isOther));
		const message =
			`Baton: nothing was erased: user ${userId} also has ${namesOf(others)}. Check --store, --scope and --key, ` +
			`which name "${keys[0]}" in store "${this.store}", scope "${this.scope}". ` +
			"If those records must go too, first erase each with its own flags and --keep-versions (the option purge: false) or " +
			"driver.erase, and then purge. To leave them, erase this one with --keep-versions";
		return err(new BatonError("invalid_record", message, { store: this.store, retryable: false }));
	}

	/**
	 * Deletes all versions of the erased `keys`, and all that name the user. Fails afterwards if the user has a record
	 * again. Yields. Errors: `invalid_record`, `unsupported`, `roblox`.
	 */
	public purge(userId: number, keys: ReadonlyArray<string>): Result<Purged> {
		const { store, scope } = this;
		const purged = this.ask<Purged & { readonly own: ReadonlyArray<Place> }>(
			(why) =>
				`the record of user ${userId} is erased, but the purge failed (${why}). Erase the user again to finish it`,
			`${userId}/purge`,
			this.desk.platform.http.JSONEncode({ store, scope, keys }),
		);
		if (!purged.success) return purged;
		const { versions, own, shared } = purged.value;
		const added = own.filter((place) => !isJournal(place));
		if (added.isEmpty()) return ok({ versions, shared: [...shared, ...own] });
		const message =
			`Baton: user ${userId} is erased and purged, but has meanwhile got ${namesOf(added)}, which stays. ` +
			"Erase the user there too";
		return err(new BatonError("invalid_record", message, { store, retryable: false }));
	}

	private ask<T>(failure: (why: string) => string, path: string, body?: string): Result<T> {
		const { platform, options, store } = this.desk;
		const { users } = options;
		if (users === undefined) {
			const message =
				"Baton: only the record server can purge. Nothing was changed. Erase without the option purge";
			return err(new BatonError("unsupported", message));
		}
		return store.retried((): Result<T> => {
			const [isOk, answer] = pcall(() => users(path, body));
			if (isOk && answer.Success) return ok(platform.http.JSONDecode(answer.Body) as T);
			if (isOk && answer.StatusCode === 404 && body === undefined) {
				const message =
					"Baton: nothing was erased: the record server is too old to preview a purge, or a proxy hides its " +
					"/users. Update @rbxts/baton-server there";
				return err(new BatonError("unsupported", message, { retryable: false }));
			}
			const message = `Baton: ${failure(isOk ? `HTTP ${answer.StatusCode}` : tostring(answer))}`;
			return err(new BatonError("roblox", message, { retryable: !isOk || answer.StatusCode >= 500 }));
		});
	}
}
