import { Platform } from "../platform/platform";
import { deferWithFallback } from "../util/threads/defer";
import { HANDOFF } from "../util/timing";
import { MemoryDriver } from "./memoryDriver";
import { isRequest, RequestMessage } from "./wire";

/** The name of the MemoryStore map for release requests. Its keys are the JobIds of the holders. */
export const REQUESTS_MAP = "CKRequests";
/** The most release requests that one holder's key keeps, about 10 KB. The oldest are dropped first. */
const MAX_REQUESTS = 50;

const idOf = ({ R, L }: RequestMessage): string => `${R} ${L}`;

/**
 * Delivers release requests through MemoryStore, in case MessagingService is down. Each server has one key, its box.
 *
 * Invariant: a request names a lock token, so delivering it twice or late is harmless (rule 4.5).
 */
export class RequestBox {
	private readonly boxes: MemoryDriver<ReadonlyArray<RequestMessage>>;
	/** One function for each driver, which returns true while it holds locks. The box is polled only then. */
	private readonly holders = new Array<() => boolean>();
	/** The requests that wait for a running write, by holder. Concurrent writes of one key would conflict. */
	private readonly queued = new Map<string, Array<RequestMessage>>();
	private isStopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly jobId: string,
		private readonly onRequest: (request: RequestMessage) => void,
	) {
		this.boxes = new MemoryDriver(platform, REQUESTS_MAP, {
			ttlSeconds: HANDOFF.box,
			retries: 2,
			retrySeconds: 0.25,
		});
	}

	/** Adds a request to the box of `holder`, in the background. If that fails, the load repeats it. Does not yield. */
	public leave(holder: string, request: Omit<RequestMessage, "T" | "R">): void {
		const message: RequestMessage = { ...request, T: "Q", R: this.jobId };
		const queue = this.queued.get(holder);
		if (queue !== undefined) queue.push(message);
		else this.platform.task.spawn(() => this.write(holder, [message]));
	}

	/** Polls this server's box from now on, whenever `holdsLocks` returns true. Does not yield. */
	public listen(holdsLocks: () => boolean): void {
		if (this.holders.push(holdsLocks) === 1) this.platform.task.spawn(() => this.keepPolling());
	}

	public stop(): void {
		this.isStopped = true;
	}

	/** Writes these requests, and then those that were queued meanwhile. Yields. */
	private write(holder: string, requests: ReadonlyArray<RequestMessage>): void {
		const queue = new Array<RequestMessage>();
		this.queued.set(holder, queue);
		const ids = new Set(requests.map(idOf));
		this.boxes.update(holder, (box) => {
			const all = [...requestsIn(box).filter((other) => !ids.has(idOf(other))), ...requests];
			return all.filter((_, index) => index >= all.size() - MAX_REQUESTS);
		});
		this.queued.delete(holder);
		if (!queue.isEmpty()) this.write(holder, queue);
	}

	private keepPolling(): void {
		let seen = new Set<string>();
		for (;;) {
			this.platform.task.wait(HANDOFF.boxPoll);
			if (this.isStopped) return;
			const box = this.holders.some((holdsLocks) => holdsLocks()) ? this.boxes.get(this.jobId) : undefined;
			const requests = requestsIn(box?.status === "found" ? box.value : undefined);
			for (const request of requests) {
				// Deferred, so that a script timeout in the game's handlers does not end this loop.
				if (!seen.has(idOf(request))) deferWithFallback(this.platform.task, () => this.onRequest(request));
			}
			seen = new Set(requests.map(idOf));
		}
	}
}

function requestsIn(box: unknown): Array<RequestMessage> {
	return typeIs(box, "table") ? (box as ReadonlyArray<defined>).filter(isRequest) : [];
}
