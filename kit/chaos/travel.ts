import { Travel, Trip } from "../api/host";
import { GameServers, Place } from "./gameServers";
import { Users } from "./users";

/** Handles teleports. A search runs only one project, so every teleport reaches that, whatever its place id. */
export function travelOf(servers: GameServers, users: Users): Omit<Travel, "isDown"> {
	const placeOf = ({ jobId, privateServerId, players }: Trip): Place | undefined =>
		jobId !== undefined ? servers.placeOf(jobId) : (privateServerId ?? players[0].UserId);
	return {
		jobIdFor: (trip) => {
			const place = placeOf(trip);
			return place === undefined ? undefined : servers.at(place).server.jobId;
		},
		send: (trip) => {
			for (const player of trip.players) {
				const user = users.all.find((each) => users.whereIs(each)?.player === player);
				if (user !== undefined) users.join(user, placeOf(trip)!, 0, trip.joinData);
			}
		},
	};
}
