import { must } from "../assertions";
import { House, Outcome, Parties, Party } from "./parties";

/** The seconds after which any server may abort the transaction: a little more than `ttlSeconds`. */
const EXPIRY_SECONDS = 70;

/** How the parties are read after an interruption. */
export interface Follow {
	readonly title: string;
	/** Reads the participants, and returns the outcome on which all readers agree. Yields. */
	readonly run: (parties: Parties, fresh: ReadonlyArray<House>) => Outcome;
}

function reversed(cast: ReadonlyArray<Party>): ReadonlyArray<Party> {
	return cast.map((_, index) => cast[cast.size() - 1 - index]);
}

/** Peeks at each participant, loads or fetches it, and peeks again. Asserts that all reads show the same outcome. */
function peekAndRead(parties: Parties, house: House, order: ReadonlyArray<Party>): Outcome {
	const glimpsed = parties.peekAll(house);
	const seen = order.map((party) => parties.outcomeOf(house.read(party), party));
	must(
		seen.every((outcome) => outcome === glimpsed),
		`peek showed ${glimpsed}, the readers ${seen.join(", ")}`,
	);
	must(parties.peekAll(house) === glimpsed, "peek went back");
	return glimpsed;
}

/** The ways to read the participants: in either order, from two servers at once, and before and after `ttlSeconds`. */
export const FOLLOWS: ReadonlyArray<Follow> = [
	{ title: "a new server reads the records", run: (parties, [one]) => peekAndRead(parties, one, parties.cast) },
	{
		title: "the records are read in reverse order",
		run: (parties, [one]) => peekAndRead(parties, one, reversed(parties.cast)),
	},
	{
		title: "the records are read after ttlSeconds",
		run: (parties, [one]) => {
			parties.world.wait(EXPIRY_SECONDS);
			return peekAndRead(parties, one, parties.cast);
		},
	},
	{
		title: "two servers read the records at once, in different orders",
		run: (parties, houses) => {
			const { world, cast } = parties;
			const seen = new Array<Outcome>();
			houses.forEach((house, index) =>
				house.server.spawn(() => {
					for (const party of index === 0 ? cast : reversed(cast)) {
						if (!party.isLockless) {
							// The other server may hold the lock, so each server releases the profile after reading it.
							const profile = house.load(party).unwrap();
							seen.push(parties.outcomeOf(profile.data, party));
							profile.release();
						} else seen.push(parties.outcomeOf(house.read(party), party));
					}
				}),
			);
			world.waitUntil(() => seen.size() === 2 * cast.size(), 900);
			must(
				seen.every((outcome) => outcome === seen[0]),
				`the readers saw ${seen.join(", ")}`,
			);
			return seen[0];
		},
	},
];
