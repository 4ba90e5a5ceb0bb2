import { Server } from "../cloud/server";
import { World } from "../cloud/world";
import { Travel, Trip } from "./host";
import { GameServerOptions } from "./options";

/** The delay between a teleport call and the player leaving the server. */
const DEPARTURE_SECONDS = 1;
/** The default seconds between leaving one server and joining the next. */
export const TRAVEL_SECONDS = 3;

/** The part of a `Client` that teleports use. */
interface Traveler {
	readonly player: Player;
	isPlaying(): boolean;
	arrive(server: TravelServer, joinData?: object): void;
}

/** The part of a `GameServer` and its `Cloud` that teleports use. */
interface TravelServer {
	readonly game: DataModel;
	readonly server: Server;
	readonly clients: ReadonlyArray<Traveler>;
	readonly options: GameServerOptions;
	readonly privateServerId?: string;
	readonly cloud: {
		readonly world: World;
		readonly servers: ReadonlyArray<TravelServer>;
		readonly teleportsFailUntil: number;
		now(): number;
		boot(options: GameServerOptions, privateServerId?: string): TravelServer;
	};
}

/** Brings the players whom a server teleports to other servers of its cloud. */
export function travelFrom(source: TravelServer): Travel {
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

function takesPlayers({ server }: TravelServer): boolean {
	return server.alive && !server.closing;
}

function namedBy({ cloud }: TravelServer, { jobId }: Trip): TravelServer | undefined {
	return cloud.servers.find((each) => each.server.jobId === jobId && takesPlayers(each));
}

/**
 * Finds another server of the trip's place, or its reserved server, or starts one. An unknown place matches any server.
 */
function anyFor(source: TravelServer, { placeId, privateServerId }: Trip): TravelServer {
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
