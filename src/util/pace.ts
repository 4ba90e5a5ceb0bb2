import { USUAL_SECONDS } from "./timing";

/** So many answers are remembered. */
const ANSWERS = 8;
/** A slow service gets so many times as long as it has lately needed. */
const MARGIN = 1.5;
/** The times of handoff stretch by no more seconds than this. */
const MAX_LAG_SECONDS = 4;

/** How long a service has lately taken to answer, also where nobody waited any more. Slow is not dead. No yields. */
export class Pace {
	private readonly answers = [0, 0];

	/** A call was answered after so many seconds. */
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

	/** By how many seconds the slowest remembered answer was later than usual. 0 in good weather. */
	public lag(): number {
		return math.clamp(math.max(...this.answers) - USUAL_SECONDS, 0, MAX_LAG_SECONDS);
	}
}

/** The earliest moment at which a call from `began` until `ended` counts as answered by the service. Pure. */
export function servedAt(began: number, ended: number): number {
	return math.max(began, ended - USUAL_SECONDS);
}
