import { BaseProfile } from "./baseProfile";
import { copyOf } from "./copy";
import { Carried, checkColon, escapeOdd, holderOf, RawRecord, sameData, updatesOf } from "./core";
import { Emitter } from "./emitter";
import { fieldsOf } from "./fields";
import { Updates } from "./globalUpdates";
import { ProfileHost } from "./profileHost";
import { RecordWithInfo } from "./rawStore";
import { ScannedSession, SessionHost } from "./scannedSession";
import { LatestTags, ServiceConnection, ServiceMetaData, ServiceProfile } from "./serviceTypes";
import { StoreContext } from "./stores";

type Tags = Map<string, unknown>;
type MetaData = Writable<ServiceMetaData> & { LastUpdate?: number };

function tagsOf(record: RawRecord): Tags {
	return copyOf(fieldsOf(record).MetaTags) as Tags;
}

class Profile<T extends object, M> extends BaseProfile<T, M, ServiceHost<T, M>> implements ServiceProfile<T, M> {
	public readonly MetaData: MetaData;
	public readonly MetaTagsUpdated: Emitter<[latest: LatestTags]>;
	public readonly KeyInfoUpdated: Emitter<[keyInfo: DataStoreKeyInfo]>;
	public GlobalUpdates: Updates;

	public constructor(host: ServiceHost<T, M>, stored: RecordWithInfo) {
		super(host, stored);
		const { platform } = host.context.driver.library;
		this.MetaData = { MetaTags: tagsOf(stored.record) } as ServiceMetaData;
		this.MetaTagsUpdated = new Emitter(platform);
		this.KeyInfoUpdated = new Emitter(platform);
		this.GlobalUpdates = new Updates(platform, updatesOf(stored.record), host.session ?? "view");
	}

	public GetMetaTag(name: string): unknown {
		checkColon(this, Profile);
		return this.MetaData.MetaTags.get(name);
	}

	public GetMetaTags(name: string): unknown {
		checkColon(this, Profile);
		return this.GetMetaTag(name);
	}

	public SetMetaTag(name: string, value: unknown): void {
		checkColon(this, Profile);
		if (!typeIs(name, "string") || name === "")
			error("Baton: a meta tag's name must be a string that is not empty", 2);
		this.MetaData.MetaTags.set(name, value);
	}

	public ListenToRelease(listener: (placeId?: number, jobId?: string) => void): RBXScriptConnection {
		checkColon(this, Profile);
		const connection = this._baton.onRelease.Connect(listener);
		const { ActiveSession } = this.MetaData;
		if (this._baton.session?.isActive() === false) listener(ActiveSession?.[0], ActiveSession?.[1]);
		return connection;
	}

	public ListenToHopReady(listener: () => void): ServiceConnection {
		checkColon(this, Profile);
		const { onHopReady, isHopReady, context } = this._baton;
		const connection = onHopReady.Connect(listener) as ServiceConnection;
		if (isHopReady) context.driver.library.platform.task.spawn(listener);
		return connection;
	}

	public Release(): void {
		checkColon(this, Profile);
		this._baton.session?.finish("Manual");
	}

	public Identify(): string {
		checkColon(this, Profile);
		const { name, scope } = this._baton.context.driver.id;
		return `[Store:"${name}";${scope !== undefined ? `Scope:"${scope}";` : ""}Key:"${this._baton.key}"]`;
	}

	public ClearGlobalUpdates(): void {
		checkColon(this, Profile);
		this._baton.requireView("ClearGlobalUpdates");
		this.GlobalUpdates = new Updates(this._baton.context.driver.library.platform, [0, []], "view");
	}

	public OverwriteAsync(): void {
		checkColon(this, Profile);
		this._baton.requireView("OverwriteAsync");
		this._baton.overwrite(this.GlobalUpdates.toStored());
	}
}

/** Connects a `ProfileService` profile to its session, and fires its signals. */
export class ServiceHost<T extends object, M> extends ProfileHost implements SessionHost {
	public readonly profile: Profile<T, M>;
	public readonly onRelease: Emitter<[placeId?: number, jobId?: string]>;
	public readonly onHopReady: Emitter<[]>;
	public isHopReady = false;

	public constructor(context: StoreContext, key: string, stored: RecordWithInfo, session?: ScannedSession) {
		super(context, key, stored, session);
		const { platform } = context.driver.library;
		this.onRelease = new Emitter(platform);
		this.onHopReady = new Emitter(platform);
		this.profile = new Profile(this, stored);
		this.show(session?.stored() ?? stored);
	}

	public fields(): Carried {
		const { UserIds, RobloxMetaData, MetaData, GlobalUpdates } = this.profile;
		const { cleared: Cleared, locked: Locked } = GlobalUpdates;
		return { UserIds, RobloxMetaData: RobloxMetaData as object, MetaTags: MetaData.MetaTags, Cleared, Locked };
	}

	public override assign(data: unknown, fields: Carried): void {
		super.assign(data, fields);
		this.profile.MetaData.MetaTags = fields.MetaTags as Tags;
	}

	public listens(when: "before" | "after" | "last"): boolean {
		const { MetaTagsUpdated, KeyInfoUpdated } = this.profile;
		return when === "after" && MetaTagsUpdated.GetListenerCount() + KeyInfoUpdated.GetListenerCount() > 0;
	}

	public isFilling(): boolean {
		return false;
	}

	public awaitsSave(): boolean {
		const { MetaData, GlobalUpdates } = this.profile;
		const [isOk, isSame] = pcall(() => sameData(escapeOdd(MetaData.MetaTags), escapeOdd(MetaData.MetaTagsLatest)));
		return !isOk || !isSame || GlobalUpdates.isLocking();
	}

	public beforeSave(): void {
		// ProfileService has no signal before a save.
	}

	public beforeLastSave(): void {
		// ProfileService has no signal before the last save.
	}

	public onEnded(lostTo?: RecordWithInfo): void {
		if (lostTo !== undefined) this.show(lostTo);
		const { ActiveSession } = this.profile.MetaData;
		this.onRelease.fire(ActiveSession?.[0], ActiveSession?.[1]);
	}

	public refresh(stored: RecordWithInfo, isLast: boolean): void {
		this.show(stored);
		this.profile.GlobalUpdates.receive(updatesOf(stored.record), this.isActive());
		this.isHopReady = isLast;
		if (isLast) this.onHopReady.fire();
	}

	public afterSave(): void {
		const { MetaTagsUpdated, KeyInfoUpdated, MetaData, KeyInfo } = this.profile;
		MetaTagsUpdated.fire(MetaData.MetaTagsLatest as LatestTags);
		KeyInfoUpdated.fire(KeyInfo);
	}

	private show({ record, info }: RecordWithInfo): void {
		const { MetaData } = this.profile;
		const holder = holderOf(record);
		this.profile.KeyInfo = info as DataStoreKeyInfo;
		MetaData.ProfileCreateTime = record.MetaData?.ProfileCreateTime ?? 0;
		MetaData.SessionLoadCount = record.MetaData?.SessionLoadCount ?? 0;
		MetaData.LastUpdate = record.MetaData?.LastUpdate;
		MetaData.ActiveSession = holder !== undefined ? [holder[0], holder[1]] : undefined;
		MetaData.MetaTagsLatest = tagsOf(record);
	}
}
