import { Platform } from "../platform/platform";
import { HANDOFF } from "../util/timing";
import { MemoryDriver } from "./memoryDriver";
import { isRequest, RequestMessage } from "./wire";

/** The MemoryStore map of requests. Keys are the holders' JobIds. */
const REQUESTS_MAP = "CKRequests";
/** The newest so many requests stay in a box: about 10 KB. */
const MOST_REQUESTS = 50;

const idOf = ({ R, L }: RequestMessage): string => `${R} ${L}`;

/** Carries requests for locks through MemoryStore, for when MessagingService does not deliver them. */
export class RequestBox {
	private readonly boxes: MemoryDriver<ReadonlyArray<RequestMessage>>;
	/** A box is looked at while one of these says that it holds locks. */
	private readonly holders = new Array<() => boolean>();
	private isStopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly jobId: string,
		private readonly onRequest: (request: RequestMessage) => void,
	) {
		this.boxes = new MemoryDriver(platform, REQUESTS_MAP, { ttlSeconds: HANDOFF.box, retries: 0 });
	}

	/** Leaves a request for `holder`, in the background. One that fails is left again by its load. Does not yield. */
	public leave(holder: string, request: Omit<RequestMessage, "T" | "R">): void {
		const message: RequestMessage = { ...request, T: "Q", R: this.jobId };
		this.platform.task.spawn(() =>
			this.boxes.update(holder, (box) => {
				const others = requestsIn(box).filter((other) => idOf(other) !== idOf(message));
				return [...others.filter((_, index) => index > others.size() - MOST_REQUESTS), message];
			}),
		);
	}

	/** Looks at this server's box from now on, while `holdsLocks`. Does not yield. */
	public listen(holdsLocks: () => boolean): void {
		if (this.holders.push(holdsLocks) === 1) this.platform.task.spawn(() => this.keepLooking());
	}

	public stop(): void {
		this.isStopped = true;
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
