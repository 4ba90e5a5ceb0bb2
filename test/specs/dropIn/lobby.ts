import { Server, ServerOptions } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { create } from "../../../src/dropIn/profileStore";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { ProfileStoreModule, StartSessionParams, StoreOfProfiles, StoreProfile } from "../../../src/dropIn/storeTypes";
import { Data, template } from "./programs";

/** A server of a game on Baton's `ProfileStore`. */
export class Lobby {
	public readonly server: Server;
	public readonly library: ProfileStoreModule;
	public readonly store: StoreOfProfiles<Data>;
	public readonly errors = new Array<string>();

	public constructor(world: World, options?: ServerOptions) {
		this.server = world.startServer(options);
		this.library = this.server.run(() => create(this.server.platform));
		this.store = this.server.run(() => this.library.New("Players", template()));
		this.library.OnError.Connect((message) => this.errors.push(message));
	}

	public start(key = "a", params?: StartSessionParams): StoreProfile<Data> {
		return this.server.run(() => this.store.StartSessionAsync(key, params));
	}

	/** Saves a profile, and returns the stored data. */
	public save(profile: StoreProfile<Data>): Data {
		return this.server.run(() => {
			profile.Save();
			return profile.OnAfterSave.Wait()[0];
		});
	}

	public stored(key = "a"): RawRecord {
		return this.server.world.store("Players").get(key) as RawRecord;
	}

	/** Crashes after one more heartbeat, and returns the next server. */
	public crash(): Lobby {
		this.server.world.wait(4);
		this.server.crash();
		return new Lobby(this.server.world);
	}
}
