import { simulate, withServer } from "../../kit/cloud/simulate";
import { CpuClock } from "../cpu";
import { Call, CALLS } from "./calls";
import { Grown, Round, Timed } from "./figures";
import { ODD_ITEMS, scanTimer } from "./oddItems";
import { OPERATIONS } from "./operations";
import { Build, listOf, Trial, verify } from "./trial";

const GROWTH_ROUNDS = 5;
/** A copy's speed depends on where its tables lie in memory, so the comparison uses several copies of each build. */
const COPIES = 8;
const ROUNDS_PER_COPY = 60;
const SCAN_ROUNDS = 200;

/** Times two variants in turns, so that a busy machine slows both alike. Each goes first in every other round. */
function alternate(rounds: number, base: () => number, other: () => number): Array<Round> {
	return listOf(rounds, (round): Round => {
		if (round % 2 === 0) return [base(), other()];
		const seconds = other();
		return [base(), seconds];
	});
}

/** Times each operation at its usual size and at ten times that. */
export function measureGrowth(build: Build, cpuClock: CpuClock, emit: (row: Grown) => void): void {
	for (const { title, unit, usualSize, play } of OPERATIONS) {
		const timerOf = (size: number) => (): number => {
			let seconds = 0;
			withServer({ cpuClock, switches: { limits: false } }, (server) => {
				const trial = new Trial(server, build);
				const units = play(trial, size);
				seconds = trial.seconds / units;
			});
			return seconds;
		};
		const sizes = [usualSize, 10 * usualSize] as const;
		emit({ title, unit, sizes, rounds: alternate(GROWTH_ROUNDS, timerOf(sizes[0]), timerOf(sizes[1])) });
	}
}

/** Times a drop-in's scan of plain pets, and of pets that each have an unusual value. */
export function compareOddItems(build: Build, cpuClock: CpuClock, emit: (row: Timed) => void): void {
	for (const { title, plain, odd } of ODD_ITEMS) {
		simulate({ cpuClock, switches: { limits: false } }, (world) => {
			const [base, other] = [plain, odd].map((make, index) =>
				scanTimer(new Trial(world.startServer(), build, `Players${index}`), make),
			);
			emit({ title, rounds: alternate(SCAN_ROUNDS, base, other) });
		});
	}
}

/** Returns a function that plays one round, and returns the seconds per call. */
function callTimer(trial: Trial, { times, prepare }: Call): () => number {
	const { profile, earn } = prepare(trial);
	return () => {
		const { coins } = profile.data;
		trial.seconds = 0;
		trial.time(() => {
			for (const _ of $range(1, times)) earn();
		});
		verify("coins", profile.data.coins, coins + times);
		return trial.seconds / times;
	};
}

/** Times each call on `release` and on today's code. `newBuild` loads a new copy of either. */
export function compareWithRelease(
	release: string,
	newBuild: (release?: string) => Build,
	cpuClock: CpuClock,
	emit: (row: Timed) => void,
): void {
	const copies = listOf(COPIES, () => [newBuild(release), newBuild()]);
	for (const call of CALLS) {
		const rounds = new Array<Round>();
		for (const builds of copies) {
			simulate({ cpuClock, switches: { limits: false } }, (world) => {
				// The servers need separate stores, or the second would take the first one's lock.
				const [released, current] = builds.map((build, index) =>
					callTimer(new Trial(world.startServer(), build, `Players${index}`), call),
				);
				for (const round of alternate(call.rounds ?? ROUNDS_PER_COPY, released, current)) rounds.push(round);
			});
		}
		emit({ title: call.title, rounds });
	}
}
