import { Platform } from "../../../src/platform/platform";
import { withinSeconds } from "../../../src/util/threads/timeLimit";
import { Section } from "../report";

/** What a trial may take. A closing server has time for one. */
const LIMIT_SECONDS = 25;

/** What came of a trial. */
export interface Outcome {
	readonly measured: string;
	readonly isGood: boolean;
}

/** Something that is tried or timed on the real services, while no other trial runs. */
export interface Trial {
	readonly what: string;
	readonly expected: string;
	/** A text is good if it is the expected one. Yields; what it throws counts as the answer. */
	readonly run: () => string | Outcome;
}

/** Adds the trials to a section at once. The answer runs them in order until `isStopped`, and yields. */
export function planTrials(
	platform: Platform,
	section: Section,
	trials: ReadonlyArray<Trial>,
): (isStopped: () => boolean) => void {
	const planned = trials.map((trial) => ({ trial, tell: section.add(trial.what, trial.expected) }));
	return (isStopped) => {
		for (const { trial, tell } of planned) {
			if (isStopped()) return;
			const [fine, answer] = pcall(() => withinSeconds(platform, LIMIT_SECONDS, trial.run));
			const found = fine ? (answer ?? `no answer within ${LIMIT_SECONDS} s`) : `error: ${answer}`;
			if (typeIs(found, "string")) tell(found, found === trial.expected);
			else tell(found.measured, found.isGood);
		}
	};
}
