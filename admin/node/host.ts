/** The functions that `server/src/desk/worker.ts` provides to Luau. Long strings are passed in pieces. */
export interface Host {
	/**
	 * Waits up to `seconds` for the next event, and returns its header as JSON, or "" on timeout. Blocks the VM, but
	 * not the requests in flight.
	 */
	readonly hostTake: (seconds: number) => string;
	/** Returns a piece of the current event's body, counted from 1, or "" after the last one. */
	readonly hostPiece: (place: number) => string;
	/** Starts an HTTP request. The response arrives as an event with `fetched` set to `id`. */
	readonly hostFetch: (id: number, head: string, body: string) => void;
	/** Sends a call's `answer` or `progress`, or a `warning`, to Node. */
	readonly hostTell: (what: string, call: number, text: string) => void;
	readonly hostGuid: () => string;
}

/** The header of an event from Node. Its body is read with `hostPiece`. */
export interface HostEvent {
	/** The id of a new call of the `Desk`. */
	readonly call?: number;
	/** The id of a request that has finished. */
	readonly fetched?: number;
}
