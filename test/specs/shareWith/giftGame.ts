import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import * as Baton from "../../../src";
import { create as profileService } from "../../../src/dropIn/profileService";
import { create as profileStore } from "../../../src/dropIn/profileStore";
import { SharedRecord } from "../../../src/shareWith/format";
import { Library } from "../../simulation/fleet/games";
import { startMember } from "../../simulation/fleet/member";
import { Office } from "../admin/office";
import { Coins, Game, GameOptions, KEY, STORE } from "../game";
import { boot } from "../host";
import { Build, releasedDropIn } from "../releases/builds";

export const HOUR = 3600;

export interface Gift {
	readonly coins: number;
	readonly kind?: string;
}

type Data = Writable<Coins>;
type AnyProfile = Baton.StoreProfile<Data> & Baton.ServiceProfile<Data>;

export interface DriverServerOptions extends GameOptions {
	readonly receiveShared?: boolean | "active";
	readonly apply?: (data: Coins, gift: Gift) => Coins;
}

/** A server whose driver shares its records, and has the message "gift". */
export class DriverServer extends Game {
	public readonly gift: Baton.Message<Gift>;

	public constructor(world: World, library: Library, options: DriverServerOptions) {
		super(world, { ...options, driver: { shareWith: library, defaults: { coins: 1000 }, ...options.driver } });
		const { receiveShared, apply = (data: Coins, gift: Gift) => ({ coins: data.coins + gift.coins }) } = options;
		this.gift = this.run(() => this.driver.message("gift", apply, { receiveShared }));
		this.attach();
	}
}

/** A server on ProfileStore's or ProfileService's API. Every method runs on it, and yields until it is done. */
export class LibraryServer {
	public readonly store: Baton.StoreOfProfiles<Data> & Baton.ServiceStore<Data>;

	public constructor(
		public readonly server: Server,
		module: unknown,
		private readonly isStore: boolean,
	) {
		const { New, GetProfileStore } = module as Baton.ProfileStoreModule & Baton.ProfileServiceModule;
		this.store = server.run(() => (isStore ? New : GetProfileStore)(STORE, { coins: 1000 })) as never;
	}

	public load(steals = false): AnyProfile {
		const { store } = this;
		return this.server.run(() =>
			this.isStore
				? store.StartSessionAsync(KEY, { Steal: steals })
				: store.LoadProfileAsync(KEY, steals ? "Steal" : "ForceLoad"),
		) as AnyProfile;
	}

	/** Pays the waiting gifts, as the library's guide does. */
	public takeGifts(profile: AnyProfile): void {
		const pay = (gift: Gift) => (profile.Data.coins += gift.coins);
		this.server.run(() => {
			if (this.isStore) {
				return profile.MessageHandler<Gift>((gift, processed) => {
					pay(gift);
					processed();
				});
			}
			const updates = profile.GlobalUpdates;
			const take = (id: number, gift: unknown): void => {
				if (!profile.IsActive()) return;
				pay(gift as Gift);
				updates.ClearLockedUpdate(id);
			};
			for (const [id, gift] of updates.GetLockedUpdates()) take(id, gift);
			for (const [id] of updates.GetActiveUpdates()) updates.LockActiveUpdate(id);
			updates.ListenToNewLockedUpdate(take);
		});
	}

	public leave(profile: AnyProfile): void {
		this.server.run(() => (this.isStore ? profile.EndSession() : profile.Release()));
	}

	public post(gift: Gift): void {
		const { store } = this;
		this.server.run(() =>
			this.isStore
				? store.MessageAsync(KEY, gift)
				: store.GlobalUpdateProfileAsync(KEY, (updates) => updates.AddActiveUpdate({ Type: "gift", ...gift })),
		);
	}

	public view(): AnyProfile {
		const { store } = this;
		return this.server.run(() => (this.isStore ? store.GetAsync(KEY) : store.ViewProfileAsync(KEY))) as AnyProfile;
	}

	/** Reads the last version from before `unixSeconds`. */
	public version(unixSeconds: number): AnyProfile {
		const { store } = this;
		const [order, limit] = [Enum.SortDirection.Descending, unixSeconds * 1000];
		return this.server.run(() =>
			this.isStore
				? store.VersionQuery(KEY, order, undefined, limit).NextAsync()
				: store.ProfileVersionQuery(KEY, order, undefined, limit).NextAsync(),
		) as AnyProfile;
	}

	public write(view: AnyProfile): void {
		this.server.run(() => (this.isStore ? view.SetAsync() : view.OverwriteAsync()));
	}

	public wipe(): void {
		this.server.run(() => (this.isStore ? this.store.RemoveAsync(KEY) : this.store.WipeProfileAsync(KEY)));
	}
}

/** A game in which one player starts with 1,000 coins and gets gifts, on servers of every kind. */
export class GiftGame {
	public readonly office: Office;

	public constructor(
		public readonly world: World,
		public readonly library: Library,
	) {
		this.office = new Office(world);
	}

	public driver(options: DriverServerOptions = {}): DriverServer {
		return new DriverServer(this.world, this.library, options);
	}

	public dropIn(build?: Build): LibraryServer {
		const isStore = this.library === "ProfileStore";
		const name = isStore ? "profileStore" : "profileService";
		const today = { create: isStore ? profileStore : profileService };
		const { create } = build === "released" ? releasedDropIn(name) : today;
		const server = this.world.startServer();
		const module = server.run(() => create(server.platform));
		return new LibraryServer(server, module, isStore);
	}

	public original(): LibraryServer {
		const { server, module } = startMember(this.world, boot, this.library, "old");
		return new LibraryServer(server, module, this.library === "ProfileStore");
	}

	/** Runs `body` on a new drop-in server, which then shuts down. */
	public onDropIn<R>(body: (at: LibraryServer) => R): R {
		const at = this.dropIn();
		const result = body(at);
		at.server.shutdown();
		return result;
	}

	/** Lets the player visit a new driver's server for `seconds`, and returns their coins. */
	public visit(options: DriverServerOptions = {}, seconds = 10): number {
		const at = this.driver(options);
		const { profile } = at.joinUntilIn();
		this.world.wait(seconds);
		const { coins } = profile.data;
		at.server.shutdown();
		return coins;
	}

	/** Lets the player visit a new drop-in server that pays gifts, and returns their coins. */
	public visitDropIn(): number {
		return this.onDropIn((at) => {
			const profile = at.load();
			at.takeGifts(profile);
			this.world.wait(70);
			return profile.Data.coins;
		});
	}

	/** Waits an hour, so that the current version is kept. Returns a time at which it was current. */
	public keepVersion(): number {
		const moment = this.world.cloudTime() + 1;
		this.world.wait(HOUR);
		return moment;
	}

	public record(): SharedRecord {
		return this.world.store(STORE).get<SharedRecord>(KEY)!;
	}
}

export function withGifts(library: Library, body: (gifts: GiftGame, world: World) => void): void {
	simulate({}, (world) => body(new GiftGame(world, library), world));
}
