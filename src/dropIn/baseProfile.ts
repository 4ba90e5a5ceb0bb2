import { copyOf } from "./copy";
import { checkColon, gameDataIn, logWarning, withTemplate, withWholeLists } from "./core";
import { fieldsOf } from "./fields";
import { ProfileHost } from "./profileHost";
import { RecordWithInfo } from "./rawStore";
import { StoreContext } from "./stores";

type Table = Map<unknown, unknown>;

/** Returns a deep copy of a template's value. Instances and other userdata are not copied. */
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

/** Reads the record for a view, which is a profile without a session. Missing fields come from the template. Yields. */
export function readView(
	{ records, template, driver }: StoreContext,
	key: string,
	version?: string,
): RecordWithInfo | undefined {
	const stored = records.read(key, version);
	if (stored === undefined) return undefined;
	const record = withTemplate(
		withWholeLists(stored.record),
		instantiate(template) as object,
		driver.library.platform.time(),
	);
	return { ...stored, record, readAt: version === undefined ? driver.library.platform.clock() : undefined };
}

function isUserId({ context, key }: ProfileHost, userId: unknown): boolean {
	const isValid = typeIs(userId, "number") && userId % 1 === 0;
	if (!isValid)
		logWarning(
			context.driver.library.platform,
			"invalid_user_id",
			`Baton: ${userId} is not a user id, so it was ignored. Pass player.UserId`,
			{ store: context.driver.id.name, key },
		);
	return isValid;
}

/** The members that ProfileStore's and ProfileService's profiles have in common. */
export abstract class BaseProfile<T extends object, M, H extends ProfileHost> {
	public readonly Key: string;
	public Data: T;
	public RobloxMetaData: M;
	public UserIds: Array<number>;
	public KeyInfo: DataStoreKeyInfo;

	public constructor(
		protected readonly _baton: H,
		{ record, info }: RecordWithInfo,
	) {
		const { UserIds, RobloxMetaData } = fieldsOf(record);
		this.Key = _baton.key;
		this.Data = (_baton.session !== undefined ? record.Data : gameDataIn(record.Data)) as T;
		this.UserIds = [...UserIds];
		this.RobloxMetaData = copyOf(RobloxMetaData) as M;
		this.KeyInfo = info as DataStoreKeyInfo;
	}

	public IsActive(): boolean {
		checkColon(this, BaseProfile);
		return this._baton.isActive();
	}

	public Reconcile(): void {
		checkColon(this, BaseProfile);
		const { context } = this._baton;
		context.reconciles = true;
		fillIn(this.Data, context.template);
	}

	public AddUserId(userId: number): void {
		checkColon(this, BaseProfile);
		const { library, id } = this._baton.context.driver;
		if (!isUserId(this._baton, userId) || this.UserIds.includes(userId)) return;
		// Studio's test players have negative ids, which Roblox rejects.
		if (userId >= 0 || id.isMock || library.access !== "Access") this.UserIds.push(userId);
	}

	public RemoveUserId(userId: number): void {
		checkColon(this, BaseProfile);
		if (!isUserId(this._baton, userId) || !this.UserIds.includes(userId)) return;
		this.UserIds.remove(this.UserIds.indexOf(userId));
	}

	public Save(): void {
		checkColon(this, BaseProfile);
		const { session, key, context } = this._baton;
		if (session === undefined)
			error(
				`Baton: "${key}" was read without a session, so it cannot be ` +
					"saved. Use SetAsync or OverwriteAsync instead",
				2,
			);
		if (session.isActive()) session.save(true);
		else
			logWarning(
				context.driver.library.platform,
				"save_after_end",
				`Baton: "${key}" was not saved, because its session has ended. Check IsActive() before Save()`,
				{ store: context.driver.id.name, key },
			);
	}
}
