import {
	ProfileService,
	ProfileStore,
	robloxPlatform,
	ServiceProfile,
	ServiceStore,
	StoreOfProfiles,
	StoreProfile,
} from "../../../src";
import { earn, Game, newPurse, Purse, sellPet, Setup } from "./game";
import { escrowErrands, guildDriver } from "./guilds";

type Profile = StoreProfile<Purse> | ServiceProfile<Purse>;

/** How many ids of purchases a profile keeps. */
const PURCHASES = 5;

/** The calls that differ between ProfileStore and ProfileService. */
interface Library {
	readonly store: StoreOfProfiles<Purse> | ServiceStore<Purse>;
	/** Loads a profile, and connects listeners that capture it. Yields. */
	readonly load: (key: string, isWanted: () => boolean, onEnd: () => void) => Profile | undefined;
	readonly release: (profile: Profile) => void;
	readonly post: (key: string) => boolean;
	readonly view: (key: string) => Profile | undefined;
}

function profileStore(): Library {
	// Otherwise the `OnSave` listener would turn off the scans between saves.
	ProfileStore.SetConstant("ON_SAVE_BEFORE_SCAN", 1);
	const store = ProfileStore.New("Players", newPurse());
	return {
		store,
		load: (key, isWanted, onEnd) => {
			const profile = store.StartSessionAsync(key, { Cancel: () => !isWanted() }) as
				StoreProfile<Purse> | undefined;
			profile?.OnSessionEnd.Connect(onEnd);
			profile?.OnSave.Connect(() => profile.IsActive());
			profile?.MessageHandler((_, processed) => {
				profile.Data.coins += 1;
				processed();
			});
			return profile;
		},
		release: (profile) => (profile as StoreProfile<Purse>).EndSession(),
		post: (key) => store.MessageAsync(key, { Type: "gift" }),
		view: (key) => store.GetAsync(key),
	};
}

function takeGifts(profile: ServiceProfile<Purse>): void {
	const updates = profile.GlobalUpdates;
	const lock = (id: number): void => updates.LockActiveUpdate(id);
	const take = (id: number): void => {
		profile.Data.coins += 1;
		updates.ClearLockedUpdate(id);
	};
	updates.ListenToNewActiveUpdate((id) => profile.IsActive() && lock(id));
	updates.ListenToNewLockedUpdate((id) => profile.IsActive() && take(id));
	for (const [id] of updates.GetLockedUpdates()) take(id);
	for (const [id] of updates.GetActiveUpdates()) lock(id);
}

function profileService(): Library {
	const store = ProfileService.GetProfileStore("Players", newPurse());
	return {
		store,
		load: (key, _, onEnd) => {
			const profile = store.LoadProfileAsync(key, "ForceLoad");
			if (profile?.IsActive() !== true) return undefined;
			profile.ListenToRelease(onEnd);
			profile.MetaTagsUpdated.Connect(() => profile.IsActive());
			profile.SetMetaTag("Visits", profile.MetaData.SessionLoadCount);
			takeGifts(profile);
			return profile;
		},
		release: (profile) => (profile as ServiceProfile<Purse>).Release(),
		post: (key) =>
			store.GlobalUpdateProfileAsync(key, (updates) => updates.AddActiveUpdate({ Type: "gift" })) !== undefined,
		view: (key) => store.ViewProfileAsync(key),
	};
}

/** Starts the game on a drop-in, in the style of the original library's tutorial. Call it on the server. */
export function start({ api, option }: Setup): Game<Profile> {
	if (option === "logStore") ProfileStore.SetConstant("LOG_STORE", "dataStore");
	const { store, load, release, post, view } = api === "ProfileStore" ? profileStore() : profileService();
	const { players } = robloxPlatform();
	const profiles = new Map<Player, Profile>();
	const loaded = new WeakSet<Profile>();
	players.PlayerAdded.Connect((player) => {
		const isHere = (): boolean => player.Parent !== undefined;
		const profile = load(`Player_${player.UserId}`, isHere, () => {
			profiles.delete(player);
			player.Kick();
		});
		if (profile === undefined) return player.Kick();
		loaded.add(profile);
		profile.AddUserId(player.UserId);
		profile.Reconcile();
		if (isHere()) profiles.set(player, profile);
		else release(profile);
	});
	players.PlayerRemoving.Connect((player) => {
		const profile = profiles.get(player);
		if (profile !== undefined) release(profile);
	});
	return {
		profileOf: (player) => profiles.get(player),
		loaded,
		isActive: (profile) => profile.IsActive(),
		earnedBy: (profile) => profile.Data.earned,
		earn: (profile) => earn(profile.Data),
		trade: (seller, buyer) => store.TradeAsync([seller, buyer], () => sellPet(seller.Data, buyer.Data))[0],
		buy: ({ profile, serial }) => {
			const { purchases } = profile.Data;
			if (purchases.push(`purchase ${serial}`) > PURCHASES) purchases.shift();
			profile.Save();
			return profile.IsActive();
		},
		errands: {
			...escrowErrands(store, guildDriver()),
			messages: ({ friend }) => post(`Player_${friend}`),
			"messages in trades": ({ profile, friend }) =>
				store.TradeAsync([profile], () => {
					profile.Data.coins -= 1;
					return post(`Player_${friend}`);
				})[0],
			"cancelled trades": ({ profile }) =>
				store.TradeAsync([profile], () => !profile.IsActive())[1] === "cancelled",
			views: ({ friend }) => view(`Player_${friend}`) !== undefined,
		},
	};
}
