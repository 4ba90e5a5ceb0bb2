import { CallDescriptor } from "../requests";

/** Runs one server's writes of each key of a store one at a time, for the switch `writesTakeTurns`. */
export class WriteTurns {
	/** For each key with a write in flight, the functions that start the writes behind it. */
	private readonly queues = new Map<string, Array<() => void>>();

	public isBusy(key: string): boolean {
		return this.queues.has(key);
	}

	/** Returns `call`, changed to wait for its turn before it asks for the request budget. */
	public inTurn(key: string, call: CallDescriptor): CallDescriptor {
		return {
			...call,
			admit: (proceed, refuse) => {
				const start = (): void => call.admit!(proceed, refuse);
				const queue = this.queues.get(key);
				if (queue !== undefined) queue.push(start);
				else {
					this.queues.set(key, []);
					start();
				}
			},
			onEnd: () => {
				const start = this.queues.get(key)!.shift();
				if (start !== undefined) start();
				else this.queues.delete(key);
			},
		};
	}
}
