import { StoredTails } from "../simulation/common/tailLog";
import { RuleMutant } from "./mutant";
import { onTransforms } from "./seam";

/** Drops the largest tails of a spilled generation, until the rest takes 2,000 bytes and 500 for each player. */
const leavesOut = onTransforms((transform, { key, platform }) => (value, info) => {
	const [wanted, userIds, metadata] = transform(value, info);
	if (key !== platform.jobId || wanted === undefined) return $tuple(wanted, userIds, metadata);
	const bytesOf = (tail: object): number => platform.http.JSONEncode(tail).size();
	let room = 2000 + 500 * platform.players.GetPlayers().size();
	const T = new Map<string, object>();
	for (const [driver, tails] of (wanted as StoredTails).T) {
		const smallestFirst = [...tails].sort(([, a], [, b]) => bytesOf(a) < bytesOf(b));
		T.set(driver, new Map(smallestFirst.filter(([, tail]) => (room -= bytesOf(tail)) >= 0)));
	}
	return $tuple({ ...(wanted as StoredTails), T }, userIds, metadata);
});

/** The random search alone must notice this too: `npm run mutate -- --search T1.5`. */
export const room: ReadonlyArray<RuleMutant> = [
	{ name: "keeps only the tails that fit 500 bytes a player", rules: ["T1.5"], breaks: leavesOut },
];
