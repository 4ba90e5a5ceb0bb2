import type { Recording } from "../../scenarios/results/recording.ts";
import type { Address } from "../address.ts";
import { Word } from "./word.tsx";

interface Props {
	readonly recording: Recording;
	/** The short text that tells its trace from others. */
	readonly trace: string;
	readonly of: Address;
}

/** For developers: what a case has cost, and how to play it without a browser. */
export function Figures({ recording, trace, of }: Props) {
	const { measured, mishaps } = recording;
	return (
		<section class="figures" aria-label="For developers">
			<h2>For developers</h2>
			<dl>
				{measured !== undefined && (
					<div>
						<dt>Requests</dt>
						<dd>{costOf(measured)}</dd>
					</div>
				)}
				<div>
					<dt>
						<Word of="trace">Trace</Word>
					</dt>
					<dd>
						<code>{trace}</code>
						{mishaps.length === 0 && <span class="quiet"> as in {commandOf(of)}</span>}
					</dd>
				</div>
			</dl>
		</section>
	);
}

/** The command that plays the same without a browser. */
function commandOf({ case: id, latency, seed }: Address): string {
	return `npm start -- ${id}${latency === "fast" ? "" : ` --${latency}`}${seed === 1 ? "" : ` --seed ${seed}`}`;
}

function costOf({ durableWrites, removes, messages }: NonNullable<Recording["measured"]>): string {
	const parts = [count(durableWrites, "write")];
	if (removes > 0) parts.push(count(removes, "removal"));
	if (messages > 0) parts.push(count(messages, "message"));
	return parts.join(", ");
}

function count(many: number, what: string): string {
	return `${many} ${what}${many === 1 ? "" : "s"}`;
}
