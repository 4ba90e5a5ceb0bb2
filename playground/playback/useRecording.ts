import { useEffect, useState } from "preact/hooks";
import type { Recording } from "../../scenarios/results/recording.ts";
import type { Address } from "../address.ts";
import { Recorder } from "../worker/recorder.ts";

const recorder = new Recorder();

export interface Played {
	/** The last recording, and what it is of. It stays until the next one is there. */
	readonly last?: { readonly recording: Recording; readonly of: Address };
	/** The last recording is not yet the one that the address asks for. */
	readonly isBusy: boolean;
	/** Why there is no recording of what the address asks for. */
	readonly problem?: string;
}

/** Plays what the address asks for, in the worker. */
export function useRecording(address: Address): Played {
	const [played, setPlayed] = useState<Omit<Played, "isBusy"> & { readonly key?: string }>({});
	// Speed is no part of a recording.
	const { case: id, seed, latency: profile, mishaps } = address;
	const request = { case: id, seed, profile, mishaps: mishaps.join(",") };
	const key = JSON.stringify(request);
	useEffect(() => {
		let isCurrent = true;
		recorder.record(request).then(
			(recording) => {
				if (isCurrent) setPlayed({ key, last: { recording, of: address } });
			},
			(problem: unknown) => {
				if (isCurrent)
					setPlayed({ key, problem: problem instanceof Error ? problem.message : String(problem) });
			},
		);
		return () => {
			isCurrent = false;
		};
	}, [key]);
	return { ...played, isBusy: played.key !== key };
}
