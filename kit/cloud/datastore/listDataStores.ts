import { CallDescriptor } from "../requests";
import { ServiceServer } from "../surroundings";
import { StoreWorld } from "./cloud";
import { StoreErrors } from "./errors";
import { ListPages } from "./pages";

const PAGE_SIZE = 32;

/** `DataStoreService:ListDataStoresAsync` on a server: the stores that were ever written. Yields. */
export function listDataStores(
	world: StoreWorld,
	server: ServiceServer,
): ListPages<{ readonly DataStoreName: string }> {
	const errors = new StoreErrors(world.switches.errorTexts, "ListDataStoresAsync", "");
	const call: CallDescriptor = {
		service: "DataStore",
		op: "ListDataStoresAsync",
		failureText: () => errors.internal(),
	};
	const unpublished = "You must publish this place to the web to access DataStore.";
	if (!server.published) world.requests.refuse(server, call, unpublished);
	if (server.isStudio && !server.apiAccess) world.requests.refuse(server, call, errors.studioAccess());
	const list = () => world.requests.call(server, call, () => ({ answer: world.dataStores.storeNames() }));
	const found = list().map((name) => ({ DataStoreName: name }));
	return new ListPages(found, PAGE_SIZE, () => {
		list();
	});
}
