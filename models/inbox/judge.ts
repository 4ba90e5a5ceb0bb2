import type { Setup, World } from "./state.ts";
import { recovered, take } from "./view.ts";

/** Checks the invariants against the data that the next load would find if all servers stopped now. */
export function judge(setup: Setup, world: World): string | undefined {
	const memory = recovered(setup, world, undefined);
	take(setup, memory, world.record.inbox, world.senderMarker ?? "aborted");
	const { data } = memory;
	if (world.record.revert === "overwritten") return "an operator's revert is overwritten";
	if (new Set(data).size < data.length) return "a message counts twice";
	// An operator's revert legitimately discards the messages that came after the restored version.
	if (!world.isReverted && world.acknowledged.some((id) => !data.includes(id)))
		return "an acknowledged message is lost";
	if (world.refused.some((id) => data.includes(id))) return "a refused message counts";
	for (const { ids, binds } of setup.senders) {
		const places = ids.map((id) => data.indexOf(id));
		if (binds && world.senderMarker === "aborted" && places[0]! >= 0)
			return "an aborted transaction's message counts";
		const overtakes = places.some((place, index) => place >= 0 && (places[index - 1] ?? -1) > place);
		if (overtakes && !setup.isUnordered) return "a message overtakes an earlier one";
	}
	return undefined;
}
