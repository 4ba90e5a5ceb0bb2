import { LatencyProfileName } from "../kit/cloud/latency";
import { simulate } from "../kit/cloud/simulate";
import { lostSeconds, playOn } from "../scenarios/cases/game";
import { inGame } from "../scenarios/cases/host";
import { Cell, Row, Spread } from "./cell";
import { Library } from "./library";

const USER = 7;
/** Seconds between two things that the user does: long before the crash, and right before it. */
const [PLAY_SECONDS, LAST_PLAY_SECONDS] = [5, 0.25];
/** A beat is within these last seconds. */
const LAST_SECONDS = 10;
/** The next server has started, and the player is there, within so many seconds after the crash. */
const REJOIN_SECONDS = 3;

/** What to play. */
export interface CrashPlan {
	readonly profile: LatencyProfileName;
	/** The first seed; each crash has its own. */
	readonly seed: number;
	readonly count: number;
	/** The server crashes after at least, and at most, so many seconds of play. */
	readonly after: readonly [least: number, most: number];
}

interface Crash {
	readonly isKicked: boolean;
	/** From the crash to the end of the first join. */
	readonly waitSeconds: number;
	readonly lostSeconds: number;
}

/** One row: what half of the players lose at most, and the most that one loses. */
export const crashRows: ReadonlyArray<Row> = [
	{ id: "crash-lost", part: "crashes", title: "Progress lost in a crash", points: ["median", "most"] },
];

/** A user plays, the server crashes at any moment, and the user is the first to join a server that has just started. */
function playCrash({ open }: Library, { profile, seed, after: [least, most] }: CrashPlan, index: number): Crash {
	let crash: Crash | undefined;
	simulate({ seed: seed + index, profile }, (world) => {
		const first = open(world);
		const before = inGame(first.join(USER));
		before.earn(1);
		playOn(first.server, before.play, PLAY_SECONDS);
		world.wait(least + (most - least) * share(index, 0.6180339887) - LAST_SECONDS);
		playOn(first.server, before.play, LAST_PLAY_SECONDS);
		world.wait(LAST_SECONDS);
		const crashedAt = world.now();
		first.server.crash();
		world.wait(REJOIN_SECONDS * share(index, 0.7548776662));
		const fresh = open(world);
		const answer = fresh.join(USER);
		const isKicked = "cause" in answer;
		// Who is kicked finds what is stored, once the lock is too old.
		const after = isKicked ? fresh.stored(USER)?.played : answer.session.played();
		const lost = lostSeconds([{ before: before.played(), after }]);
		crash = { isKicked, waitSeconds: answer.at - crashedAt, lostSeconds: lost };
	});
	return crash!;
}

/** Evenly spread numbers from 0 to 1, without a period that beats or saves could share. */
export function share(index: number, step: number): number {
	return (index * step) % 1;
}

export function spreadOf(values: Array<number>): Spread {
	values.sort((a, b) => a < b);
	return { median: values[math.floor(values.size() / 2)], most: values[values.size() - 1] };
}

/** Plays so many crashes with one library. */
export function measureCrashes(library: Library, plan: CrashPlan): Cell {
	const played = new Array<Crash>();
	for (let index = 0; index < plan.count; index++) {
		played.push(playCrash(library, plan, index));
	}
	return {
		row: "crash-lost",
		library: library.name,
		profile: plan.profile,
		crashes: {
			count: plan.count,
			kicked: played.filter(({ isKicked }) => isKicked).size(),
			waits: spreadOf(played.map(({ waitSeconds }) => waitSeconds)),
			lost: spreadOf(played.map((crash) => crash.lostSeconds)),
		},
	};
}
