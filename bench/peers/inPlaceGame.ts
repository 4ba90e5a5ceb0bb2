import type ProfileStore from "@rbxts/profile-store";
import type ProfileService from "@rbxts/profileservice";
import { Thing } from "../../scenarios/cases/bag";
import { Session } from "../../scenarios/cases/host";
import { InPlaceWriter } from "./inPlaceWriter";
import { PeerData, PeerGame } from "./peerGame";

/** What the profiles of both libraries have. */
export interface InPlaceProfile<T extends object = PeerData> {
	readonly Data: T;
	IsActive(): boolean;
	Save(): void;
}

type OnLoaded = (profile: InPlaceProfile) => void;

/** `onSaved` connects a listener to the end of each save. */
function sessionOf(profile: InPlaceProfile, onSaved: (listener: () => void) => { Disconnect(): void }): Session {
	const writer = new InPlaceWriter(profile.Data);
	return {
		coins: () => profile.Data.coins,
		active: () => profile.IsActive(),
		earn: (coins) => {
			profile.Data.coins += coins;
			profile.Data.played = os.clock();
		},
		play: () => {
			profile.Data.played = os.clock();
		},
		played: () => profile.Data.played,
		save: () => {
			const waiting = coroutine.running();
			const connection = onSaved(() => {
				connection.Disconnect();
				task.spawn(waiting);
			});
			profile.Save();
			coroutine.yield();
		},
		read: () => writer.read(),
		write: (data) => writer.write(data),
		fill: (bag) => {
			profile.Data.bag = bag;
		},
		change: (section, item) => {
			(profile.Data.bag![section][item] as Writable<Thing>).level += 1;
		},
	};
}

/** A game on ProfileStore's API, with its defaults. The original's types describe both libraries. */
export const gameOn = (library: Pick<typeof ProfileStore, "New">, onLoaded?: OnLoaded): PeerGame => ({
	start: (players, defaults, listener) => {
		const store = library.New<PeerData>("PlayerData", defaults);
		const profiles = new Map<Player, ProfileStore.Profile<PeerData>>();
		players.PlayerAdded.Connect((player) => {
			const cancelled = (): boolean => player.Parent === undefined;
			const profile = store.StartSessionAsync(`Player_${player.UserId}`, { Cancel: cancelled }) as
				ProfileStore.Profile<PeerData> | undefined;
			if (profile === undefined) {
				player.Kick("Profile load fail - Please rejoin");
				return listener(player, { cause: "no profile" });
			}
			profile.AddUserId(player.UserId);
			profile.Reconcile();
			profile.OnSessionEnd.Connect(() => {
				profiles.delete(player);
				player.Kick("Profile session end - Please rejoin");
			});
			if (player.Parent === undefined) return profile.EndSession();
			profiles.set(player, profile);
			onLoaded?.(profile);
			listener(player, { session: sessionOf(profile, (saved) => profile.OnAfterSave.Connect(saved)) });
		});
		players.PlayerRemoving.Connect((player) => profiles.get(player)?.EndSession());
	},
});

/** The same on ProfileService's API. */
export const serviceGameOn = (
	library: Pick<typeof ProfileService, "GetProfileStore">,
	onLoaded?: OnLoaded,
): PeerGame => ({
	start: (players, defaults, listener) => {
		const store = library.GetProfileStore<PeerData>("PlayerData", defaults);
		const profiles = new Map<Player, { Release(): void }>();
		players.PlayerAdded.Connect((player) => {
			const profile = store.LoadProfileAsync(`Player_${player.UserId}`);
			if (profile === undefined) {
				player.Kick("Profile load fail - Please rejoin");
				return listener(player, { cause: "no profile" });
			}
			profile.AddUserId(player.UserId);
			profile.Reconcile();
			profile.ListenToRelease(() => {
				profiles.delete(player);
				player.Kick("Profile session end - Please rejoin");
			});
			if (player.Parent === undefined) return profile.Release();
			profiles.set(player, profile);
			onLoaded?.(profile);
			listener(player, { session: sessionOf(profile, (saved) => profile.KeyInfoUpdated.Connect(saved)) });
		});
		players.PlayerRemoving.Connect((player) => profiles.get(player)?.Release());
	},
});
