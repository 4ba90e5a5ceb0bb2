import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { create } from "../../../src/dropIn/profileStore";
import { Game, STORE } from "../game";
import { Build } from "../releases/builds";

export interface Stall {
	coins: number;
	pets: Array<string>;
	sign: string;
	banner: string;
}

/** A player's profile, whichever API has loaded it. No function yields. */
export interface Seat {
	readonly data: () => Readonly<Stall>;
	readonly edit: (change: (data: Stall) => void) => void;
	/** Starts a save. */
	readonly save: () => void;
	readonly leave: () => void;
}

export type Api = "driver" | "drop-in";
export const APIS: ReadonlyArray<Api> = ["driver", "drop-in"];

const defaults = (): Stall => ({ coins: 0, pets: [], sign: "", banner: "" });

/** A server whose players store text, on a `DataDriver` or on the ProfileStore drop-in. */
export class Plaza {
	public readonly server: Server;
	/** Joins the user, and retries after each kick. Yields. */
	public readonly join: (user: number) => Seat;

	public constructor(world: World, api: Api, build?: Build) {
		this.server = world.startServer();
		this.join = api === "driver" ? this.startDriver(build) : this.startDropIn();
	}

	private startDriver(build?: Build): (user: number) => Seat {
		const { server } = this;
		const host = new Game<Stall>(server.world, { on: server, build, driver: { defaults: defaults() } }).attach();
		return (user) => {
			const { player, profile } = host.joinUntilIn(user);
			return {
				data: () => profile.data as Stall,
				edit: (change) => server.run(() => profile.edit(change).unwrap()),
				save: () => server.spawn(() => profile.save()),
				leave: () => server.leave(player),
			};
		};
	}

	private startDropIn(): (user: number) => Seat {
		const { server } = this;
		const store = server.run(() => create(server.platform).New(STORE, defaults()));
		return (user) => {
			const player = server.join(user);
			let profile = server.run(() => store.StartSessionAsync(`Player_${user}`));
			profile ??= server.run(() => store.StartSessionAsync(`Player_${user}`));
			return {
				data: () => profile.Data,
				edit: (change) => server.run(() => change(profile.Data)),
				save: () => server.run(() => profile.Save()),
				leave: () => {
					server.leave(player);
					server.run(() => profile.EndSession());
				},
			};
		};
	}
}

/** Returns `bytes` of text that shares nothing with that of the previous `version`. */
export function filler(bytes: number, version: number): string {
	return string.char(97 + (version % 26)).rep(bytes);
}
