import { SeededRandom } from "../../../kit/cloud/random";

/** Always draws the middle of the range, so that runs differ only in the order of their calls. */
export class EvenRandom extends SeededRandom {
	public override fraction(): number {
		return 0.5;
	}

	public override fork(): SeededRandom {
		return this;
	}
}
