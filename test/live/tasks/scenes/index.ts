import { Scene } from "../stage";
import { cache, lateRead } from "./cache";
import { escrow, trade, transaction } from "./commits";
import { hops } from "./hops";
import { latencies } from "./latencies";
import { crash, roster, shutdown, start } from "./lives";
import { memory } from "./memory";
import { race } from "./race";

export { noteServer } from "./lives";

/** In the order of playing. Task `b` ends with `crash`; `memory` fills the quota, so no server may need it any more. */
export const SCENES: ReadonlyArray<Scene> = [
	start,
	latencies,
	cache,
	lateRead,
	race,
	...hops,
	trade,
	transaction,
	escrow,
	roster,
	crash,
	shutdown,
	memory,
];
