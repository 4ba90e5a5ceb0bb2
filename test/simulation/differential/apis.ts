import { ProfileServiceModule } from "../../../src/dropIn/serviceTypes";
import { ProfileStoreModule, StoreProfile } from "../../../src/dropIn/storeTypes";
import { STORE } from "../fleet/games";

export interface Data {
	/** How many times each entry was applied. */
	log: Map<string, number>;
	/** Unusual or large values, each with the id of the entry that added it. */
	things: Map<string, { readonly id: string; readonly value: unknown }>;
	/** An array that a listener rebuilds for each save. */
	list?: Array<number>;
	/** Values that both a player and a tool outside Baton change. */
	pets?: Array<{ readonly name: string; level: number }>;
	title?: string;
}

export function enter(data: Data, name: string): void {
	data.log.set(name, (data.log.get(name) ?? 0) + 1);
}

/** Returns the ids of a profile's entries, each as many times as it was applied. */
export function idsOf(data: Partial<Data> | undefined): Array<string> {
	const ids = new Array<string>();
	data?.log?.forEach((times, id) => {
		for (const _ of $range(1, times)) ids.push(id);
	});
	data?.things?.forEach(({ id, value }) => {
		if (value !== undefined) ids.push(`${id}:thing`);
	});
	return ids;
}

/** Returns the id of the entry that a message of either library adds. */
export function idOfMessage({ id, Type }: { readonly id?: string; readonly Type?: string }): string | undefined {
	return id ?? Type;
}

/** A session of either library. */
export interface Handle {
	readonly profile: { readonly Data: Data; IsActive(): boolean; Save(): void };
	readonly loadCount: number;
	readonly tags: ReadonlyMap<string, unknown>;
	readonly leave: () => void;
	/** `onEnd` listens for the end of the session, and `onSave` runs its listener before each save. */
	readonly onEnd: (listener: () => void) => void;
	readonly onSave?: (listener: () => void) => void;
	/** Confirms the purchase `id` in one of the ways that games use. Returns whether it is granted. Yields. */
	readonly confirm: (id: string, variant: number) => boolean;
	readonly takeMessages: () => void;
}

/** One interface to both libraries. All calls yield. */
export interface Api {
	readonly open: (key: string, cancel?: () => boolean, steals?: boolean) => Handle | undefined;
	readonly send: (key: string, id: string) => boolean;
	/** Changes a profile without a session. Returns false if the profile does not exist, or `change` returns false. */
	readonly edit: (key: string, change: (data: Data) => boolean) => boolean;
	/** Runs a trade. Only the drop-ins support that. */
	readonly trade: (handles: ReadonlyArray<Handle>, change: () => void) => boolean;
	readonly onError: (listener: (message: string, store: string, key: string) => void) => RBXScriptConnection;
}

export const template = (): Data => ({ log: new Map(), things: new Map() });

export function storeApi(library: ProfileStoreModule): Api {
	const store = library.New(STORE, template());
	return {
		open: (key, cancel, steals) => {
			const profile = store.StartSessionAsync(key, { Cancel: cancel, Steal: steals }) as
				StoreProfile<Data> | undefined;
			if (profile === undefined) return undefined;
			return {
				profile,
				loadCount: profile.SessionLoadCount,
				tags: new Map(),
				leave: () => profile.EndSession(),
				onEnd: (listener) => profile.OnLastSave.Connect(listener),
				onSave: (listener) => profile.OnSave.Connect(listener),
				confirm: (id, variant) => {
					// Half of the purchases trust the next `OnAfterSave`. The others check `LastSavedData`.
					do {
						profile.Save();
						profile.OnAfterSave.Wait();
						if (variant % 2 === 0 ? profile.IsActive() : profile.LastSavedData.log.has(id)) return true;
					} while (profile.IsActive());
					return false;
				},
				takeMessages: () =>
					profile.MessageHandler<{ id: string }>(({ id }, processed) => {
						enter(profile.Data, id);
						processed();
					}),
			};
		},
		send: (key, id) => store.MessageAsync(key, { id }),
		edit: (key, change) => {
			const view = store.GetAsync(key);
			if (view === undefined || view.SessionLoadCount === 0) return false;
			if (!change(view.Data)) return false;
			view.SetAsync();
			return true;
		},
		trade: (handles, change) =>
			store.TradeAsync(
				handles.map(({ profile }) => profile),
				change,
			)[0],
		onError: (listener) => library.OnError.Connect(listener),
	};
}

export function serviceApi(library: ProfileServiceModule): Api {
	const store = library.GetProfileStore(STORE, template());
	return {
		open: (key, _, steals) => {
			const profile = store.LoadProfileAsync(key, steals === true ? "Steal" : "ForceLoad");
			if (profile === undefined) return undefined;
			const { MetaData, GlobalUpdates: updates } = profile;
			return {
				profile,
				loadCount: MetaData.SessionLoadCount,
				tags: MetaData.MetaTags,
				leave: () => profile.Release(),
				onEnd: (listener) => profile.ListenToRelease(listener),
				confirm: (id, variant) => {
					profile.SetMetaTag(id, true);
					if (variant % 2 === 0) profile.Save();
					const granted = coroutine.running();
					const connection = profile.MetaTagsUpdated.Connect((latest) => {
						if (!latest.has(id) && profile.IsActive()) return;
						connection.Disconnect();
						coroutine.resume(granted, latest.has(id));
					});
					return coroutine.yield()[0] as boolean;
				},
				takeMessages: () => {
					const lock = (id: number): void => updates.LockActiveUpdate(id);
					const take = (id: number, { Type }: { Type: string }): void => {
						enter(profile.Data, Type);
						updates.ClearLockedUpdate(id);
					};
					for (const [id, data] of updates.GetLockedUpdates()) take(id, data);
					for (const [id] of updates.GetActiveUpdates()) lock(id);
					updates.ListenToNewActiveUpdate(lock);
					updates.ListenToNewLockedUpdate(take);
				},
			};
		},
		send: (key, id) =>
			store.GlobalUpdateProfileAsync(key, (updates) => updates.AddActiveUpdate({ Type: id })) !== undefined,
		edit: (key, change) => {
			const view = store.ViewProfileAsync(key);
			if (view?.Data === undefined || view.MetaData.SessionLoadCount === 0) return false;
			if (!change(view.Data)) return false;
			view.OverwriteAsync();
			return true;
		},
		trade: (handles, change) =>
			store.TradeAsync(
				handles.map(({ profile }) => profile),
				change,
			)[0],
		onError: (listener) => library.IssueSignal.Connect(listener),
	};
}
