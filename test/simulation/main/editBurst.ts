import { SeededRandom } from "../../../kit/cloud/random";
import { Game, Lobby } from "./lobby";

/** All players of a server change their data again and again, and often it crashes then. Returns in how many seconds. */
export function editBurst(
	{ isCalm, injections }: Game,
	lobby: Lobby,
	random: SeededRandom,
	isOver: () => boolean,
): number {
	const { server } = lobby;
	const { world } = server;
	const seconds = random.between(4, 16);
	const endsAt = world.now() + seconds;
	const crashes = !isCalm && random.chance(0.75) && injections.happens("rush", `crash of ${server.name} in a rush`);
	server.spawn(() => {
		while (world.now() < endsAt && !isOver()) {
			for (const player of server.players()) if (random.chance(0.7)) server.spawn(() => lobby.earn(player));
			// One player's save or release must not get ahead of the others.
			const [first] = server.players();
			if (first !== undefined && random.chance(0.1))
				server.spawn(() => (random.chance(0.5) ? lobby.save(first) : lobby.leave(first)));
			world.wait(random.between(0.2, 2));
		}
	});
	world.after(seconds, () => {
		if (crashes && !isOver()) server.crash();
	});
	return seconds;
}
