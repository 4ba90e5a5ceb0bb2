import { TaskLibrary } from "../platform/platform";
import { Waiter } from "./waiter";

/** A handler's place on a {@link Signal}. */
export interface SignalConnection {
	/** Whether the handler can still be called. */
	readonly connected: boolean;
	/** No call starts after this. Calling it again does nothing. Does not yield. */
	disconnect(): void;
	/** As `connected`. */
	readonly Connected: boolean;
	/** As `disconnect`. */
	Disconnect(): void;
	/** As `disconnect`, for maids and janitors. Every connection of Baton has it. */
	Destroy?(): void;
}

/** The side of a {@link Signal} that listens. */
export interface Subscribable<T extends Array<unknown>> {
	/** Calls `callback` on every event until disconnected, each call in a thread of its own. Does not yield. */
	connect(callback: (...args: T) => void): SignalConnection;
	/** Calls `callback` on the next event only. Does not yield. */
	once(callback: (...args: T) => void): SignalConnection;
	/** As `connect`. Throws if `callback` is no function. */
	Connect(callback: (...args: T) => void): SignalConnection;
	/** As `once`. Throws if `callback` is no function. */
	Once(callback: (...args: T) => void): SignalConnection;
	/** Yields until the next event, and returns its values. */
	Wait(): LuaTuple<T>;
}

/**
 * A typed event. Each handler runs in a thread of its own, so that one that yields or throws holds up nobody: neither
 * the other handlers nor the code that fires.
 */
export class Signal<T extends Array<unknown>> implements Subscribable<T> {
	private listeners: ReadonlyArray<Listener<T>> = [];

	public constructor(private readonly taskLibrary: TaskLibrary) {}

	/** Calls `callback` on every `fire` until disconnected, in the order of connecting. Does not yield. */
	public connect(callback: (...args: T) => void): SignalConnection {
		return this.add(callback, false);
	}

	/** Calls `callback` on the next `fire` only. Does not yield. */
	public once(callback: (...args: T) => void): SignalConnection {
		return this.add(callback, true);
	}

	/** As `connect`. */
	public Connect(callback: (...args: T) => void): SignalConnection {
		return this.connect(checked("Connect", callback));
	}

	/** As `once`. */
	public Once(callback: (...args: T) => void): SignalConnection {
		return this.once(checked("Once", callback));
	}

	/** Yields until the next `fire`, and returns its values. */
	public Wait(): LuaTuple<T> {
		const event = new Waiter<T>({ task: this.taskLibrary });
		this.once((...args) => event.resolve(args));
		return select(1, ...event.wait()!) as unknown as LuaTuple<T>;
	}

	/** Whether a `fire` would call anybody. Does not yield. */
	public isHeard(): boolean {
		return !this.listeners.isEmpty();
	}

	/** Starts every handler at once. Handlers connected meanwhile wait for the next `fire`. Does not yield. */
	public fire(...args: T): void {
		// `listeners` is replaced, never changed in place, so this walks the handlers of this very moment.
		for (const listener of this.listeners) {
			if (!listener.connected) continue;
			if (listener.onlyOnce) listener.disconnect();
			this.taskLibrary.spawn(listener.callback, ...args);
		}
	}

	/** Disconnects every handler. Does not yield. */
	public disconnectAll(): void {
		for (const listener of this.listeners) listener.connected = listener.Connected = false;
		this.listeners = [];
	}

	private add(callback: (...args: T) => void, onlyOnce: boolean): SignalConnection {
		const disconnect = (): void => {
			if (!listener.connected) return;
			listener.connected = listener.Connected = false;
			this.listeners = this.listeners.filter((other) => other !== listener);
		};
		const listener: Listener<T> = {
			callback,
			onlyOnce,
			connected: true,
			Connected: true,
			disconnect,
			Disconnect: disconnect,
			Destroy: disconnect,
		};
		this.listeners = [...this.listeners, listener];
		return listener;
	}
}

/** Throws at the caller of `method`. */
function checked<F extends Callback>(method: string, callback: F): F {
	if (!typeIs(callback, "function")) error(`Baton: call it as signal:${method}(handler), with a function`, 3);
	return callback;
}

interface Listener<T extends Array<unknown>> {
	readonly callback: (...args: T) => void;
	readonly onlyOnce: boolean;
	connected: boolean;
	Connected: boolean;
	readonly disconnect: () => void;
	readonly Disconnect: () => void;
	readonly Destroy: () => void;
}
