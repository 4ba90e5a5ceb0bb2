import { SeededRandom } from "../../../kit/cloud/random";
import { ProfileServiceModule, ServiceProfile } from "../../../src/dropIn/serviceTypes";
import { ProfileStoreModule, StoreProfile } from "../../../src/dropIn/storeTypes";
import { canonical, ODD } from "../../simulation/differential/values";

export interface Data {
	coins: number;
	pets: Array<{ level: number }>;
	settings: { music?: boolean };
	odd?: unknown;
}

export const template = (): Data => ({ coins: 0, pets: [], settings: { music: true } });

export type Log = (what: string, ...values: Array<unknown>) => void;
/** What a server's game can do with a key. `n` is a random number from 1 to 1000. */
export type Steps = ReadonlyArray<readonly [name: string, weight: number, run: (key: string, n: number) => unknown]>;

export { canonical, ODD };

type AnyProfile = StoreProfile<Data> | ServiceProfile<Data>;

/** The mocks of the originals keep odd values as they are, unlike Roblox and Baton. */
function change(profile: AnyProfile | undefined, n: number, isMock: boolean): void {
	if (profile === undefined) return;
	const random = new SeededRandom(n);
	const changes: ReadonlyArray<(data: Data) => unknown> = [
		(data) => (data.coins += n),
		(data) => data.pets.push({ level: n }),
		(data) => data.pets.shift(),
		(data) => data.pets.forEach((pet) => pet.level++),
		(data) => (data.settings.music = undefined),
		(data) => (data.odd = isMock ? n : ODD[n % ODD.size()]()),
		(data) => (profile.Data = { ...data }),
		() => profile.Reconcile(),
		() => profile.AddUserId((n % 4) - 1),
		() => profile.RemoveUserId(n % 3),
		() => (profile.RobloxMetaData = { n }),
	];
	for (const _ of $range(1, 4)) changes[random.integer(0, changes.size() - 1)](profile.Data);
}

function common(profile: AnyProfile): object {
	const { Data, UserIds, RobloxMetaData, KeyInfo } = profile;
	return [Data, UserIds, RobloxMetaData, KeyInfo.GetUserIds(), KeyInfo.GetMetadata(), profile.IsActive()];
}

export function storeSteps(library: ProfileStoreModule, log: Log, isMock: boolean): Steps {
	// Neither library guarantees when it autosaves, so keep autosaves out of the comparison.
	library.SetConstant("AUTO_SAVE_PERIOD", 10_000);
	library.SetConstant("MAX_MESSAGE_QUEUE", 3);
	library.OnOverwrite.Connect((...args) => log("OnOverwrite", ...args));
	const live = library.New("Players", template());
	const store = isMock ? live.Mock : live;
	const profiles = new Map<string, StoreProfile<Data>>();
	const shown = (profile?: StoreProfile<Data>) =>
		profile && [common(profile), profile.LastSavedData, profile.SessionLoadCount, profile.Session !== undefined];
	const handle = (profile: StoreProfile<Data> | undefined, divisor: number) =>
		profile?.MessageHandler<{ n: number }>(({ n }, processed) => {
			log("message", divisor, n);
			if (n % divisor !== 0) return;
			profile.Data.coins += n;
			processed();
		});
	const start = (key: string, n: number) => {
		const profile = store.StartSessionAsync(key);
		profiles.set(key, profile);
		if (n % 2 === 0) profile.OnSave.Connect(() => log("OnSave", profile.IsActive(), profile.Data.coins++));
		profile.OnLastSave.Connect((reason) => log("OnLastSave", reason, profile.IsActive(), profile.Data.coins++));
		for (const listener of [1, 2])
			profile.OnSessionEnd.Connect(() => log("OnSessionEnd", listener, profile.IsActive()));
		profile.OnAfterSave.Connect((saved) => log("OnAfterSave", saved, shown(profile)));
		return shown(profile);
	};
	const finish = (key: string, n: number) => {
		profiles.get(key)?.EndSession();
		// The original's mock alone stores before `EndSession` returns.
		if (!isMock) change(profiles.get(key), n, isMock);
	};
	const withoutSession = (key: string, body: (view?: StoreProfile<Data>) => unknown) => {
		const view = store.GetAsync(key);
		return view?.Session === undefined && body(view);
	};
	return [
		["start", 5, start],
		["cancelled start", 1, (key) => isMock || store.StartSessionAsync(key, { Cancel: () => true })],
		["change", 6, (key, n) => change(profiles.get(key), n, isMock)],
		["save", 3, (key) => profiles.get(key)?.Save()],
		["end", 2, finish],
		["end and start", 1, (key, n) => [finish(key, n), start(key, n)]],
		["end and get", 1, (key, n) => [finish(key, n), shown(store.GetAsync(key))]],
		["message", 4, (key, n) => store.MessageAsync(key, { n })],
		["handler", 3, (key, n) => handle(profiles.get(key), 1 + (n % 3))],
		["get", 2, (key) => shown(store.GetAsync(key))],
		[
			"set",
			2,
			(key, n) =>
				withoutSession(key, (view) => {
					// The original never finishes on a key that has only messages.
					if (view === undefined || view.SessionLoadCount === 0) return;
					change(view, n, isMock);
					handle(view, 2);
					view.SetAsync();
				}),
		],
		["remove", 1, (key) => withoutSession(key, () => store.RemoveAsync(key))],
		["set a session", 1, (key) => profiles.get(key)?.SetAsync()],
		["save a view", 1, (key) => store.GetAsync(key)?.Save()],
		["bad key", 1, (_, n) => store.GetAsync("k".rep(n % 2 === 0 ? 0 : 51))],
		["newest version", 1, (key) => store.VersionQuery(key, Enum.SortDirection.Descending).NextAsync()?.Data],
	];
}

export function serviceSteps(library: ProfileServiceModule, log: Log, isMock: boolean): Steps {
	library.CorruptionSignal.Connect((...args) => log("CorruptionSignal", ...args));
	const live = library.GetProfileStore({ Name: "Players" }, template());
	const store = isMock ? live.Mock : live;
	const profiles = new Map<string, ServiceProfile<Data>>();
	const shown = (profile?: ServiceProfile<Data>) => {
		if (profile === undefined) return undefined;
		const { MetaTags, SessionLoadCount, ActiveSession } = profile.MetaData;
		const updates = [profile.GlobalUpdates.GetActiveUpdates(), profile.GlobalUpdates.GetLockedUpdates()];
		return [common(profile), MetaTags, SessionLoadCount, ActiveSession?.size(), updates, profile.Identify()];
	};
	const load = (key: string, n: number) => {
		const profile = store.LoadProfileAsync(key, () => {
			log("locked");
			return n % 3 === 0 ? "Cancel" : "ForceLoad";
		});
		if (profile === undefined) return undefined;
		profiles.set(key, profile);
		const { GlobalUpdates: updates } = profile;
		profile.ListenToRelease(() => log("released", profile.IsActive()));
		profile.ListenToHopReady(() => log("hop ready", profile.MetaData.MetaTagsLatest));
		// Before the last save, these signals depend on the timing of autosaves.
		let isLast = false;
		profile.ListenToHopReady(() => (isLast = true));
		profile.MetaTagsUpdated.Connect((tags) => isLast && log("last tags", tags));
		profile.KeyInfoUpdated.Connect((info) => isLast && log("last info", info.GetUserIds()));
		updates.ListenToNewActiveUpdate((id, data) => log("active", id, data));
		updates.ListenToNewLockedUpdate((id, data) => log("locked", id, data));
		return shown(profile);
	};
	const updatesOf = (key: string) => profiles.get(key)?.GlobalUpdates;
	return [
		["load", 5, load],
		["change", 4, (key, n) => change(profiles.get(key), n, isMock)],
		["tag", 2, (key, n) => profiles.get(key)?.SetMetaTag(`tag${n % 2}`, n % 3 === 0 ? undefined : [n])],
		["read tag", 1, (key) => [profiles.get(key)?.GetMetaTag("tag0"), profiles.get(key)?.MetaData.MetaTagsLatest]],
		["save", 1, (key) => profiles.get(key)?.Save()],
		["release", 2, (key) => profiles.get(key)?.Release()],
		["listen late", 1, (key) => profiles.get(key)?.ListenToRelease(() => log("released, too")) !== undefined],
		[
			"post",
			4,
			(key, n) =>
				store
					.GlobalUpdateProfileAsync(key, (updates) => {
						const [first] = updates.GetActiveUpdates();
						if (first === undefined || n % 4 > 1) updates.AddActiveUpdate({ Type: "Gift", n });
						else if (n % 4 === 0) updates.ChangeActiveUpdate(first[0], { Type: "Gift", n });
						else updates.ClearActiveUpdate(first[0]);
					})
					?.GetActiveUpdates(),
		],
		["lock", 4, (key) => updatesOf(key)?.LockActiveUpdate(updatesOf(key)!.GetActiveUpdates()[0]?.[0] ?? 1)],
		["clear", 3, (key) => updatesOf(key)?.ClearLockedUpdate(updatesOf(key)!.GetLockedUpdates()[0]?.[0] ?? 1)],
		["add in a session", 1, (key) => updatesOf(key)?.AddActiveUpdate({ Type: "Gift" })],
		["view", 2, (key) => shown(store.ViewProfileAsync(key))],
		[
			"overwrite",
			1,
			(key, n) => {
				// The original writes a view of its mock to the live store.
				if (isMock) return;
				const view = store.ViewProfileAsync(key);
				change(view, n, isMock);
				if (n % 2 === 0) view?.ClearGlobalUpdates();
				view?.OverwriteAsync();
			},
		],
		[
			"wipe",
			1,
			(key) => store.ViewProfileAsync(key)?.MetaData.ActiveSession === undefined && store.WipeProfileAsync(key),
		],
	];
}
