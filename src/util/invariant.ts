import { Platform } from "../platform/platform";
import { warnOnce } from "./warnings";

/** Errors quote keys and stores, which players may name. This is longer than such a name can be. */
const BROKEN = "an invariant is broken, which neither a game nor its data can cause";

/** Throws unless `holds`. Only a bug of Baton can break it, never a game, a service or stored data. Does not yield. */
export function invariant(holds: boolean, what: string): asserts holds {
	if (!holds) error(`${BROKEN}: ${what}`, 0);
}

/** Whether what was thrown, or the message of an error, tells of a broken invariant. Pure. */
export function isBroken(problem: unknown): boolean {
	return tostring(problem).find(BROKEN, 1, true)[0] !== undefined;
}

/** Warns of a bug of Baton, once for a server. The emulated cloud fails a run for it. Does not yield. */
export function reportBug(platform: Platform, problem: unknown): void {
	warnOnce(
		platform,
		"internal_error",
		`Baton: this is a bug of Baton, please report it. Nothing doubtful was written: ${problem}`,
		{},
		BROKEN,
	);
}
