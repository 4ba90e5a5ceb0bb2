import { useCallback, useEffect, useMemo, useRef } from "preact/hooks";
import type { Recording } from "../../scenarios/results/recording.ts";
import { type Address, withMishap } from "../address.ts";
import { caseOf } from "../cases.ts";
import { named } from "../names.ts";
import { useKeys } from "../playback/useKeys.ts";
import { useMedia } from "../playback/useMedia.ts";
import { usePlayback } from "../playback/usePlayback.ts";
import { stopsOf } from "../scene/moments.ts";
import { serversAt } from "../scene/servers.ts";
import { Controls } from "./controls.tsx";
import { Events } from "./events.tsx";
import { Insides } from "./insides.tsx";
import { Mishaps } from "./mishaps.tsx";
import { Outcome } from "./outcome.tsx";
import { Stage } from "./stage.tsx";
import { Timeline } from "./timeline.tsx";

/** The speed after a crash or the script, unless the visitor has chosen one. A rejoin is too long for slow motion. */
const ENDING_SPEED = 4;

interface Props {
	readonly recording: Recording;
	/** What it is a recording of, which lags behind the address while another is made. */
	readonly of: Address;
	readonly address: Address;
	/** Another recording is on its way. */
	readonly isBusy: boolean;
	/** Whether the details are open. That outlasts a change of the case. */
	readonly details: readonly [isOpen: boolean, setOpen: (isOpen: boolean) => void];
	readonly onChange: (next: Partial<Address>) => void;
}

/** A recorded case, played back. */
export function Show({ recording, of, address, isBusy, details: [isOpen, setOpen], onChange }: Props) {
	const { danger, speed } = caseOf(of.case);
	const { endsAt: end, scriptEndsAt } = recording;
	const stops = useMemo(() => stopsOf(recording), [recording]);
	const crashes = useMemo(() => recording.events.filter(({ at, text }) => at > 0 && text === "crash"), [recording]);
	const speedAt = useCallback(
		(now: number) => address.speed ?? (now >= (crashes[0]?.at ?? scriptEndsAt) ? ENDING_SPEED : speed),
		[address.speed, crashes, scriptEndsAt, speed],
	);
	const isCalm = useMedia("(prefers-reduced-motion: reduce)");
	const playback = usePlayback({ end, stops, speedAt, isCalm });
	const { at, isPlaying, play, pause, seek } = playback;

	const playsOn = useRef(false);
	const addFault = (fault: string): void => {
		if (isBusy) return;
		// The old recording must not run on while the new one is made.
		pause();
		playsOn.current = true;
		onChange({ mishaps: withMishap(address.mishaps, fault, at) });
	};
	useEffect(() => {
		if (playsOn.current) play();
		playsOn.current = false;
		// Only a new recording is a reason to play.
	}, [recording]);
	const restart = useCallback(() => {
		playsOn.current = false;
		pause();
		seek(0);
		onChange({ mishaps: [] });
	}, [pause, seek, onChange]);
	useKeys(playback, restart);

	const servers = serversAt(recording, at);
	const crashed = crashes.findLast((crash) => crash.at <= at);
	const pending = {
		headline: crashed === undefined ? danger : named(`${crashed.server} has crashed.`),
		details:
			isPlaying || isBusy ? "The outcome appears here in a moment." : "Crash a server, or press Play to watch.",
	};
	return (
		<div class="show" aria-busy={isBusy} data-of={[of.case, of.seed, of.latency, ...of.mishaps].join(" ")}>
			<div class="bar">
				<button type="button" class="main" onClick={isPlaying ? pause : play}>
					{isPlaying ? "Pause" : "Play"}
				</button>
				<button type="button" onClick={restart}>
					Start over
				</button>
				<span class="clock" role="timer">
					{at.toFixed(isOpen ? 2 : 1)} s
				</span>
			</div>
			<Stage
				account={recording.account}
				servers={servers}
				at={at}
				onCrash={(server) => {
					addFault(`crash.${server}`);
				}}
			/>
			<Outcome account={recording.account} of={of} pending={at < end || isBusy ? pending : undefined} />
			<details
				open={isOpen}
				onToggle={({ currentTarget }) => {
					setOpen(currentTarget.open);
				}}
			>
				<summary>Details</summary>
				{isOpen && (
					<>
						<Controls playback={playback} address={address} onChange={onChange} />
						<Timeline recording={recording} at={at} onSeek={seek} />
						<Mishaps
							thrown={recording.mishaps}
							servers={servers}
							onAdd={addFault}
							onRemove={(index) => {
								onChange({ mishaps: of.mishaps.toSpliced(index, 1) });
							}}
						/>
						<Insides recording={recording} servers={servers} at={at} isCalm={isCalm} />
						<Events recording={recording} at={at} onSeek={seek} />
					</>
				)}
			</details>
		</div>
	);
}
