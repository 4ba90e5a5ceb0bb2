import { LatencyProfileName } from "../../kit/cloud/latency";
import { Account, accountOf } from "../../scenarios/cases/account";
import { rejoin } from "../../scenarios/cases/aftermath";
import { crashRows } from "../../scenarios/cases/crash";
import { handoffRows } from "../../scenarios/cases/handoff";
import { OpenHost } from "../../scenarios/cases/host";
import { readMishaps } from "../../scenarios/cases/mishaps";
import { ShownWorld } from "../../scenarios/cases/shownWorld";
import { Venue, Wallet } from "../../scenarios/cases/venue";
import { peers } from "./index";
import { Boot } from "./openPeer";

/** How a case went with another library. */
export interface Beside {
	readonly library: string;
	readonly account: Account;
}

/** What to play. */
export interface BesideOptions {
	readonly id: string;
	readonly profile: LatencyProfileName;
	readonly seed: number;
	/** The added faults: see `readMishaps`. */
	readonly mishaps: string;
	readonly boot: Boot;
}

/**
 * Plays a case with each other library, and passes the results to `emit`. Added faults count from the case's opening
 * frame, so they meet the same earnings however long a library takes to load.
 */
export function playBeside({ id, profile, seed, mishaps, boot }: BesideOptions, emit: (played: Beside) => void): void {
	const played = [...crashRows, ...handoffRows].find((each) => each.id === id);
	if (played === undefined) error(`other libraries cannot play the case "${id}"`, 0);
	for (const { name, open } of peers(boot)) {
		const world = new ShownWorld({ profile, seed }, readMishaps(mishaps));
		let isComplete = false;
		// Another library may throw in a thread of its own, which fails the run only once it has ended.
		pcall(() =>
			world.run(() => {
				world.follow(() => played.body(world, watched(world, open)));
				isComplete = rejoin(world, () => true) === true;
			}),
		);
		emit({ library: name, account: accountOf(world, isComplete) });
	}
}

/** Returns an `open` that adds each server to the world's venues. */
function watched(world: ShownWorld, open: OpenHost): OpenHost {
	return (_, options) => {
		const host = open(world, options);
		const venue: Venue = {
			server: host.server,
			seatOf(player) {
				const arrival = host.arrivalOf(player);
				if (arrival === undefined || "cause" in arrival) return undefined;
				const { coins, played, active, save } = arrival.session;
				const data = (): Wallet => ({ coins: coins(), played: played() });
				return { data, active, save: () => pcall(save)[0] };
			},
			another() {
				watched(world, open)(world, options);
				return world.venues[world.venues.size() - 1];
			},
			sharedCoins() {
				return new Map();
			},
		};
		world.venues.push(venue);
		return host;
	};
}
