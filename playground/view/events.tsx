import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Recording } from "../../scenarios/results/recording.ts";
import { momentsOf } from "../scene/moments.ts";

interface Props {
	readonly recording: Recording;
	readonly at: number;
	readonly onSeek: (at: number) => void;
}

/** Everything that happened, as a list that follows the time; a click goes there. */
export function Events({ recording, at, onSeek }: Props) {
	const moments = useMemo(() => momentsOf(recording), [recording]);
	const [withBeats, setWithBeats] = useState(false);
	const list = useRef<HTMLOListElement>(null);
	const shown = withBeats ? moments : moments.filter(({ isBeat }) => !isBeat);
	// What has happened by now; the last of it is the current one.
	let current = -1;
	for (const [index, moment] of shown.entries()) if (moment.at <= at + 1e-6) current = index;

	useEffect(() => {
		const box = list.current;
		const row = box?.children[Math.max(0, current)] as HTMLElement | undefined;
		// Only the list scrolls, never the page.
		if (box !== null && row !== undefined) box.scrollTop = row.offsetTop - box.clientHeight / 2;
	}, [current, withBeats]);

	return (
		<section class="events" aria-label="Events">
			<div class="head">
				<h2>What happens</h2>
				<label>
					<input
						type="checkbox"
						checked={withBeats}
						onChange={({ currentTarget }) => {
							setWithBeats(currentTarget.checked);
						}}
					/>
					with every heartbeat
				</label>
			</div>
			<ol ref={list} tabIndex={0}>
				{shown.map(({ id, at: when, server, text, answer, tone }, index) => (
					<li key={id} class={`${tone} ${index > current ? "ahead" : ""}`} aria-current={index === current}>
						<button
							type="button"
							tabIndex={-1}
							onClick={() => {
								onSeek(when);
							}}
						>
							<span class="when">{when.toFixed(2)}</span>
							<b>{server}</b>
							<span class="text">
								{text} <span class="answer">{answer}</span>
							</span>
						</button>
					</li>
				))}
			</ol>
		</section>
	);
}
