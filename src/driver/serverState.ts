import { Handoff } from "../handoff/handoff";
import { Platform } from "../platform/platform";
import { runAll } from "../util/parallel";
import { perPlatform } from "../util/perPlatform";
import { SHUTDOWN } from "../util/timing";
import { logWarning } from "../util/warnings";
import { Kernel, plainKernel } from "./kernel";
import { awaitLeaving, Playing } from "./lastPlayers";

/**
 * Closes a driver. Yields until its profiles are released or `deadline`, on the platform's clock, has passed. Returns
 * true if none of its writes can still be in flight.
 */
type CloseBy = (deadline: number) => boolean;

/** A driver of the server. */
interface Entry {
	/** The store's name and scope. Undefined if no other driver can reach the same records. */
	readonly place?: string;
	readonly closeBy: CloseBy;
	/** The profiles of its players. */
	readonly playing: () => ReadonlyArray<Playing>;
}

/** Roblox says "BindToClose failed because the model is already being closed." The others allow for a rewording. */
const CLOSING = ["closed", "closing", "shutting down"];
/** Studio's command bar says "BindToClose can only be called on the server." It has no shutdown to wait for. */
const NO_SERVER = ["only be called"];

function mentions(text: string, phrases: ReadonlyArray<string>): boolean {
	return phrases.some((phrase) => text.lower().find(phrase, 1, true)[0] !== undefined);
}

/** What the drivers of one server share. */
export class ServerState {
	/** Stands in for `game.JobId` where that is empty (Studio). */
	public readonly jobId: string;
	/** In creation order. */
	private drivers: ReadonlyArray<Entry> = [];
	/** Whether a write of a driver that the game has closed was never answered, and may land yet. */
	private mayLand = false;
	private readonly handoffs = new Array<Handoff>();
	private readonly closingHandlers = new Array<() => void>();
	private kernel?: Kernel;
	private bound = false;
	/** Set at shutdown: when the drivers must have closed, on the platform's clock. */
	private deadline?: number;

	public constructor(private readonly platform: Platform) {
		this.jobId = platform.jobId !== "" ? platform.jobId : platform.http.GenerateGUID(false);
	}

	/** Registers a driver. Returns false if its store already has one. During shutdown, closes it immediately. */
	public enter(place: string | undefined, closeBy: CloseBy, playing: Entry["playing"] = () => []): boolean {
		if (place !== undefined && this.drivers.some((other) => other.place === place)) return false;
		this.drivers = [...this.drivers, { place, closeBy, playing }];
		const { deadline } = this;
		if (deadline !== undefined) this.platform.task.spawn(() => closeBy(deadline));
		return true;
	}

	/** Calls `handler` when the server closes, before any driver does; at once if it is closing. Must not yield. */
	public onClosing(handler: () => void): void {
		if (this.isClosing()) handler();
		else this.closingHandlers.push(handler);
	}

	/** Unregisters a closed driver, so that its store can have a new one. */
	public leave(closeBy: CloseBy, mayLand: boolean): void {
		if (mayLand) this.mayLand = true;
		this.drivers = this.drivers.filter((other) => other.closeBy !== closeBy);
	}

	/** Whether the server is closing: every driver is closed, or about to be. */
	public isClosing(): boolean {
		return this.deadline !== undefined;
	}

	/** The kernel that drivers of this server share when the game brings none. */
	public sharedKernel(): Kernel {
		this.kernel ??= plainKernel(this.platform);
		return this.kernel;
	}

	/** A handoff that drivers of this server use; it is closed after the last of them. */
	public useHandoff(handoff: Handoff): void {
		if (!this.handoffs.includes(handoff)) this.handoffs.push(handoff);
	}

	/** Arranges for all drivers to close in parallel at shutdown, or now if that has begun. Idempotent. */
	public bindClose(): void {
		if (this.bound) return;
		this.bound = true;
		// Bind from one of Baton's threads, so that the callback outlives the calling script.
		this.platform.task.spawn(() => this.bind());
	}

	private bind(): void {
		const [isHeard, why] = pcall(() => this.platform.bindToClose(() => this.closeAll()));
		if (isHeard) return;
		const text = tostring(why);
		if (mentions(text, CLOSING)) {
			// Without a shutdown callback, nothing would release new profiles, so refuse to load any.
			logWarning(
				this.platform,
				"created_at_shutdown",
				"Baton: a driver was first used while this server was shutting down, so it loads " +
					`no profiles. Create drivers when the server starts. Cause: ${why}`,
			);
			this.closeAll();
		} else if (!mentions(text, NO_SERVER)) {
			logWarning(
				this.platform,
				"no_shutdown_hook",
				"Baton: BindToClose has failed, so profiles are not saved at shutdown. Call " +
					`driver.close() or end each session before this server ends. Cause: ${why}`,
			);
		}
	}

	private closeAll(): void {
		const began = this.platform.clock();
		const deadline = began + SHUTDOWN.drivers;
		this.deadline = deadline;
		for (const handler of this.closingHandlers) handler();
		// Keep all stores open while players leave, or only half of a transfer to a lockless profile might be saved.
		const playing = new Array<Playing>();
		for (const driver of this.drivers) for (const profile of driver.playing()) playing.push(profile);
		awaitLeaving(this.platform, playing);
		let closed = 0;
		const { drivers } = this;
		runAll(
			this.platform,
			drivers.map(({ closeBy }) => () => {
				if (closeBy(deadline)) closed += 1;
			}),
			began + SHUTDOWN.server - this.platform.clock(),
		);
		// The heartbeat protects writes in flight, so remove it last. If any write is unanswered, let it expire
		// instead.
		for (const handoff of this.handoffs) handoff.close(!this.mayLand && closed === drivers.size());
	}
}

/** The state of the server that a platform belongs to; made on first use. */
export const serverState = perPlatform((platform) => new ServerState(platform));
