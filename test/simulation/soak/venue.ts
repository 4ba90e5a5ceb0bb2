import { Boot } from "../../../bench/peers/openPeer";
import { collectGarbage } from "../../../kit/cloud/garbage";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { Game, Setup } from "./game";

const POLL_SECONDS = 1;
/** How long a player waits for a load before leaving. */
const PATIENCE_SECONDS = 40;

/** A server that runs its own copy of Baton and of the game. It keeps no profile, so that ended ones can be collected. */
export class Venue {
	public readonly server: Server;
	public readonly game: Game;

	/** Yields. */
	public constructor(
		private readonly world: World,
		boot: Boot,
		setup: Setup,
	) {
		const server = world.startServer();
		const name = setup.api === "driver" ? "driverGame" : "dropInGame";
		this.server = server;
		this.game = server.run(() => {
			const module = boot(server, "test", "simulation", "soak", name) as { start: (setup: Setup) => Game };
			return module.start(setup);
		});
	}

	/** Lets a user join, and yields until the profile has loaded. Returns undefined if the player has left without it. */
	public admit(userId: number): Player | undefined {
		const player = this.server.join(userId);
		for (let waited = 0; waited < PATIENCE_SECONDS && player.Parent !== undefined; waited += POLL_SECONDS) {
			this.world.wait(POLL_SECONDS);
			if (this.game.profileOf(player) !== undefined) return player;
		}
		this.server.leave(player);
	}

	/** Calls `action` in a new thread of the server, if the player's profile is open. Does not yield. */
	public act(player: Player, action: (profile: object) => void): void {
		this.server.spawn(() => {
			const profile = this.game.profileOf(player);
			if (profile !== undefined) action(profile);
		});
	}

	/** Collects garbage, and counts the ended profiles that remain. */
	public endedProfiles(): number {
		collectGarbage(3);
		let count = 0;
		for (const profile of this.game.loaded) if (!this.game.isActive(profile)) count += 1;
		return count;
	}
}
