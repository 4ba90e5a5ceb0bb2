import { simulate } from "../kit/cloud/simulate";
import { World } from "../kit/cloud/world";
import { inGame } from "../scenarios/cases/host";
import { Cell, Row } from "./cell";
import { share, spreadOf } from "./crashes";
import { Library } from "./library";
import { fillMemory, slowDown } from "./strain";

const USER = 7;
const CRASHES = 5;
/** A kicked player is back after so many seconds, and gives up after the second figure. */
const REJOIN_SECONDS = 5;
const PATIENCE_SECONDS = 120;

const STRAINS: ReadonlyArray<readonly [id: string, when: string, begin: (world: World) => void]> = [
	["slow-memory", "MemoryStore responds 2 s late", (world) => slowDown(world, "MemoryStore", 2)],
	["full-memory", "MemoryStore is full", fillMemory],
	["slow-store", "DataStores respond 4 s late", (world) => slowDown(world, "DataStore", 4)],
];

/** The wait after a crash while a service is strained, rejoins included. */
export const strainRows: ReadonlyArray<Row> = STRAINS.map(([id, when]) => ({
	id,
	part: "crashes",
	title: `Wait after a crash while ${when}`,
	points: ["median", "most"],
}));

function playCrash({ open }: Library, begin: (world: World) => void, seed: number, index: number): number {
	let seconds = math.huge;
	simulate({ seed: seed + index, profile: "live" }, (world) => {
		const [first, other] = [open(world), open(world)];
		inGame(first.join(USER)).earn(1);
		world.wait(5);
		begin(world);
		world.wait(15 + 3 * share(index, 0.6180339887));
		const crashedAt = world.now();
		first.server.crash();
		while (world.now() < crashedAt + PATIENCE_SECONDS) {
			const answer = other.join(USER);
			if ("session" in answer) {
				seconds = answer.at - crashedAt;
				return;
			}
			other.server.leave(answer.player);
			world.wait(REJOIN_SECONDS);
		}
	});
	return seconds;
}

/** Plays those rows with one library. */
export function measureStrains(library: Library, seed: number, emit: (cell: Cell) => void): void {
	for (const [row, , begin] of STRAINS) {
		const waits = spreadOf(new Array<number>(CRASHES, 0).map((_, index) => playCrash(library, begin, seed, index)));
		const cell = { row, library: library.name };
		emit(waits.most < math.huge ? { ...cell, waits } : { ...cell, text: `over ${PATIENCE_SECONDS} s` });
	}
}
