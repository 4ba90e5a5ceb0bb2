import { Boot } from "../../../bench/peers/openPeer";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { create as profileService } from "../../../src/dropIn/profileService";
import { create as profileStore } from "../../../src/dropIn/profileStore";
import { driverGame, FleetGame, Library, profileServiceGame, profileStoreGame } from "./games";

/** `old`: the unmodified npm package. `dropIn`: Baton's module of that name. `driver`: Baton with `shareWith`. */
export type Kind = "old" | "dropIn" | "driver";

/** One server of a mixed fleet. */
export interface Member extends FleetGame {
	readonly kind: Kind;
	readonly server: Server;
	/** The original library's module. Only an `old` server has it. */
	readonly module?: unknown;
}

/** The originals poll in every frame, which would take most of a run's time at 60 frames a second. */
const OLD_FRAME_SECONDS = 1;

/** Starts one server of the fleet. Yields. */
export function startMember(world: World, boot: Boot, library: Library, kind: Kind): Member {
	const server = world.startServer();
	return server.run(() => {
		if (kind === "driver") return { kind, server, ...driverGame(server.platform, library) };
		const isStore = library === "ProfileStore";
		const gameOn = isStore ? profileStoreGame : profileServiceGame;
		if (kind === "dropIn")
			return { kind, server, ...gameOn((isStore ? profileStore : profileService)(server.platform)) };
		const { wait: exactWait } = server.task;
		(server.task as Writable<Server["task"]>).wait = (seconds = OLD_FRAME_SECONDS) => exactWait(seconds);
		const module = (
			boot(server, "test", "simulation", "fleet", isStore ? "peerStore" : "peerService") as { library: unknown }
		).library;
		return { kind, server, module, ...gameOn(module) };
	});
}
