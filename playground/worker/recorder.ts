import type { Recording } from "../../scenarios/results/recording.ts";
import type { RecordRequest, WorkerMessage } from "./messages.ts";
import { startWorker } from "./startWorker.ts";

/** A case takes a second or so; a phone may need ten times that. */
const LIMIT_SECONDS = 60;

interface Pending {
	readonly resolve: (recording: Recording) => void;
	readonly reject: (problem: Error) => void;
}

/** The worker with the Luau VM, which plays one case after the other. */
export class Recorder {
	private readonly worker = startWorker();
	private readonly pending: Array<Pending> = [];
	/** Set once the VM has failed for good. */
	private failure?: Error;

	public constructor() {
		const fail = (problem: string): void => {
			this.failure = new Error(`The Luau VM does not run in this browser: ${problem}`);
			for (const each of this.pending.splice(0)) each.reject(this.failure);
		};
		this.worker.addEventListener("message", ({ data }: MessageEvent<WorkerMessage>) => {
			if (data.type === "recorded") this.pending.shift()?.resolve(data.recording);
			else if (data.type === "unrecorded") this.pending.shift()?.reject(new Error(data.problem));
			else if (data.type === "crashed") fail(data.problem);
			else if (data.type === "log") console.info(data.text);
		});
		this.worker.addEventListener("error", (event) => {
			fail(event.message);
		});
	}

	/** Plays a case in virtual time. Rejects where it cannot be played. */
	public record(request: Omit<RecordRequest, "what">): Promise<Recording> {
		if (this.failure !== undefined) return Promise.reject(this.failure);
		return new Promise((resolve, reject) => {
			const timer = setTimeout(() => {
				reject(new Error(`The case has not ended within ${LIMIT_SECONDS} s. Reload the page to try again.`));
			}, LIMIT_SECONDS * 1000);
			this.pending.push({
				resolve: (recording) => {
					clearTimeout(timer);
					resolve(recording);
				},
				reject: (problem) => {
					clearTimeout(timer);
					reject(problem);
				},
			});
			this.worker.postMessage({ ...request, what: "recording" } satisfies RecordRequest);
		});
	}
}
