import {
	Carried,
	GlobalUpdates,
	OpenRequests,
	requestsIn,
	unescapeOdd,
	updatesOf,
	withFields,
	withPostedSince,
	withRequests,
	withTemplate,
} from "../frontEnd/entry";
import { changedFields } from "./fields";
import { storedCopy } from "./normalize";
import { Stored } from "./rawStore";
import { Seen } from "./records";
import { Session } from "./session";
import { StoreContext } from "./stores";

/** The fields of a profile that the game may assign. */
export interface Assignable {
	Data: unknown;
	UserIds: Array<number>;
	RobloxMetaData: unknown;
}

/**
 * All that is private to a profile. Games put fields of their own on profiles, so a profile has only the original's members
 * and one for this. Without a session it is a view.
 */
export abstract class ProfileHost {
	public abstract readonly profile: Assignable;
	private readonly seen: Seen;
	private readonly seenUpdates: GlobalUpdates;
	/** Of a view: the requests that its data have paid for. They are stored together again. */
	private readonly requests?: OpenRequests;

	public constructor(
		public readonly context: StoreContext,
		public readonly key: string,
		{ record, readAt }: Stored,
		public readonly session: Session | undefined,
	) {
		this.seen = { loads: record.MetaData?.SessionLoadCount, readAt };
		this.seenUpdates = updatesOf(record);
		this.requests = session === undefined ? requestsIn(record.Data) : undefined;
	}

	public abstract fields(): Carried;

	public data(): unknown {
		return this.profile.Data;
	}

	/** Puts back the tables that `data` and `fields` have returned. */
	public assign(data: unknown, { UserIds, RobloxMetaData }: Carried): void {
		const { profile } = this;
		profile.Data = data;
		profile.UserIds = UserIds as Array<number>;
		profile.RobloxMetaData = RobloxMetaData;
	}

	public isActive(): boolean {
		return this.session?.isActive() === true;
	}

	public requireView(method: string): void {
		if (this.session !== undefined) error(`Baton: ${method} is only for profiles without a session`, 3);
	}

	/** Stores a view. `updates` replace the record's messages, except those that were sent since its read. Yields. */
	public overwrite(updates?: GlobalUpdates): void {
		const { key, context } = this;
		const { library, id } = context.driver;
		const data = this.data();
		if (!typeIs(data, "table")) error(`Baton: Data of "${key}" must be a table`, 3);
		const report = library.reporter(id.name, key);
		const Data = withRequests(storedCopy(data, report), this.requests);
		const fields = unescapeOdd(changedFields(this.fields(), {}, library.platform, report) ?? {}) as Carried;
		const now = library.platform.time();
		context.records.overwrite(key, this.seen, (record) => {
			const stored = updatesOf(record);
			const GlobalUpdates = updates !== undefined ? withPostedSince(updates, this.seenUpdates, stored) : stored;
			return withFields({ ...withTemplate(record, Data, now), Data, GlobalUpdates }, fields);
		});
	}
}

/** The host of a profile, also through a wrapper's `__index`; undefined for any other value. */
export function hostOf(profile: unknown): ProfileHost | undefined {
	const host = typeIs(profile, "table") ? (profile as { readonly _baton?: unknown })._baton : undefined;
	return host instanceof ProfileHost ? host : undefined;
}
