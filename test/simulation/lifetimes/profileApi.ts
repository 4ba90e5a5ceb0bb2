import type * as Baton from "../../../src";
import { Platform } from "../../../src/platform/platform";
import { STORE } from "../fleet/games";
import { Api, depositOn, Gift, keyOf, LifeData, mark, newData, Outcome, Session } from "./api";
import { Deployment } from "./deployments";

const POLL_SECONDS = 0.5;

type OpenProfile = Baton.StoreProfile<LifeData> | Baton.ServiceProfile<LifeData>;
type Store = Baton.StoreOfProfiles<LifeData> | Baton.ServiceStore<LifeData>;

/** Where a library's guide keeps the ids of purchases: in the open profile, and as of its last save. */
interface PurchaseIds {
	readonly current: () => Array<string>;
	readonly saved: () => ReadonlyArray<string> | undefined;
}

/** The calls that differ between ProfileStore and ProfileService. */
interface Calls {
	readonly store: Store;
	readonly load: (key: string, isWanted: () => boolean) => Session | undefined;
	readonly post: (key: string, gift: Gift) => boolean;
	readonly view: (key: string) => OpenProfile | undefined;
	readonly versions: (key: string) => { NextAsync(): OpenProfile | undefined };
	readonly write: (view: OpenProfile) => void;
	readonly remove: (key: string) => void;
}

function sessionOf(platform: Platform, profile: OpenProfile, ids: PurchaseIds, leave: () => void): Session {
	// The game confirms an action as the guides confirm a purchase: it waits until a save shows the id.
	const confirm = (id: string): boolean => {
		if (!profile.IsActive()) return false;
		if (!ids.current().includes(id)) {
			mark(profile.Data, id);
			ids.current().push(id);
		}
		const isSaved = (): boolean => ids.saved()?.includes(id) === true;
		if (!isSaved()) profile.Save();
		while (!isSaved() && profile.IsActive()) platform.task.wait(POLL_SECONDS);
		return isSaved();
	};
	return {
		profile,
		data: () => profile.Data,
		isActive: () => profile.IsActive(),
		edit: (id) => mark(profile.Data, id),
		save: confirm,
		buy: confirm,
		leave,
	};
}

function storeCalls(module: Baton.ProfileStoreModule, platform: Platform, steals: boolean): Calls {
	const store = module.New(STORE, newData(0));
	return {
		store,
		load: (key, isWanted) => {
			const profile = store.StartSessionAsync(key, { Steal: steals, Cancel: () => !isWanted() }) as
				Baton.StoreProfile<LifeData> | undefined;
			if (profile === undefined) return undefined;
			profile.MessageHandler<Gift>(({ Type }, processed) => {
				mark(profile.Data, Type);
				processed();
			});
			const ids: PurchaseIds = {
				current: () => (profile.Data.PurchaseIdCache ??= []),
				saved: () => profile.LastSavedData.PurchaseIdCache,
			};
			return sessionOf(platform, profile, ids, () => profile.EndSession());
		},
		post: (key, gift) => store.MessageAsync(key, gift),
		view: (key) => store.GetAsync(key),
		versions: (key) => store.VersionQuery(key, Enum.SortDirection.Descending),
		write: (view) => (view as Baton.StoreProfile<LifeData>).SetAsync(),
		remove: (key) => store.RemoveAsync(key),
	};
}

function takeUpdates(profile: Baton.ServiceProfile<LifeData>): void {
	const updates = profile.GlobalUpdates;
	const lock = (id: number): void => {
		if (profile.IsActive()) updates.LockActiveUpdate(id);
	};
	const take = (id: number, { Type }: Gift): void => {
		if (!profile.IsActive()) return;
		mark(profile.Data, Type);
		updates.ClearLockedUpdate(id);
	};
	for (const [id, gift] of updates.GetLockedUpdates()) take(id, gift);
	for (const [id] of updates.GetActiveUpdates()) lock(id);
	if (!profile.IsActive()) return;
	updates.ListenToNewActiveUpdate(lock);
	updates.ListenToNewLockedUpdate(take);
}

function serviceCalls(module: Baton.ProfileServiceModule, platform: Platform, steals: boolean): Calls {
	const store = module.GetProfileStore(STORE, newData(0));
	const idsIn = (tags: Map<string, unknown>) => tags.get("ProfilePurchaseIds") as Array<string> | undefined;
	return {
		store,
		load: (key) => {
			const profile = store.LoadProfileAsync(key, steals ? "Steal" : "ForceLoad");
			if (profile === undefined) return undefined;
			takeUpdates(profile);
			const { MetaData } = profile;
			const ids: PurchaseIds = {
				current: () => {
					if (idsIn(MetaData.MetaTags) === undefined) profile.SetMetaTag("ProfilePurchaseIds", []);
					return idsIn(MetaData.MetaTags)!;
				},
				saved: () => idsIn(MetaData.MetaTagsLatest),
			};
			return sessionOf(platform, profile, ids, () => profile.Release());
		},
		post: (key, gift) =>
			store.GlobalUpdateProfileAsync(key, (updates) => updates.AddActiveUpdate({ ...gift })) !== undefined,
		view: (key) => store.ViewProfileAsync(key),
		versions: (key) => store.ProfileVersionQuery(key, Enum.SortDirection.Descending),
		write: (view) => (view as Baton.ServiceProfile<LifeData>).OverwriteAsync(),
		remove: (key) => store.WipeProfileAsync(key),
	};
}

/** The calls that only the drop-ins have. */
function commitsOf(baton: typeof Baton, platform: Platform, { store, post }: Calls): Partial<Api> {
	const commit = (sessions: ReadonlyArray<Session>, id: string, also?: () => boolean): Outcome => {
		const [isStored, problem] = store.TradeAsync(
			sessions.map(({ profile }) => profile as OpenProfile),
			() => {
				for (const { edit } of sessions) edit(id);
				return also?.() ?? true;
			},
		);
		if (isStored) return "confirmed";
		return problem === "unfinished" ? "unknown" : "rejected";
	};
	return {
		trade: (a, b, id) => commit([a, b], id),
		mail: (sender, user, id) => commit([sender], id, () => post(keyOf(user), { Type: id })),
		deposit: depositOn(baton, platform, store),
	};
}

/**
 * The game on ProfileStore's or ProfileService's API. `baton` is the package whose drop-in `module` is, or undefined for
 * an original. Call it on the server.
 */
export function profileApi(module: unknown, deployment: Deployment, platform: Platform, baton?: typeof Baton): Api {
	const { library, steals = false } = deployment;
	const calls =
		library === "ProfileService"
			? serviceCalls(module as Baton.ProfileServiceModule, platform, steals)
			: storeCalls(module as Baton.ProfileStoreModule, platform, steals);
	const viewOf = (key: string, versionsBack?: number): OpenProfile | undefined => {
		if (versionsBack === undefined) return calls.view(key);
		const query = calls.versions(key);
		let view: OpenProfile | undefined;
		for (const _ of $range(1, versionsBack)) view = query.NextAsync() ?? view;
		return view;
	};
	const open: Api["open"] = (player, isWanted) => {
		const load = () => calls.load(keyOf(player.UserId), isWanted);
		if (baton !== undefined) return load();
		// The original ProfileStore throws if a player rejoins before their earlier load has returned.
		const [isOk, result] = pcall(load);
		if (isOk) return result;
		return tostring(result).find("is already loaded in this session", 1, true)[0] !== undefined
			? undefined
			: error(result, 0);
	};
	return {
		open,
		send: (user, id) => (calls.post(keyOf(user), { Type: id }) ? "confirmed" : "unknown"),
		erase: (user) => calls.remove(keyOf(user)),
		overwrite: (user, id, versionsBack) => {
			const view = viewOf(keyOf(user), versionsBack);
			// A key that has only messages has no data to edit.
			if ((view?.Data as Partial<LifeData> | undefined)?.tags === undefined) return;
			mark(view!.Data, id);
			calls.write(view!);
		},
		...(baton !== undefined ? commitsOf(baton, platform, calls) : {}),
	};
}
