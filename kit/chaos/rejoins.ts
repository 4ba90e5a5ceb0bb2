import { SeededRandom } from "../cloud/random";
import { GameSize } from "./gameSize";
import { Scene } from "./scene";
import { Seat, User } from "./users";

/** The share of games that have such repeats. They separate players, so the other games keep more trades. */
const GAME_SHARE = 0.5;
const ACTION_SHARE = 1 / 7;
const POLL_SECONDS = 0.2;
/** How long a player waits for the data on the new server. */
const PATIENCE_SECONDS = 15;

/** Lets a player change servers and repeat an action there, which finds a limit that only one server remembers. */
export class Rejoins {
	private isActive: boolean;
	/** The users who are between an action and its repeat. */
	private readonly travelling = new Set<User>();

	public constructor(
		private readonly scene: Scene,
		random: SeededRandom,
		private readonly size: GameSize,
	) {
		this.isActive = random.chance(GAME_SHARE);
	}

	/** Cancels the pending repeats. */
	public stop(): void {
		this.isActive = false;
	}

	/** Call it when a user has begun an action. `perform` runs that again, with the same random values. */
	public maybeRepeat(user: User, random: SeededRandom, id: string, perform: (there: Seat) => void): void {
		const { world, users, servers, injections } = this.scene;
		const seat = users.whereIs(user);
		if (!this.isActive || !random.chance(ACTION_SHARE) || seat === undefined || this.travelling.has(user)) return;
		if (!injections.happens("repeat on another server", user.name, id)) return;
		this.travelling.add(user);
		world.after(random.between(0.5, 2), () => {
			if (!this.isActive || users.whereIs(user) !== seat) {
				this.travelling.delete(user);
				return;
			}
			const here = servers.placeOf(seat.on.server.jobId);
			const others = [1, 2, 3].filter((place) => place !== here && place <= math.max(2, this.size.places));
			users.join(user, others[random.integer(0, others.size() - 1)]);
			// Without `dataOf`, the player can only guess when the data has loaded.
			this.awaitData(user, world.now() + (this.scene.watch ? PATIENCE_SECONDS : random.between(2, 6)), perform);
		});
	}

	private awaitData(user: User, deadline: number, perform: (there: Seat) => void): void {
		const { world, users, watch } = this.scene;
		world.after(POLL_SECONDS, () => {
			const seat = users.whereIs(user);
			const isReady = world.now() >= deadline || (seat !== undefined && watch?.hasData(seat) === true);
			if (this.isActive && !isReady) return this.awaitData(user, deadline, perform);
			this.travelling.delete(user);
			if (this.isActive && seat !== undefined) perform(seat);
		});
	}
}
