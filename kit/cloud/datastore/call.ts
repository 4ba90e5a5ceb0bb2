import { CallDescriptor } from "../requests";
import { ServiceServer } from "../surroundings";
import { ServerBudget } from "./budget";
import { StoreWorld } from "./cloud";
import { keyProblem, RequestKind, StoreErrors } from "./errors";

/** The data store that is called, of either kind, on one server. */
export interface CalledStore {
	readonly world: StoreWorld;
	readonly server: ServiceServer;
	readonly budget: ServerBudget;
	readonly name: string;
}

/**
 * Builds the `CallDescriptor` for a request that uses the budgets `kinds`. Throws if the server has shut down or has no
 * API access.
 */
export function describeCall(
	store: CalledStore,
	op: string,
	key: string | undefined,
	kinds: ReadonlyArray<RequestKind>,
): CallDescriptor {
	const { world, server, budget, name } = store;
	const errors = new StoreErrors(world.switches.errorTexts, op, name);
	const last = kinds[kinds.size() - 1];
	const call: CallDescriptor = {
		service: "DataStore",
		op,
		store: name,
		key,
		failureText: (kind) => {
			if (kind === "throttled") return errors.serverThrottled(last);
			if (kind === "unreachable") return errors.unreachable();
			return kind === "answerLost" ? errors.answerLost() : errors.internal();
		},
		arrive: () => world.dataStores.budget.take(last, errors),
		admit: (proceed, refuse) => budget.admit(kinds, key ?? "", errors, proceed, refuse),
	};
	const { requests, switches } = world;
	if (server.tornDown) requests.refuse(server, call, errors.shuttingDown(switches.shutdownError));
	if (server.isStudio && !server.apiAccess) requests.refuse(server, call, errors.studioAccess());
	return call;
}

/** Like `describeCall`, but validates `key` first. */
export function describeKeyCall(
	store: CalledStore,
	op: string,
	key: string,
	kinds: ReadonlyArray<RequestKind>,
): CallDescriptor {
	const problem = keyProblem(key);
	if (problem === undefined) return describeCall(store, op, key, kinds);
	const call: CallDescriptor = { service: "DataStore", op, store: store.name, key, failureText: () => problem };
	return store.world.requests.refuse(store.server, call, problem);
}
