import { Runner } from "./tasks";
import { Scheduler } from "./scheduler";
import { EmulatedScript } from "./script";
import { Switches } from "./switches";

/** `RBXScriptConnection`. */
export class SignalConnection<T extends Array<unknown>> {
	public Connected = true;
	/** True while the handler of a `Once` connection, which its fire has disconnected, has yet to run. */
	public isDue = false;

	public constructor(
		public readonly callback: (...args: T) => void,
		public readonly once: boolean,
		public readonly owner: EmulatedScript,
		private readonly forget: (connection: SignalConnection<T>) => void,
	) {}

	public Disconnect(): void {
		this.Connected = false;
		this.isDue = false;
		this.forget(this);
	}
}

/**
 * `RBXScriptSignal`: each handler runs in a thread of its own. With `deferredSignals`, handlers run at the end of the resumption
 * cycle, and one that was disconnected meanwhile is not called.
 */
export class EmulatedSignal<T extends Array<unknown>> {
	private connections = new Array<SignalConnection<T>>();

	public constructor(
		private readonly runner: Runner,
		private readonly scheduler: Scheduler,
		private readonly switches: Switches,
	) {}

	public Connect(callback: (...args: T) => void): SignalConnection<T> {
		return this.add(callback, false);
	}

	public Once(callback: (...args: T) => void): SignalConnection<T> {
		return this.add(callback, true);
	}

	/** Yields until the next fire and returns its first argument. */
	public Wait(): T[0] {
		const thread = coroutine.running();
		this.add((...args) => this.runner.resume(thread, args[0]), true);
		return coroutine.yield()[0];
	}

	/** Calls every handler that is connected now. */
	public fire(...args: T): void {
		const { deferredSignals, deferDepth, engineRules } = this.switches;
		for (const connection of [...this.connections]) {
			if (engineRules && deferredSignals && connection.once) {
				connection.Disconnect();
				connection.isDue = true;
			}
			if (!deferredSignals) this.call(connection, args);
			else if (!this.scheduler.deferNested(deferDepth, () => this.call(connection, args))) {
				this.runner.logError("Maximum event re-entrancy depth exceeded");
			}
		}
	}

	private call(connection: SignalConnection<T>, args: T): void {
		if (!connection.Connected && !connection.isDue) return;
		if (connection.once) connection.Disconnect();
		this.runner.startIn(connection.owner, connection.callback, ...args);
	}

	private add(callback: (...args: T) => void, once: boolean): SignalConnection<T> {
		const connection = new SignalConnection<T>(callback, once, this.runner.currentScript(), (gone) => {
			this.connections = this.connections.filter((other) => other !== gone);
		});
		if (this.switches.handlerOrder === "newestFirst") this.connections.unshift(connection);
		else this.connections.push(connection);
		return connection;
	}
}
