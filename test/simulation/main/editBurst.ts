import { SeededRandom } from "../../../kit/cloud/random";
import { Game, Lobby } from "./lobby";

/** Starts a burst of edits by all players of a server, often ending in a crash. Returns its length in seconds. */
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
			// Tests that one player's save or release is not stored before the other players' earlier edits.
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
