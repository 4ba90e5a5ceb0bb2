import type ProfileStore from "@rbxts/profile-store";
import type ProfileService from "@rbxts/profileservice";
import { DataDriver } from "../../../src/driver/dataDriver";
import { Platform } from "../../../src/platform/platform";
import { Profile } from "../../../src/session/profile";
import { trade } from "../../../src/transaction/trade";

export const STORE = "PlayerData";
export type Library = "ProfileStore" | "ProfileService";

/** Each change appends an entry, so the data is its own history. */
export interface History {
	log: Array<string>;
}

/** The entry for a handled message of `GlobalUpdates`. */
export const MAIL = "mail";

export interface Session {
	readonly log: () => ReadonlyArray<string>;
	readonly isActive: () => boolean;
	/** Returns whether the change was accepted. May yield. */
	readonly append: (entry: string) => boolean;
	readonly save: () => void;
	readonly leave: () => void;
	readonly profile?: Profile<History>;
}

/** One small game, implemented for each API. All calls run on its server, and yield. */
export interface FleetGame {
	readonly open: (key: string) => Session | undefined;
	/** Sends a message. Returns true if `entry` is guaranteed to arrive under that name. */
	readonly send: (key: string, entry: string) => boolean;
	/** Appends to both profiles or neither. Returns true if that is known to be committed. */
	readonly trade?: (a: Session, b: Session, entry: string, asTransaction: boolean) => boolean;
}

function inPlace(profile: { Data: History; IsActive(): boolean; Save(): void }, leave: () => void): Session {
	return {
		log: () => profile.Data.log,
		isActive: () => profile.IsActive(),
		append: (entry) => profile.IsActive() && profile.Data.log.push(entry) > 0,
		save: () => profile.Save(),
		leave,
	};
}

export function profileStoreGame(library: unknown): FleetGame {
	const store = (library as typeof ProfileStore).New<History>(STORE, { log: [] });
	return {
		open: (key) => {
			const profile = store.StartSessionAsync(key) as ProfileStore.Profile<History> | undefined;
			if (profile === undefined) return undefined;
			profile.MessageHandler((_, processed) => {
				profile.Data.log.push(MAIL);
				processed();
			});
			return inPlace(profile, () => profile.EndSession());
		},
		send: (key, entry) => {
			store.MessageAsync(key, { entry });
			return false;
		},
	};
}

export function profileServiceGame(library: unknown): FleetGame {
	const store = (library as typeof ProfileService).GetProfileStore<History>(STORE, { log: [] });
	return {
		open: (key) => {
			const profile = store.LoadProfileAsync(key, "ForceLoad");
			if (profile === undefined) return undefined;
			const updates = profile.GlobalUpdates;
			const lock = (id: number): void => updates.LockActiveUpdate(id);
			const take = (id: number): void => {
				profile.Data.log.push(MAIL);
				updates.ClearLockedUpdate(id);
			};
			for (const [id] of updates.GetLockedUpdates()) take(id);
			for (const [id] of updates.GetActiveUpdates()) lock(id);
			updates.ListenToNewActiveUpdate(lock);
			updates.ListenToNewLockedUpdate(take);
			return inPlace(profile, () => profile.Release());
		},
		send: (key, entry) => {
			store.GlobalUpdateProfileAsync(key, (updates) => updates.AddActiveUpdate({ Type: entry }));
			return false;
		},
	};
}

function appended({ log }: { readonly log: ReadonlyArray<string> }, entry: string): History {
	return { log: [...log, entry] };
}

/** Baton's own API, with `shareWith`. */
export function driverGame(platform: Platform, shareWith: Library): FleetGame {
	const driver = new DataDriver<History>({
		name: STORE,
		defaults: { log: [] },
		key: (player: Player) => `Player_${player.UserId}`,
		shareWith,
		platform,
	});
	const gift = driver.message<string>("gift", appended);
	driver.attach();
	return {
		open: (key) => {
			const loaded = driver.load(key, { waitForLock: true, handoffSeconds: 15 });
			if (!loaded.success) return undefined;
			const profile = loaded.value;
			profile.onReleaseRequested.connect(() => profile.release());
			return {
				profile,
				log: () => profile.data.log,
				isActive: () => profile.active,
				append: (entry) => profile.update((data) => appended(data, entry)).success,
				save: () => profile.save(),
				leave: () => profile.release(),
			};
		},
		send: (key, entry) => gift.send(key, entry).success,
		trade: (a, b, entry, asTransaction) =>
			(asTransaction
				? driver.transaction([a.profile!, b.profile!], (all) => all.map((data) => appended(data, entry)))
				: trade(a.profile!, b.profile!, (one, other) => [appended(one, entry), appended(other, entry)])
			).success,
	};
}
