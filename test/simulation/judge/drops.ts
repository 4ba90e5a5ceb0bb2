import { Court } from "./court";
import { LOG_SECONDS } from "./deadlines";
import { describe, Edit } from "./edit";
import { EXEMPTIONS } from "./exemptions";
import { BACKOFF_SECONDS, overlaps } from "./incidents";
import { warnedAt } from "./warnings";
import { needsWill } from "./wills";

/** When the edit's server reported that it was dropped with its commit. {@link checkDrop} then demands a cause. */
export function droppedAt({ commits }: Court, { server, key, at, landed, heirs }: Edit): number | undefined {
	if ((landed !== undefined && heirs === undefined) || commits.during(server, at, at, key).isEmpty())
		return undefined;
	return warnedAt(server, at, `"${key}"`, "edits are dropped");
}

/** Checks that a fault explains why the edit was dropped with its commit at `at`. */
export function checkDrop(court: Court, edit: Edit, at: number): void {
	const { server, key } = edit;
	const { ofStores, freezes, closingAt = math.huge } = court.incidentsOf(server);
	const [span] = court.commits.during(server, edit.at, edit.at, key);
	// Baton reserves a key's throughput for its commits, so throttling counts only if it was injected.
	const outages = ofStores.filter(
		({ call }) => call.failure?.find("KeyThrottled")[0] === undefined || call.fault !== undefined,
	);
	const isStuck =
		overlaps(outages, span.from - BACKOFF_SECONDS, at) || overlaps(freezes, span.from - LOG_SECONDS.usual, at);
	const isClosing = closingAt <= at;
	const isTaken = span.keys.some((each) => court.trail.wasTaken(server, each, span.from, at));
	if (isTaken || (!isClosing && isStuck)) return court.exempt(edit, EXEMPTIONS.overruled);
	// The server froze before the will was due, and had no time left to write one.
	const wasFrozen = freezes.some(
		({ from, to }) => from <= edit.at + LOG_SECONDS.commit && to + LOG_SECONDS.usual >= at,
	);
	if (wasFrozen || (isStuck && !needsWill(court, edit, at))) return court.exempt(edit, EXEMPTIONS.noWill);
	const text = `${describe(edit)} is dropped with its commit (${isClosing ? "the server closes" : span.cause})`;
	court.raise({ rule: "dropped", at, key, text, server, edit });
}
