import { StepFailure } from "../lib/failure.ts";
import { HIGHLIGHTS } from "./highlights.ts";
import { listCases } from "./play.ts";

/** Checks that each scenario that `npm start` prints exists. */
export async function checkHighlights(place: string): Promise<void> {
	const known = new Set((await listCases(place)).map(({ id }) => id));
	const missing = HIGHLIGHTS.map(({ id }) => id).filter((id) => !known.has(id));
	if (missing.length > 0) throw new StepFailure(`npm start tells cases that do not exist: ${missing.join(", ")}`);
}
