import {
	Carried,
	GlobalUpdates,
	unescapeOdd,
	updatesOf,
	withFields,
	withTemplate,
	withWholeLists,
} from "../frontEnd/entry";
import { changedFields, fieldsOf } from "./fields";
import { copyOf } from "./copy";
import { storedCopy } from "./normalize";
import { Stored } from "./rawStore";
import { Session } from "./session";
import { StoreContext } from "./stores";

type Table = Map<unknown, unknown>;

/** A copy of a template's value. Instances and other userdata stay as they are. */
function instantiate(value: unknown): unknown {
	if (typeOf(value) !== "table") return typeIs(value, "buffer") ? buffer.fromstring(buffer.tostring(value)) : value;
	const copy: Table = new Map();
	for (const [key, child] of pairs(value as Table)) copy.set(key, instantiate(child));
	return copy;
}

function fillIn(data: unknown, template: unknown): void {
	if (typeOf(data) !== "table" || typeOf(template) !== "table") return;
	for (const [name, value] of pairs(template as Table)) {
		if (!typeIs(name, "string")) continue;
		if ((data as Table).has(name)) fillIn((data as Table).get(name), value);
		else (data as Table).set(name, instantiate(value));
	}
}

/** The record for a profile without a session. Yields. */
export function readView(
	{ records, template, driver }: StoreContext,
	key: string,
	version?: string,
): Stored | undefined {
	const stored = records.read(key, version);
	if (stored === undefined) return undefined;
	const record = withTemplate(
		withWholeLists(stored.record),
		instantiate(template) as object,
		driver.library.platform.time(),
	);
	return { record, info: stored.info };
}

/** The members that the profiles of both libraries have. One without a session is a view. */
export abstract class BaseProfile<T extends object, M> {
	public Data: T;
	public RobloxMetaData: M;
	public UserIds: Array<number>;
	public KeyInfo: DataStoreKeyInfo;

	public constructor(
		protected readonly context: StoreContext,
		public readonly Key: string,
		{ record, info }: Stored,
		protected readonly session: Session | undefined,
	) {
		const { UserIds, RobloxMetaData } = fieldsOf(record);
		this.Data = record.Data as T;
		this.UserIds = [...UserIds];
		this.RobloxMetaData = copyOf(RobloxMetaData) as M;
		this.KeyInfo = info as DataStoreKeyInfo;
	}

	public abstract fields(): Carried;

	public IsActive(): boolean {
		return this.session?.isActive() === true;
	}

	public Reconcile(): void {
		fillIn(this.Data, this.context.template);
	}

	public AddUserId(userId: number): void {
		const { library, id } = this.context.driver;
		if (!this.isUserId(userId) || this.UserIds.includes(userId)) return;
		// Studio's test players have negative ids, which Roblox refuses.
		if (userId >= 0 || id.isMock || library.access !== "Access") this.UserIds.push(userId);
	}

	public RemoveUserId(userId: number): void {
		if (this.isUserId(userId) && this.UserIds.includes(userId)) this.UserIds.remove(this.UserIds.indexOf(userId));
	}

	public Save(): void {
		if (this.session === undefined) error(`Baton: "${this.Key}" has no session to save; overwrite it instead`, 2);
		if (this.session.isActive()) this.session.save();
		else this.context.driver.library.platform.warn(`Baton: "${this.Key}" was not saved: its session has ended`);
	}

	protected requireView(method: string): void {
		if (this.session !== undefined) error(`Baton: ${method} is only for profiles without a session`, 3);
	}

	/** Stores a view. `updates` replace the record's messages. Yields. */
	protected overwrite(updates?: GlobalUpdates): void {
		const { library, id } = this.context.driver;
		if (!typeIs(this.Data, "table")) error(`Baton: Data of "${this.Key}" must be a table`, 3);
		const report = library.reporter(id.name, this.Key);
		const Data = storedCopy(this.Data, report);
		const fields = unescapeOdd(changedFields(this.fields(), {}, library.platform, report) ?? {}) as Carried;
		const now = library.platform.time();
		this.context.records.overwrite(this.Key, (record) =>
			withFields(
				{ ...withTemplate(record, Data, now), Data, GlobalUpdates: updates ?? updatesOf(record) },
				fields,
			),
		);
	}

	private isUserId(userId: unknown): boolean {
		const isValid = typeIs(userId, "number") && userId % 1 === 0;
		if (!isValid) this.context.driver.library.platform.warn(`Baton: ${userId} is not a user id, so it was ignored`);
		return isValid;
	}
}
