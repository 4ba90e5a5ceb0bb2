import { USUAL_SECONDS } from "./timing";

/** The number of latency samples to keep. */
const ANSWERS = 8;
/** The ratio of a timeout to the measured latency. */
const MARGIN = 1.5;
/** The most that a slow service extends handoff's timeouts. */
const MAX_LAG_SECONDS = 4;

/**
 * Tracks a service's recent latency, including responses that came after a timeout, so that a slow service is not
 * mistaken for a failed one. No method yields.
 */
export class Pace {
	private readonly answers = [0, 0];

	/** Records the latency of one response. */
	public note(seconds: number): void {
		if (this.answers.push(seconds) > ANSWERS) this.answers.shift();
	}

	/** A time limit in seconds that the last two answers would have met. One slow answer does not raise it. */
	public steadyLimit(): number {
		const { answers } = this;
		return MARGIN * math.min(answers[answers.size() - 1], answers[answers.size() - 2]);
	}

	/** A time limit in seconds that the last answer would have met. */
	public lastLimit(): number {
		return MARGIN * this.answers[this.answers.size() - 1];
	}

	/** A time limit in seconds that all remembered answers would have met. */
	public safeLimit(): number {
		return MARGIN * math.max(...this.answers);
	}

	/** Returns the seconds by which the slowest recent response exceeded the usual latency. Normally 0. */
	public lag(): number {
		return math.clamp(math.max(...this.answers) - USUAL_SECONDS, 0, MAX_LAG_SECONDS);
	}
}

/** Estimates the earliest time at which the service handled a call, assuming the usual delay for its response. Pure. */
export function servedAt(began: number, ended: number): number {
	return math.max(began, ended - USUAL_SECONDS);
}
