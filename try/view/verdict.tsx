import { type CaseInfo, keepsPromise, type Promised } from "../../story/results/case.ts";
import type { Recording } from "../../story/results/recording.ts";
import type { Latency } from "../address.ts";
import { caseOf } from "../cases.ts";
import { Word } from "./word.tsx";

interface Props {
	readonly recording: Recording;
	/** The short text that tells its trace from others. */
	readonly trace: string;
	readonly info: CaseInfo;
	readonly latency: Latency;
	readonly isOver: boolean;
}

const WORDS: Record<string, string> = {
	joined: "The player is in, with every coin earned.",
	kicked: "The player is sent away. The data are as they were, and the server that has them goes on.",
	kept: "Nothing was disturbed.",
	committed: "It counts: everybody has what they are due.",
	aborted: "It did not take place: everybody has what they had before.",
	delivered: "Whoever it was for has it, exactly once.",
	restored: "The player is back with the earlier version. Nothing was written over it.",
	erased: "The session has ended, and nothing of the player is stored.",
	stale: "The player is in, with older data.",
	stolen: "The data were taken from a server that still runs.",
	refused: "It did not end as the case promises.",
	unknown: "Nobody knows yet whether it counts.",
};

/** Over the stage: first what is at stake, and at the end what became of it. */
export function Verdict({ recording, trace, info, latency, isOver }: Props) {
	const { measured, failure, mishaps } = recording;
	const isPlain = mishaps.length === 0;
	const isKept = measured !== undefined && failure === undefined && keepsPromise(info.promised, measured, latency);
	const tone = isKept ? "kept" : isPlain || measured !== undefined ? "broken" : "open";
	return (
		<section
			class={`verdict ${isOver ? tone : "pending"}`}
			aria-live="polite"
			aria-label="Verdict"
			data-over={isOver}
			data-outcome={measured?.outcome ?? ""}
			data-wait={measured?.waitSeconds ?? ""}
			data-trace={trace}
		>
			{!isOver && <p class="what">{caseOf(info.id).danger}</p>}
			{!isOver && <p class="quiet">Press Play. The outcome will stand here.</p>}
			{isOver && (
				<p class="what">
					{measured === undefined
						? `The case could not go on: ${(failure ?? "").split("\n")[0]}`
						: ((measured.outcome === info.promised.outcome ? caseOf(info.id).verdict : undefined) ??
							WORDS[measured.outcome] ??
							measured.outcome)}
				</p>
			)}
			{isOver && (
				<dl>
					{measured !== undefined && (
						<div>
							<dt>It took</dt>
							<dd>{measured.waitSeconds.toFixed(2)} s</dd>
						</div>
					)}
					{measured?.lostSeconds !== undefined && (
						<div>
							<dt>
								<Word of="lost">Play lost</Word>
							</dt>
							<dd>{measured.lostSeconds.toFixed(1)} s</dd>
						</div>
					)}
					<div>
						<dt>Promised</dt>
						<dd>
							{promiseText(info.promised, latency)}
							{isKept
								? ", and kept"
								: isPlain
									? ", and broken"
									: "; with your faults it may end otherwise"}
						</dd>
					</div>
				</dl>
			)}
		</section>
	);
}

function promiseText({ minSeconds, maxSeconds, fastMaxSeconds, maxLostSeconds }: Promised, latency: Latency): string {
	const most = latency === "fast" ? (fastMaxSeconds ?? maxSeconds) : maxSeconds;
	const parts: Array<string> = [];
	if (minSeconds !== undefined && most !== undefined) parts.push(`${minSeconds} to ${most} s`);
	else if (most !== undefined) parts.push(`at most ${most} s`);
	else parts.push(minSeconds !== undefined ? `at least ${minSeconds} s` : "this end");
	if (maxLostSeconds !== undefined) parts.push(`at most ${maxLostSeconds} s lost`);
	return parts.join(", ");
}
