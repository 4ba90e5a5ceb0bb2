import type * as Scanners from "../../src/dropIn/scans/scanner";
import { Pet, petsOf, Trial, verify } from "./trial";

const PLAYERS = 5;
const PETS = 200;
/** A changed item is converted by two scans, and skipped from the third on. */
const SCANS_TO_SETTLE = 2;
const CLASS = {};

/** An unusual value that a drop-in has to convert in every pet. `plain` makes a pet of the same size without it. */
export interface OddItem {
	readonly title: string;
	readonly odd: (pet: Pet) => Pet;
	readonly plain: (pet: Pet) => Pet;
}

const withField = (name: string, make: () => unknown) => (pet: Pet) => ({ ...pet, [name]: make() });

export const ODD_ITEMS: ReadonlyArray<OddItem> = [
	{ title: "a metatable", odd: (pet) => setmetatable(pet, CLASS), plain: (pet) => pet },
	{ title: "`math.huge`", odd: withField("expires", () => math.huge), plain: withField("expires", () => 1e9) },
	{
		title: "a table with number keys",
		odd: withField("perks", () => ({ 101: 1, 205: 2 })),
		plain: withField("perks", () => ({ speed: 1, luck: 2 })),
	},
];

/** Returns a function that gives each player a coin and scans them all. It returns the seconds per pet. */
export function scanTimer(trial: Trial, make: (pet: Pet) => Pet): () => number {
	const profiles = trial.dropInProfiles(PLAYERS, []);
	const { scannerOf } = trial.build("dropIn", "scans", "scanner") as typeof Scanners;
	const scanner = scannerOf(trial.server.platform);
	for (const { Data } of profiles) Data.pets = petsOf(PETS).map(make);
	const scan = (): number => {
		const pass = scanner.nextPass();
		for (const { Data } of profiles) Data.coins += 1;
		trial.seconds = 0;
		trial.time(() => scanner.runNow());
		verify("scanned profiles", scanner.sessions.size() * (scanner.nextPass() - pass), PLAYERS);
		return trial.seconds / (PLAYERS * PETS);
	};
	for (const _ of $range(1, SCANS_TO_SETTLE)) scan();
	return scan;
}
