import { checkColon, Platform, Waiter } from "./core";

/** A signal of `ProfileStore` or `ProfileService`. Each listener runs in its own thread, newest first. */
export interface ProfileSignal<T extends Array<unknown>> {
	Connect(listener: (...args: T) => void): RBXScriptConnection;
	GetListenerCount(): number;
	/** Yields until the next event. */
	Wait(): LuaTuple<T>;
}

class Listener<T extends Array<unknown>> implements RBXScriptConnection {
	public Connected = true;

	public constructor(
		public readonly callback: (...args: T) => void,
		/** When it was connected, on the platform's clock. */
		public readonly since: number,
		private readonly all: Array<Listener<T>>,
	) {}

	public Disconnect(): void {
		checkColon(this, Listener);
		if (this.Connected) this.all.remove(this.all.indexOf(this));
		this.Connected = false;
	}

	/** An alias of `Disconnect`, for cleanup libraries such as Maid and Janitor. */
	public Destroy(): void {
		checkColon(this, Listener);
		this.Disconnect();
	}
}

const isAlive = (thread: thread): boolean => coroutine.status(thread) !== "dead";

/** Implements {@link ProfileSignal}. It also tracks listeners that have yielded, so that a save can wait for them. */
export class Emitter<T extends Array<unknown>> implements ProfileSignal<T> {
	private readonly listeners = new Array<Listener<T>>();
	/** The threads of the listeners that have yielded. */
	private running: ReadonlyArray<thread> = [];

	public constructor(private readonly platform: Pick<Platform, "task" | "clock">) {}

	public Connect(callback: (...args: T) => void): RBXScriptConnection {
		checkColon(this, Emitter);
		if (!typeIs(callback, "function")) error(`Baton: a listener must be a function, not ${typeOf(callback)}`, 2);
		const listener = new Listener(callback, this.platform.clock(), this.listeners);
		this.listeners.unshift(listener);
		return listener;
	}

	public ConnectParallel(callback: (...args: T) => void): RBXScriptConnection {
		checkColon(this, Emitter);
		return this.Connect(callback);
	}

	public Once(callback: (...args: T) => void): RBXScriptConnection {
		checkColon(this, Emitter);
		const connection = this.Connect((...args) => {
			connection.Disconnect();
			callback(...args);
		});
		return connection;
	}

	public GetListenerCount(): number {
		checkColon(this, Emitter);
		return this.listeners.size();
	}

	public Wait(): LuaTuple<T> {
		checkColon(this, Emitter);
		const event = new Waiter<T>(this.platform);
		this.Once((...args) => event.resolve(args));
		return select(1, ...event.wait()!) as unknown as LuaTuple<T>;
	}

	public fire(...args: T): void {
		this.fireWhile(() => true, ...args);
	}

	/** Fires only the listeners for which `hears` returns true. It receives the time at which each was connected. */
	public fireWhile(hears: (since: number) => boolean, ...args: T): void {
		for (const listener of table.clone(this.listeners)) {
			if (!listener.Connected || !hears(listener.since)) continue;
			const thread = this.platform.task.spawn(listener.callback, ...args);
			if (isAlive(thread)) this.running = [...this.running.filter(isAlive), thread];
		}
	}

	/** Returns true if a listener has yielded and not finished yet. */
	public isRunning(): boolean {
		return this.running.some(isAlive);
	}
}
