import { useEffect, useRef, useState } from "preact/hooks";
import type { Recording } from "../../scenarios/results/recording.ts";

interface Props {
	readonly recording: Recording;
	readonly at: number;
	readonly onSeek: (at: number) => void;
}

/** Room for the names of lanes, and at the right for the last figure; style.css knows both. */
const MARGIN_LEFT = 76;
const MARGIN_RIGHT = 16;
/** The slider's, in seconds. */
const STEP = 0.001;

/** The colours of chart.ts. */
const LEGEND = {
	wait: "a player waits",
	store: "DataStore",
	beat: "MemoryStore",
	message: "message",
	good: "a record changes",
	bad: "failure or crash",
};

/** The whole case at a glance, over a slider that goes to any moment. */
export function Timeline({ recording, at, onSeek }: Props) {
	const end = recording.endsAt;
	const box = useRef<HTMLDivElement>(null);
	const [width, setWidth] = useState(0);
	useEffect(() => {
		if (box.current === null) return undefined;
		const observer = new ResizeObserver(([entry]) => {
			setWidth(Math.floor(entry?.contentRect.width ?? 0));
		});
		observer.observe(box.current);
		return () => {
			observer.disconnect();
		};
	}, []);
	const chart = useRef<HTMLDivElement>(null);
	useEffect(() => {
		let isCurrent = true;
		// The chart's library comes after the page is ready for use.
		void import("./chart.ts").then(({ drawChart }) => {
			if (!isCurrent || width === 0) return;
			const margins = { left: MARGIN_LEFT, right: MARGIN_RIGHT };
			chart.current?.replaceChildren(drawChart(recording, width, margins));
		});
		return () => {
			isCurrent = false;
		};
	}, [recording, width]);

	const left = MARGIN_LEFT + (at / end) * (width - MARGIN_LEFT - MARGIN_RIGHT);
	return (
		<section class="timeline" aria-label="Timeline" ref={box}>
			<div class="lanes">
				<div ref={chart} class="chart" />
				<div class="playhead" style={{ transform: `translateX(${left}px)` }} />
			</div>
			<input
				type="range"
				aria-label="Moment"
				aria-valuetext={`${at.toFixed(2)} seconds`}
				min={0}
				max={end}
				step={STEP}
				value={at}
				onInput={({ currentTarget }) => {
					const to = Number(currentTarget.value);
					// A slider stops at the last whole step, which rounding can put a full step before the end.
					onSeek(to > end - STEP - 1e-9 ? end : to);
				}}
			/>
			<ul class="legend">
				{Object.entries(LEGEND).map(([colour, meaning]) => (
					<li key={colour} style={{ "--mark": `var(--${colour})` }}>
						{meaning}
					</li>
				))}
			</ul>
		</section>
	);
}
