import { Platform } from "../platform/platform";
import { HANDOFF } from "../util/timing";
import { MemoryDriver } from "./memoryDriver";
import { isRequest, RequestMessage } from "./wire";

/** The MemoryStore map of requests. Keys are the holders' JobIds. */
export const REQUESTS_MAP = "CKRequests";
/** The newest so many requests stay in a box: about 10 KB. */
const MOST_REQUESTS = 50;

const idOf = ({ R, L }: RequestMessage): string => `${R} ${L}`;

/** Carries requests for locks through MemoryStore, for when MessagingService does not deliver them. */
export class RequestBox {
	private readonly boxes: MemoryDriver<ReadonlyArray<RequestMessage>>;
	/** A box is looked at while one of these says that it holds locks. */
	private readonly holders = new Array<() => boolean>();
	/** By holder: the requests that wait for the write under way. Separate writes of one key would conflict. */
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

	/** Leaves a request for `holder`, in the background. One that fails is left again by its load. Does not yield. */
	public leave(holder: string, request: Omit<RequestMessage, "T" | "R">): void {
		const message: RequestMessage = { ...request, T: "Q", R: this.jobId };
		const queue = this.queued.get(holder);
		if (queue !== undefined) queue.push(message);
		else this.platform.task.spawn(() => this.write(holder, [message]));
	}

	/** Looks at this server's box from now on, while `holdsLocks`. Does not yield. */
	public listen(holdsLocks: () => boolean): void {
		if (this.holders.push(holdsLocks) === 1) this.platform.task.spawn(() => this.keepLooking());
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
			return all.filter((_, index) => index >= all.size() - MOST_REQUESTS);
		});
		this.queued.delete(holder);
		if (!queue.isEmpty()) this.write(holder, queue);
	}

	private keepLooking(): void {
		let seen = new Set<string>();
		for (;;) {
			this.platform.task.wait(HANDOFF.boxPoll);
			if (this.isStopped) return;
			const box = this.holders.some((holdsLocks) => holdsLocks()) ? this.boxes.get(this.jobId) : undefined;
			const requests = requestsIn(box?.status === "found" ? box.value : undefined);
			for (const request of requests) {
				if (!seen.has(idOf(request))) this.platform.task.spawn(() => this.onRequest(request));
			}
			seen = new Set(requests.map(idOf));
		}
	}
}

function requestsIn(box: unknown): Array<RequestMessage> {
	return typeIs(box, "table") ? (box as ReadonlyArray<defined>).filter(isRequest) : [];
}
