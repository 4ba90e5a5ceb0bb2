// eslint-disable-next-line @typescript-eslint/consistent-type-imports -- a part of that public class
import type { GameServer } from "./gameServer";
import { Travel, Trip } from "./host";

/** The delay between a teleport call and the player leaving the server. */
const DEPARTURE_SECONDS = 1;
const TRAVEL_SECONDS = 3;

/** Brings the players whom a server teleports to other servers of its cloud. */
export function travelFrom(source: GameServer): Travel {
	const { cloud } = source;
	const leaving = new Set<Player>();
	let isListening = false;
	const depart = (player: Player, trip: Trip): void => {
		const client = source.clients.find((each) => each.player === player);
		if (client === undefined || !client.isPlaying()) return;
		source.server.leave(player);
		cloud.world.after(TRAVEL_SECONDS, () => {
			// The spec may have let the player join somewhere meanwhile.
			if (client.player === player) client.arrive(namedBy(source, trip) ?? anyFor(source, trip), trip.joinData);
		});
	};
	return {
		isDown: () => cloud.now() < cloud.teleportsFailUntil,
		jobIdFor: (trip) => (trip.jobId === undefined ? anyFor(source, trip) : namedBy(source, trip))?.server.jobId,
		send: (trip) => {
			if (!isListening) {
				isListening = true;
				// A spec fires this event to cancel a teleport. Connect from a new thread, to outlive the calling
				// script.
				const failed = source.game.GetService("TeleportService").TeleportInitFailed;
				source.server.spawn(() => failed.Connect((player) => leaving.delete(player)));
			}
			for (const player of trip.players) leaving.add(player);
			cloud.world.after(DEPARTURE_SECONDS, () => {
				for (const player of trip.players) if (leaving.delete(player)) depart(player, trip);
			});
		},
	};
}

function takesPlayers({ server }: GameServer): boolean {
	return server.alive && !server.closing;
}

function namedBy({ cloud }: GameServer, { jobId }: Trip): GameServer | undefined {
	return cloud.servers.find((each) => each.server.jobId === jobId && takesPlayers(each));
}

/**
 * Finds another server of the trip's place, or its reserved server, or starts one. An unknown place matches any server.
 */
function anyFor(source: GameServer, { placeId, privateServerId }: Trip): GameServer {
	const { cloud } = source;
	const ofPlace = cloud.servers.filter((each) => each.game.PlaceId === placeId);
	const found = (ofPlace.isEmpty() ? cloud.servers : ofPlace).find(
		(each) =>
			takesPlayers(each) &&
			each.privateServerId === privateServerId &&
			(each !== source || privateServerId !== undefined),
	);
	if (found !== undefined) return found;
	// Copy the place's newest server, so that teleports after an update reach the new version.
	const { project, place, services, classes, globals } = (ofPlace.pop() ?? source).options;
	return cloud.boot({ project, place, placeId, services, classes, globals }, privateServerId);
}
