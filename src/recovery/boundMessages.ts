import { withInbox } from "../record/inbox/inbox";
import { StoredRecord } from "../record/types";
import { runAll } from "../util/threads/parallel";
import { withinSeconds } from "../util/threads/timeLimit";
import { COMMIT } from "../util/timing";
import { MarkerStore } from "./markerStore";

/**
 * Returns the record with messages from committed transactions marked as deliverable, in case their sender crashed
 * before doing that. Writes nothing. Yields only if a message is waiting for a transaction.
 */
export function withCommittedMessages(markers: MarkerStore, record: StoredRecord): StoredRecord {
	const { Inbox } = record.Meta;
	if (Inbox === undefined) return record;
	const bound = Inbox.mapFiltered(({ Tx }) => Tx);
	if (bound.isEmpty()) return record;
	const { platform } = markers.store;
	const committed = new Set<string>();
	const reads = bound
		.filter((id, index) => bound.indexOf(id) === index)
		.map((id) => () => {
			const outcome = markers.read(id);
			if (outcome.success && outcome.value === "committed") committed.add(id);
		});
	withinSeconds(platform, COMMIT.markers, () => {
		runAll(platform, reads);
		return true;
	});
	const inbox = Inbox.map((each) =>
		each.Tx !== undefined && committed.has(each.Tx) ? { ...each, Tx: undefined } : each,
	);
	return withInbox(record, inbox);
}
