import { Store } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";

/** Runs `body` on the only server of a new world, with the DataStore `Coins`. */
export function onServer(options: WorldOptions, body: (store: Store, server: Server, world: World) => void): World {
	return simulate(options, (world) => {
		const server = world.startServer();
		const store = server.platform.dataStores.GetDataStore("Coins");
		server.run(() => body(store, server, world));
	});
}

/** Runs `call` on a server, and returns its error or undefined. */
export function problemOf(server: Server, call: () => unknown): string | undefined {
	return server.run(() => {
		const [worked, problem] = pcall(call);
		return worked ? undefined : tostring(problem);
	});
}
