import { MinuteCounter } from "../minuteCounter";
import { ServiceWorld } from "../surroundings";
import { Memory } from "./memory";

/** One experience's MemoryStore: what it holds, and what was used of its limits. Studio has one of its own. */
export class MemoryCloud {
	public readonly memory: Memory;
	public readonly units: MinuteCounter;
	/** The most players that were ever online: the quota shrinks only after days. */
	private mostUsers = 0;

	public constructor(
		private readonly world: ServiceWorld,
		private readonly isStudio: boolean,
	) {
		this.memory = new Memory(() => world.now());
		this.units = new MinuteCounter(() => world.now());
	}

	/** Returns the players online, and updates their peak for the quota. Call it before their number changes too. */
	public users(): number {
		const count = (this.isStudio ? 0 : this.world.switches.otherPlayers) + this.world.playersOn(this.isStudio);
		this.mostUsers = math.max(this.mostUsers, count);
		return count;
	}

	/** The players that the memory quota counts. */
	public quotaUsers(): number {
		return math.max(this.users(), this.mostUsers);
	}
}
