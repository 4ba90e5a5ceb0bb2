import { CheckerContext } from "./checkerContext";
import { LOG_SECONDS } from "./deadlines";
import { describe, Edit } from "./edit";
import { EXEMPTIONS } from "./exemptions";
import { BACKOFF_SECONDS, overlaps } from "./incidents";
import { warnedAt } from "./warnings";
import { needsRedo } from "./redoRecords";

/** When the edit's server reported that it was dropped with its commit. {@link checkDrop} then demands a cause. */
export function droppedAt(
	{ commits }: CheckerContext,
	{ server, key, at, landed, redoKeys }: Edit,
): number | undefined {
	if ((landed !== undefined && redoKeys === undefined) || commits.during(server, at, at, key).isEmpty())
		return undefined;
	return warnedAt(server, at, `"${key}"`, "[edits_dropped]");
}

/** Checks that a fault explains why the edit was dropped with its commit at `at`. */
export function checkDrop(checker: CheckerContext, edit: Edit, at: number): void {
	const { server, key } = edit;
	const { ofStores, freezes, closingAt = math.huge } = checker.incidentsOf(server);
	const [span] = checker.commits.during(server, edit.at, edit.at, key);
	// Baton reserves a key's throughput for its commits, so throttling counts only if it was injected.
	const outages = ofStores.filter(
		({ call }) => call.failure?.find("KeyThrottled")[0] === undefined || call.fault !== undefined,
	);
	const isStuck =
		overlaps(outages, span.from - BACKOFF_SECONDS, at) || overlaps(freezes, span.from - LOG_SECONDS.usual, at);
	const isClosing = closingAt <= at;
	const isTaken = span.keys.some((each) => checker.trail.wasTaken(server, each, span.from, at));
	if (isTaken || (!isClosing && isStuck)) return checker.exempt(edit, EXEMPTIONS.overruled);
	// The server froze before the redo record was due, and had no time left to write one.
	const wasFrozen = freezes.some(
		({ from, to }) => from <= edit.at + LOG_SECONDS.commit && to + LOG_SECONDS.usual >= at,
	);
	if (wasFrozen || (isStuck && !needsRedo(checker, edit, at))) return checker.exempt(edit, EXEMPTIONS.noRedo);
	const text = `${describe(edit)} is dropped with its commit (${isClosing ? "the server closes" : span.cause})`;
	checker.raise({ rule: "dropped", at, key, text, server, edit });
}
