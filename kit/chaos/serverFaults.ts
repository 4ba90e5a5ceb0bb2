import { ServiceName } from "../cloud/latency";
import { SeededRandom } from "../cloud/random";
import { Server, ShutdownOrder } from "../cloud/server";
import { World } from "../cloud/world";
import { pickOne } from "./chances";
import { MEMORY_LOST } from "./exceptions";
import { Injections } from "./injections";
import { MISHAP } from "./requestFaults";
import { Story } from "./story";

const orders: ReadonlyArray<ShutdownOrder> = ["removingFirst", "closeFirst", "interleaved"];
const services: ReadonlyArray<ServiceName> = ["DataStore", "Messaging", "MemoryStore"];

/** Injects server faults, such as crashes, freezes and outages, until `stop` is called. */
export class ServerFaults {
	private isOver = false;

	public constructor(
		private readonly world: World,
		private readonly injections: Injections,
		private readonly story: Story,
		private readonly beforeShutdown: () => void,
	) {}

	/** Injects a random fault into `server` within `seconds`. */
	public strike(server: Server, random: SeededRandom, id: string, seconds = 0): void {
		const { world } = this;
		const { name } = server;
		const steps = random.integer(1, 40);
		const span = math.floor(random.between(1, random.chance(0.3) ? 60 : 10));
		const service = services[random.integer(0, services.size() - 1)];
		const order = orders[random.integer(0, orders.size() - 1)];
		const blow = (what: string, happen: () => void, text?: string) => (): void => {
			if (!this.injections.happens(`${MISHAP}${what}`, `${what} of server ${name}`, id)) return;
			world.after(random.between(0, seconds), () => {
				if (this.isOver || !server.alive || server.closing) return;
				if (text !== undefined) this.story.tell(text);
				happen();
			});
		};
		const pause = (): void => {
			if (server.runner.paused) return;
			server.pause();
			world.after(span, () => server.resume());
		};
		const cutOff = (): void => {
			server.partition(service);
			world.after(span, () => server.heal(service));
		};
		const shutDown = (): void => {
			this.beforeShutdown();
			coroutine.wrap(() => server.shutdown({ order }))();
		};
		const loseMemory = (): void => {
			world.services.memory.memory.flush();
			world.trace.note(name, MEMORY_LOST);
		};
		pickOne(random, [
			// Crashes need no text, because `GameServers` logs each server's end.
			[3, blow("crash", () => server.crash())],
			[2, blow("crash at a step", () => server.crashAtStep(steps))],
			[1, blow("pause", pause, `server ${name} freezes for ${span} s`)],
			[2, blow("outage", cutOff, `server ${name} cannot reach ${service} for ${span} s`)],
			[2, blow("shutdown", shutDown, `server ${name} closes`)],
			[0.5, blow("memory", loseMemory, MEMORY_LOST)],
		]);
	}

	public stop(): void {
		this.isOver = true;
	}
}
