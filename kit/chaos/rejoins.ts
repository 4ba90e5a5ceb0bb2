import { Scene } from "./scene";
import { Seat, User } from "./users";

const POLL_SECONDS = 0.2;
/** How long players wait for their data on the new server. */
const PATIENCE_SECONDS = 15;
/** Without `dataOf`, they cannot tell when it has loaded, and wait this long. */
const BLIND_SECONDS = 4;
/** The time between two repeats of one player. */
const PACE_SECONDS = 0.2;

interface PastAction {
	readonly name: string;
	/** Runs the action again, with the same random values. */
	readonly perform: (there: Seat) => void;
}

/**
 * Lets players change servers and repeat their actions there, which finds a limit that only one server remembers. That
 * happens at the end of a game, because it would otherwise separate players who are about to trade.
 */
export class Rejoins {
	/** Each user's latest action of each name, newest first. */
	private readonly actions = new Map<User, Array<PastAction>>();

	public constructor(private readonly scene: Scene) {}

	public remember(user: User, action: PastAction): void {
		const others = (this.actions.get(user) ?? []).filter(({ name }) => name !== action.name);
		this.actions.set(user, [action, ...others]);
	}

	/** Moves each player who has acted to the next of `places` servers, to repeat their actions. Yields until they have. */
	public play(places: number): void {
		const { world, users, servers, injections } = this.scene;
		let travelling = 0;
		for (const user of users.all) {
			const id = `repeat ${user.id}`;
			const [seat, actions] = [users.whereIs(user), this.actions.get(user)];
			if (seat === undefined || actions === undefined || !injections.happens("join", user.name, id)) continue;
			const here = servers.placeOf(seat.on.server.jobId);
			users.join(user, typeIs(here, "number") ? (here % places) + 1 : 1);
			travelling++;
			const repeats = actions.filter(({ name }) => injections.happens(`action ${name}`, user.name, id));
			this.afterLoad(user, world.now() + (this.scene.watch ? PATIENCE_SECONDS : BLIND_SECONDS), () => {
				repeats.forEach(({ perform }, index) =>
					world.after(index * PACE_SECONDS, () => {
						const there = users.whereIs(user);
						if (there !== undefined) perform(there);
					}),
				);
				world.after(repeats.size() * PACE_SECONDS, () => travelling--);
			});
		}
		while (travelling > 0) world.wait(POLL_SECONDS);
	}

	private afterLoad(user: User, deadline: number, callback: () => void): void {
		const { world, users, watch } = this.scene;
		world.after(POLL_SECONDS, () => {
			const seat = users.whereIs(user);
			if (world.now() >= deadline || (seat !== undefined && watch?.hasData(seat) === true)) callback();
			else this.afterLoad(user, deadline, callback);
		});
	}
}
