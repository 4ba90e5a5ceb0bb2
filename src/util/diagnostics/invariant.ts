import { Platform } from "../../platform/platform";
import { errorText } from "../errorText";
import { warnOnce } from "./warnings";

/**
 * Marks invariant errors. It is longer than any key or store name, so player input quoted in an error cannot fake it.
 */
const BROKEN = "an invariant is broken, which neither a game nor its data can cause";

/** Throws unless `holds`. Only a bug of Baton can break it, never a game, a service or stored data. Does not yield. */
export function invariant(holds: boolean, what: string): asserts holds {
	if (!holds) error(`${BROKEN}: ${what}`, 0);
}

/** Returns true if a thrown value or error message comes from `invariant`. Pure. */
export function isBroken(problem: unknown): boolean {
	return errorText(problem).find(BROKEN, 1, true)[0] !== undefined;
}

/** Warns of a bug in Baton, once per server. In the emulator, this warning fails the test. Does not yield. */
export function reportBug(platform: Platform, problem: unknown): void {
	warnOnce(
		platform,
		"internal_error",
		`Baton: this is a bug of Baton, please report it. Nothing doubtful was written: ${problem}`,
		{},
		BROKEN,
	);
}
