import { useCallback, useEffect, useRef, useState } from "preact/hooks";

export interface Playback {
	/** The virtual second that is shown. */
	readonly at: number;
	readonly isPlaying: boolean;
	readonly play: () => void;
	readonly pause: () => void;
	/** Shows another moment. */
	readonly seek: (at: number) => void;
	/** Goes to the next moment at which something happens, or the one before, and pauses. */
	readonly step: (direction: 1 | -1) => void;
}

export interface PlaybackOptions {
	/** The last virtual second. The first is 0. */
	readonly end: number;
	/** Sorted virtual seconds at which a step stops. */
	readonly stops: ReadonlyArray<number>;
	readonly speedAt: (at: number) => number;
	/** For viewers who want little motion: the picture changes four times a second. */
	readonly isCalm: boolean;
}

const CALM_MILLISECONDS = 250;
/** A page that was hidden for a while goes on where it was. */
const LONGEST_FRAME_MILLISECONDS = 1000;

/** Plays a range of virtual time back. */
export function usePlayback({ end, stops, speedAt, isCalm }: PlaybackOptions): Playback {
	const [at, setAt] = useState(0);
	const [isPlaying, setPlaying] = useState(false);
	const now = useRef(at);

	const seek = useCallback(
		(to: number) => {
			now.current = Math.min(end, Math.max(0, to));
			setAt(now.current);
		},
		[end],
	);

	useEffect(() => {
		if (!isPlaying) return undefined;
		let last = performance.now();
		let frame = 0;
		const tick = (time: number): void => {
			frame = requestAnimationFrame(tick);
			const passed = time - last;
			if (passed <= 0 || (isCalm && passed < CALM_MILLISECONDS)) return;
			last = time;
			seek(now.current + (Math.min(passed, LONGEST_FRAME_MILLISECONDS) / 1000) * speedAt(now.current));
			if (now.current >= end) setPlaying(false);
		};
		frame = requestAnimationFrame(tick);
		return () => {
			cancelAnimationFrame(frame);
		};
	}, [isPlaying, end, speedAt, isCalm, seek]);

	const play = useCallback(() => {
		if (now.current >= end) seek(0);
		setPlaying(true);
	}, [end, seek]);
	const pause = useCallback(() => {
		setPlaying(false);
	}, []);
	const step = useCallback(
		(direction: 1 | -1) => {
			setPlaying(false);
			const next =
				direction > 0
					? stops.find((stop) => stop > now.current + 1e-6)
					: stops.findLast((stop) => stop < now.current - 1e-6);
			if (next !== undefined) seek(next);
		},
		[stops, seek],
	);
	// Without one of its faults, a case may end earlier.
	return { at: Math.min(at, end), isPlaying, play, pause, seek, step };
}
