import {
	DataStoreService,
	HttpService,
	MemoryStoreService,
	MessagingService,
	Players,
	RunService,
	ServerStorage,
} from "@rbxts/services";
import { ownedTasks } from "./ownedTasks";
import { DataStoresService, HttpsService, Platform } from "./platform";

// Made while this module loads: the threads belong to the module, not to the first script that calls it.
const tasks = ownedTasks(task as unknown as Platform["task"]);
let server: Platform | undefined;

/** The attribute of ServerStorage that counts the copies of Baton on a server. Actors share no Luau state. */
const COPIES = "BatonCopies";

/** Gives each further copy of Baton its own job id, and so its own heartbeat, write-ahead log and topic. */
function jobIdOfCopy(): string {
	if (game.JobId === "") return "";
	const before = ServerStorage.GetAttribute(COPIES);
	const number = typeIs(before, "number") ? before + 1 : 1;
	ServerStorage.SetAttribute(COPIES, number);
	return number === 1 ? game.JobId : `${game.JobId}-${number}`;
}

/**
 * Returns the platform with Roblox's real services, `task`, `os.clock` and `DateTime`. Every call returns the same
 * object. Does not yield.
 */
export function robloxPlatform(): Platform {
	if (server !== undefined) return server;
	const uncachedRead = new Instance("DataStoreGetOptions");
	uncachedRead.UseCache = false;
	// Avoid `math.random`, since a game may pass the same value to `math.randomseed` on all servers.
	const generator = new Random();
	const platform: Platform = {
		jobId: jobIdOfCopy(),
		placeId: game.PlaceId,
		isStudio: RunService.IsStudio(),
		dataStores: DataStoreService as unknown as DataStoresService,
		messaging: MessagingService,
		memoryStores: MemoryStoreService,
		http: HttpService as unknown as HttpsService,
		players: Players,
		shared: new Map(),
		task: tasks,
		uncachedRead,
		clock: () => os.clock(),
		time: () => DateTime.now().UnixTimestampMillis / 1000,
		random: () => generator.NextNumber(),
		bindToClose: (callback) => game.BindToClose(callback),
		restartScheduled: game.ServerRestartScheduled,
		// In Studio's edit mode, attributes would be saved with the place and reach its live servers.
		attributes: RunService.IsRunning() ? ServerStorage : undefined,
		warn: (message) => warn(message),
	};
	server = platform;
	return platform;
}
