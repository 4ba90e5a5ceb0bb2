import { Server } from "../../kit/cloud/server";
import type * as Baton from "../../src";
import { Pet } from "../../scenarios/cases/workloads";

export interface PetData {
	/** One for each second of play. */
	coins: number;
	pets: Map<string, Pet>;
	purchases: Array<string>;
}

/** A loaded profile, whichever library holds it. */
export interface PetProfile {
	readonly data: () => Baton.DeepReadonly<PetData>;
	readonly earn: () => void;
	readonly edit: (change: (data: PetData) => void) => void;
	/** Yields. Returns whether the purchase is granted. */
	readonly buy: (id: string) => boolean;
}

/** The pet game's storage on one server. Both functions yield. */
export interface PetStore {
	/** Returns undefined if the player is kicked. */
	readonly load: (player: Player) => PetProfile | undefined;
	readonly trade: (a: Player, b: Player, change: (a: PetData, b: PetData) => void) => void;
}

/** Call it on that server. */
export type OpenPetStore = (server: Server, logStore?: "memoryStore" | "dataStore") => PetStore;

const STORE = "PlayerData";
const PRODUCT = 1;

const defaults = (): PetData => ({ coins: 0, pets: new Map(), purchases: [] });

/** The game on a `DataDriver` of this build of Baton. */
export function onDriver({ DataDriver, editing, receipts, trade }: typeof Baton): OpenPetStore {
	return ({ platform }, logStore) => {
		const driver = new DataDriver<PetData>({ name: STORE, defaults: defaults(), logStore, platform });
		driver.attach();
		const process = receipts(driver, {
			[PRODUCT]: (data, { PurchaseId }) => ({ ...data, purchases: [...data.purchases, PurchaseId] }),
		});
		return {
			load: (player) => {
				const loaded = driver.waitForProfile(player);
				if (!loaded.success) return undefined;
				const profile = loaded.value;
				return {
					data: () => profile.data,
					earn: () => profile.increment("coins", 1).unwrap(),
					edit: (change) => profile.edit(change).unwrap(),
					buy: (PurchaseId) =>
						process({ PlayerId: player.UserId, ProductId: PRODUCT, PurchaseId } as ReceiptInfo) ===
						Enum.ProductPurchaseDecision.PurchaseGranted,
				};
			},
			trade: (a, b, change) => trade(driver.profileOf(a)!, driver.profileOf(b)!, editing(change)),
		};
	};
}

/** The game on ProfileStore's API. The original has no `TradeAsync`, so its trades are two plain changes. */
export function onProfileStore(libraryOf: (server: Server) => Baton.ProfileStoreModule): OpenPetStore {
	return (server, logStore) => {
		const library = libraryOf(server);
		if (logStore !== undefined) library.SetConstant("LOG_STORE", logStore);
		const store = library.New<PetData>(STORE, defaults());
		const profiles = new Map<Player, Baton.StoreProfile<PetData>>();
		server.platform.players.PlayerRemoving.Connect((player) => profiles.get(player)?.EndSession());
		return {
			load: (player) => {
				const Cancel = (): boolean => player.Parent === undefined;
				const profile = store.StartSessionAsync(`Player_${player.UserId}`, { Cancel });
				if (profile === undefined) return undefined;
				profiles.set(player, profile);
				return {
					data: () => profile.Data,
					earn: () => (profile.Data.coins += 1),
					edit: (change) => change(profile.Data),
					buy: (id) => {
						const isSaved = (): boolean => profile.LastSavedData.purchases.includes(id);
						profile.Data.purchases.push(id);
						profile.Save();
						while (profile.IsActive() && !isSaved()) server.task.wait(1);
						return isSaved();
					},
				};
			},
			trade: (a, b, change) => {
				const pair = [profiles.get(a)!, profiles.get(b)!];
				const run = (): void => change(pair[0].Data, pair[1].Data);
				if ("TradeAsync" in store) store.TradeAsync(pair, run);
				else run();
			},
		};
	};
}
