import { Platform } from "../../src/platform/platform";
import { Faults } from "./faults";
import { LatencyProfile } from "./latency";
import { Moments } from "./moments";
import { SeededRandom } from "./random";
import { CallingServer, Requests } from "./requests";
import { Scheduler } from "./scheduler";
import { Switches } from "./switches";
import { Trace } from "./trace";

/** What an emulated service sees of the `World`. */
export interface ServiceWorld {
	readonly scheduler: Scheduler;
	readonly moments: Moments;
	readonly random: SeededRandom;
	readonly switches: Switches;
	readonly latency: LatencyProfile;
	readonly faults: Faults;
	readonly trace: Trace;
	readonly requests: Requests;
	readonly servers: ReadonlyArray<{ readonly alive: boolean }>;
	now(): number;
	cloudTime(): number;
	playersOnline(): number;
	playersOn(isStudio: boolean): number;
	threadError(server: string, cause: unknown, traceback: string, thread?: thread): void;
}

/** What an emulated service sees of the `Server` that calls it. */
export interface ServiceServer extends CallingServer {
	readonly isStudio: boolean;
	readonly apiAccess: boolean;
	readonly published: boolean;
	readonly alive: boolean;
	readonly tornDown: boolean;
	readonly platform: Pick<Platform, "time" | "warn">;
	playerCount(): number;
}
