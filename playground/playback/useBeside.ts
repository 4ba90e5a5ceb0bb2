import { useEffect, useState } from "preact/hooks";
import type { Beside } from "../../scenarios/results/account.ts";
import type { Address } from "../address.ts";
import type { RecordRequest, WorkerMessage } from "../worker/messages.ts";
import { startWorker } from "../worker/startWorker.ts";

/** How the case of an address goes with each other library, one after the other as they are played. */
export interface PlayedBeside {
	readonly played: ReadonlyArray<Beside>;
	readonly problem?: string;
}

const NOTHING: PlayedBeside = { played: [] };

/** Plays a case with the other libraries, in a worker of its own: what the page shows need not wait for that. */
export function useBeside({ case: id, seed, latency, mishaps }: Address): PlayedBeside {
	const [beside, setBeside] = useState(NOTHING);
	const faults = mishaps.join(",");
	useEffect(() => {
		setBeside(NOTHING);
		const worker = startWorker();
		worker.addEventListener("message", ({ data }: MessageEvent<WorkerMessage>) => {
			if (data.type === "beside") setBeside(({ played }) => ({ played: [...played, data.played] }));
			else if (data.type === "unrecorded" || data.type === "crashed") {
				setBeside(({ played }) => ({ played, problem: data.problem }));
			}
		});
		worker.postMessage({
			what: "beside",
			case: id,
			seed,
			profile: latency,
			mishaps: faults,
		} satisfies RecordRequest);
		return () => {
			worker.terminate();
		};
	}, [id, seed, latency, faults]);
	return beside;
}
