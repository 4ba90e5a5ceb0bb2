import { type Address, isSeed, latencyOf } from "../address.ts";
import { speeds } from "../playback/speeds.ts";
import type { Playback } from "../playback/usePlayback.ts";
import { Word } from "./word.tsx";

interface Props {
	readonly playback: Playback;
	readonly address: Address;
	readonly onChange: (next: Partial<Address>) => void;
}

/** Stepping, speed, latency, and which run is shown. */
export function Controls({ playback: { step }, address, onChange }: Props) {
	return (
		<div class="options">
			<div class="buttons">
				<button
					type="button"
					aria-label="Step back"
					onClick={() => {
						step(-1);
					}}
				>
					‹ Step
				</button>
				<button
					type="button"
					aria-label="Step"
					onClick={() => {
						step(1);
					}}
				>
					Step ›
				</button>
			</div>
			<label class="option">
				Speed
				<select
					id="speed"
					value={address.speed ?? ""}
					onChange={({ currentTarget }) => {
						onChange({ speed: speeds.find((speed) => `${speed}` === currentTarget.value) });
					}}
				>
					<option value="">automatic</option>
					{speeds.map((speed) => (
						<option key={speed} value={speed}>
							{speed}×
						</option>
					))}
				</select>
			</label>
			<div class="option">
				<Word of="services">Services</Word>
				<select
					id="latency"
					aria-label="Services"
					value={address.latency}
					onChange={({ currentTarget }) => {
						onChange({ latency: latencyOf(currentTarget.value), mishaps: [] });
					}}
				>
					<option value="live">as in Studio</option>
					<option value="near">as on a server</option>
					<option value="fast">quick</option>
				</select>
			</div>
			<div class="option">
				<Word of="run">Run</Word>
				<input
					id="seed"
					aria-label="Run"
					type="number"
					min={0}
					step={1}
					inputMode="numeric"
					value={address.seed}
					onChange={({ currentTarget }) => {
						const seed = Number(currentTarget.value);
						if (currentTarget.value !== "" && isSeed(seed)) onChange({ seed, mishaps: [] });
						else currentTarget.value = String(address.seed);
					}}
				/>
			</div>
			<p class="quiet keys">Keys: space plays, ← and → step, Home starts over.</p>
		</div>
	);
}
