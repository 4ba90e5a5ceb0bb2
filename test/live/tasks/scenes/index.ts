import { Scene } from "../stage";
import { cache, lateRead, writeBack } from "./cache";
import { escrow, trade, transaction } from "./commits";
import { hops } from "./hops";
import { latencies } from "./latencies";
import { listing } from "./listing";
import { crash, roster, shutdown, start } from "./lives";
import { fullMemory, memory, memoryValues } from "./memory";
import { fullQueue } from "./queue";
import { ownRace, race } from "./race";
import { stuckTrade } from "./stuckTrade";
import { fullKey } from "./throughput";

export { noteServer } from "./lives";

/** These scenes mostly wait, so they run at the same time. A queued write of `fullKey` waits during the later ones. */
const crashes: Scene = {
	...crash,
	requests: crash.requests + fullKey.requests,
	a: (stage) => stage.together(3, (index) => [crash, stuckTrade, fullKey][index - 1].a(stage)),
	b: (stage) => stage.together(2, (index) => (index === 1 ? crash : stuckTrade).b!(stage)),
};

/** In the order of playing. Task `b` ends with `crashes`; the last two fill the quota, so no server may need it any more. */
export const SCENES: ReadonlyArray<Scene> = [
	start,
	latencies,
	cache,
	writeBack,
	lateRead,
	ownRace,
	race,
	...hops,
	trade,
	transaction,
	escrow,
	roster,
	listing,
	crashes,
	fullQueue,
	shutdown,
	memoryValues,
	fullMemory,
	memory,
];
