import { Fault } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Profile } from "../../../src/session/profile";
import { Oracle } from "../oracle/oracle";
import { GameSize } from "../main/gameSize";
import { Holdings } from "../main/holdings";
import { Game, Lobby } from "../main/lobby";

export const SIZE: GameSize = { users: 4, servers: 2, guilds: 1, seconds: 60, pace: 1 };
/** A server trusts a missing heartbeat only after it has sent its own for 13 s. */
const WARM_SECONDS = 14;

export interface Drill {
	readonly name: string;
	/** Yields until the drill is over. */
	readonly play: (stage: Stage) => void;
	/** The share of this drill's games whose logs are too large for MemoryStore. */
	readonly bulkyShare?: number;
	readonly awaitsSweep?: boolean;
}

/** Two servers, with all users on the first. The constructor yields. */
export class Stage {
	public readonly world: World;
	public readonly random: SeededRandom;
	public readonly oracle: Oracle;
	public readonly holder: Lobby;
	public readonly other: Lobby;
	public isOver = false;

	public constructor(public readonly rules: Game) {
		this.random = rules.random;
		this.oracle = rules.oracle;
		this.world = rules.oracle.world;
		this.holder = this.open();
		this.wait(0, 3);
		this.other = this.open();
		for (const user of $range(1, SIZE.users)) this.holder.join(user);
		this.world.wait(WARM_SECONDS);
	}

	public open(): Lobby {
		const lobby = new Lobby(this.rules, {}, true);
		this.rules.lobbies.push(lobby);
		return lobby;
	}

	public pick<T extends defined>(list: ReadonlyArray<T>): T {
		return list[this.random.integer(0, list.size() - 1)];
	}

	/** Yields for a random time between `least` and `max` seconds. */
	public wait(least: number, max: number): void {
		this.world.wait(this.random.between(least, max));
	}

	/** Injects a fault for the next `seconds`. */
	public fail(seconds: number, fault: Fault): void {
		this.world.faults.add({ ...fault, until: this.world.now() + seconds });
	}

	public dropMessages(): void {
		this.world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
	}

	/** Repeats an action on a server until the drill is over, at most `pace` seconds apart. Does not yield. */
	public keepDoing({ server }: Lobby, pace: number, act: () => void): void {
		server.spawn(() => {
			while (!this.isOver) {
				server.spawn(act);
				server.task.wait(this.random.between(pace / 10, pace));
			}
		});
	}

	/** Keeps editing a server's players. In each round, one of them saves with `saveChance`. Does not yield. */
	public keepEarning(lobby: Lobby, saveChance = 0): void {
		this.keepDoing(lobby, 2, () => {
			const players = lobby.server.players();
			for (const player of players) if (this.random.chance(0.7)) lobby.earn(player);
			if (!players.isEmpty() && this.random.chance(saveChance)) lobby.save(this.pick(players));
		});
	}

	public profileOf(lobby: Lobby, user: number): Profile<Holdings> | undefined {
		const [player] = lobby.playersOf(user);
		return player && lobby.driver.profileOf(player);
	}

	/** Joins the user to `to`, usually after leaving the other servers. Does not yield. */
	public move(user: number, to: Lobby): void {
		const leaves = this.random.chance(0.7);
		for (const lobby of this.rules.lobbies) {
			if (!lobby.server.alive || !(leaves || lobby === to)) continue;
			for (const player of lobby.playersOf(user)) lobby.leave(player);
		}
		if (to.server.alive && !to.closing) to.join(user);
	}

	/** Starts the shutdown of a server. Does not yield. */
	public close(lobby: Lobby): void {
		lobby.closing = true;
		coroutine.wrap(() => lobby.server.shutdown())();
	}
}
