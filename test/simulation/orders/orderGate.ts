import { DelayStage } from "../../../kit/cloud/faults";
import { MomentCall, MomentGate } from "../../../kit/cloud/moments";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { Order } from "./order";

/** A *moment*, which is one stage of a call, that the gate has not yet let run. */
interface Held {
	readonly call: MomentCall;
	readonly stage: DelayStage;
	readonly action: () => void;
}

/** The interval between two decisions. */
const TICK_SECONDS = 0.02;
/** How long a moment is delayed. By then its call has timed out, and a silent server's lock is taken. */
const PUT_OFF_SECONDS = 35;

/** An option other than running a moment: a delay or a crash. */
interface Mishap {
	readonly text: string;
	readonly happen: () => void;
}

/**
 * Runs the stages (*moments*) of DataStore calls, message deliveries and MemoryStore reads one at a time, in a given
 * order. Each decision has these options:
 *
 * 1. Run a held moment. Those of the server that ran last come first, so that by default a server continues until it
 *    has nothing to do. Within a server, the oldest comes first.
 * 2. Delay the first of those moments by 35 s. A later decision may still choose it earlier.
 * 3. Crash a server, at most once in a run. The calls that it has sent are either applied at once or delayed.
 *
 * Everything else, such as heartbeats, timers and autosaves, continues in virtual time.
 */
export class OrderGate implements MomentGate {
	/** The number of options at each decision so far. */
	public readonly options = new Array<number>();
	private held = new Array<Held>();
	private readonly putOff = new Set<Held>();
	private isOpen = false;
	private isTicking = false;
	private hasCrashed = false;
	private lastServer = "";

	public constructor(
		private readonly world: World,
		private readonly order: Order,
		/** Called when a moment is delayed or a server crashes, after which calls may fail. */
		private readonly onRough: () => void,
	) {}

	public readonly hold = (call: MomentCall, stage: DelayStage, action: () => void): boolean => {
		if (this.isOpen || !isOrdered(call)) return false;
		this.held.push({ call, stage, action });
		this.tick();
		return true;
	};

	/** Returns true if no moment is held. */
	public isIdle(): boolean {
		return this.held.isEmpty();
	}

	/** Stops deciding. Held moments run in their default order, and later ones after their normal latency. */
	public open(): void {
		this.isOpen = true;
		this.inOrder().forEach(({ action }, index) => this.world.after((index + 1) * TICK_SECONDS, action));
		this.held = [];
	}

	private tick(): void {
		if (this.isTicking || this.isOpen || this.held.every((each) => this.putOff.has(each))) return;
		this.isTicking = true;
		this.world.after(TICK_SECONDS, () => {
			this.isTicking = false;
			if (!this.isOpen) this.decide();
			this.tick();
		});
	}

	private decide(): void {
		const moments = this.inOrder();
		const mishaps = this.mishaps(moments);
		const decision = this.options.size();
		const count = moments.size() + mishaps.size();
		this.options.push(count);
		const choice = this.order.get(decision) ?? 0;
		if (choice >= count) error(`decision ${decision} has only ${count} choices`, 0);
		const mark = choice > 0 ? " (chosen)" : "";
		if (choice < moments.size()) {
			this.note(`${decision}: ${describe(moments[choice])}${mark}`);
			return this.release(moments[choice]);
		}
		const { text, happen } = mishaps[choice - moments.size()];
		this.note(`${decision}: ${text}${mark}`);
		this.onRough();
		happen();
	}

	private release(moment: Held): void {
		this.held = this.held.filter((each) => each !== moment);
		this.putOff.delete(moment);
		this.lastServer = moment.call.server;
		moment.action();
	}

	private mishaps(moments: ReadonlyArray<Held>): ReadonlyArray<Mishap> {
		const [first] = moments;
		const mishaps: Array<Mishap> = [
			{ text: `${describe(first)} is put off`, happen: () => this.putOffAll([first]) },
		];
		if (this.hasCrashed) return mishaps;
		for (const server of this.world.servers) {
			if (!server.alive) continue;
			mishaps.push({ text: `${server.name} crashes`, happen: () => this.crash(server) });
			// Only a call that has already reached the service can be applied after its server's crash.
			const sent = moments.filter(({ call, stage }) => call.server === server.name && stage === "apply");
			if (sent.isEmpty()) continue;
			const happen = (): void => {
				this.crash(server);
				this.putOffAll(sent);
			};
			mishaps.push({ text: `${server.name} crashes, and what it has sent is put off`, happen });
		}
		return mishaps;
	}

	private putOffAll(moments: ReadonlyArray<Held>): void {
		for (const moment of moments) this.putOff.add(moment);
		this.world.after(PUT_OFF_SECONDS, () => {
			for (const moment of moments) this.putOff.delete(moment);
			this.tick();
		});
	}

	private crash(server: Server): void {
		this.hasCrashed = true;
		server.crash();
	}

	/** Returns the held moments in their default order. */
	private inOrder(): ReadonlyArray<Held> {
		const rank = (each: Held): number => (this.putOff.has(each) ? 2 : each.call.server === this.lastServer ? 0 : 1);
		return [0, 1, 2].reduce<Array<Held>>(
			(all, wanted) => [...all, ...this.held.filter((each) => rank(each) === wanted)],
			[],
		);
	}

	private note(text: string): void {
		this.world.trace.note("order", text);
	}
}

function describe({ call, stage }: Held): string {
	return `${call.server} ${stage} ${call.op} ${call.key ?? call.store ?? ""}`;
}

/** Returns true if the gate controls the moments of this call. */
function isOrdered({ service, op }: MomentCall): boolean {
	if (service === "DataStore") return true;
	return service === "Messaging" ? op === "Deliver" : service === "MemoryStore" && op === "GetAsync";
}
