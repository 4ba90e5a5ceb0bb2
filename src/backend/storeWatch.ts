import { Platform } from "../platform/platform";
import { logWarning } from "../util/diagnostics/warnings";
import { perPlatform } from "../util/perPlatform";
import { Signal } from "../util/signal";
import { denialOf, isThrottled } from "./robloxErrors";
import { probe, PROBE_SECONDS, StoreAccess } from "./storeProbe";

/** Baton's own stores, each with another store of its service that shows whether that service works. */
const COMPARED_WITH: Readonly<Record<string, string | undefined>> = {
	"DataStore CKTails": "CKMarkers",
	"DataStore CKMarkers": "CKTails",
	"DataStore CKStock": "CKTails",
	"DataStore CKAnswers": "CKTails",
	"OrderedDataStore CKServers": "CKTails",
	"MemoryStore CKTails": "CKPresence",
};
/**
 * Seconds from a store's first error to the first probe, and the number of probes. One successful probe of the other
 * store would prove little in a partial outage.
 */
const CHECK = { after: 50, probes: 5 };
/** The fewest seconds between two warnings about one store. */
const REPEAT_SECONDS = 300;

const CURES = {
	deleted: "has been deleted. Restore it in the Data Stores Manager, or stop using it unless it is Baton's",
	denied: "is denied to this server. Check that the place is published, and runs on a server that may use DataStores",
	throttled: "keeps being throttled while other stores work, and Baton needs it. Make fewer requests of that kind",
	failing: "keeps failing while other stores work, and Baton needs it. If that lasts, tell Roblox's support",
};

/** The failures of one of Baton's stores since it last worked. */
interface Suspicion {
	access: StoreAccess;
	cause: string;
}

const nameOf = ({ service, store }: StoreAccess): string => `${service} ${store}`;

/**
 * Warns about a store that is deleted or denied, or one of Baton's own that keeps failing while others work. A quiet
 * server makes too few requests to tell that from an outage, so it probes. No public method yields.
 */
export class StoreWatch {
	/** Fires for each failed request. */
	public readonly onFailure: Signal<[access: StoreAccess, key: string, cause: string]>;
	private readonly suspects = new Map<string, Suspicion>();
	/** The stores that have had a warning in the last `REPEAT_SECONDS`. */
	private readonly reported = new Set<string>();

	public constructor(private readonly platform: Platform) {
		this.onFailure = new Signal(platform.task);
	}

	public succeeded(access: StoreAccess): void {
		if (this.suspects.isEmpty()) return;
		// Reads can work while every write fails.
		if (access.isWrite || this.suspects.get(nameOf(access))?.access.isWrite === false)
			this.suspects.delete(nameOf(access));
	}

	public failed(access: StoreAccess, key: string, cause: string): void {
		this.onFailure.fire(access, key, cause);
		const name = nameOf(access);
		const denial = denialOf(cause, key);
		if (denial !== undefined) return this.warn(access, denial, cause);
		if (COMPARED_WITH[name] === undefined || this.reported.has(name)) return;
		const suspicion = this.suspects.get(name) ?? { access, cause };
		if (access.isWrite) [suspicion.access, suspicion.cause] = [access, cause];
		if (!this.suspects.has(name)) this.platform.task.delay(CHECK.after, () => this.check(name, suspicion));
		this.suspects.set(name, suspicion);
	}

	/** Warns if the suspected store fails every probe, while the store that it is compared with fails none. Yields. */
	private check(name: string, suspicion: Suspicion): void {
		const { platform, suspects } = this;
		const service = suspicion.access.service === "MemoryStore" ? "MemoryStore" : "DataStore";
		const isOpen = (): boolean => suspects.get(name) === suspicion;
		const failsAlone = (): boolean =>
			!probe(platform, suspicion.access) &&
			probe(platform, { ...suspicion.access, service, store: COMPARED_WITH[name]! });
		let probes = 0;
		for (let dueAt = platform.clock(); probes < CHECK.probes && isOpen() && failsAlone(); probes++) {
			dueAt += PROBE_SECONDS;
			platform.task.wait(math.max(0, dueAt - platform.clock()));
		}
		if (!isOpen()) return;
		suspects.delete(name);
		const { access, cause } = suspicion;
		if (probes === CHECK.probes) this.warn(access, isThrottled(cause) ? "throttled" : "failing", cause);
	}

	private warn(access: StoreAccess, problem: keyof typeof CURES, cause: string): void {
		const { platform, reported } = this;
		const { service, store } = access;
		if (reported.has(nameOf(access))) return;
		reported.add(nameOf(access));
		platform.task.delay(REPEAT_SECONDS, () => reported.delete(nameOf(access)));
		const text = `Baton: the ${service} "${store}" ${CURES[problem]}. Cause: ${cause}`;
		logWarning(platform, "store_failing", text, { store });
	}
}

/** Returns the server's only {@link StoreWatch}. */
export const storeWatchOf = perPlatform((platform) => new StoreWatch(platform));
