export const SWITCHES = {
	together: "X1, tails carry the open requests with the data",
	saved: "X2, a request is sent only after its save was answered",
	once: "X3, settling removes the request",
	known: "X5, a stored answer is repeated, not decided again",
	over: "X6, the transform of a call that has returned writes nothing",
	doubt: "X7, a refusal is written while an earlier grant may still land",
	timeout: "X8, only a request that was never granted is given up without the key",
	fence: "X9, a successor that finds no answer stores a refusal",
	stored: "X10, an answer is removed only after the settlement was saved",
	origin: "X10, and only by the origin",
	archive: "X11, an old answer is archived before it is removed",
	floor: "X11, removing it raises the floor",
	look: "X12, at or below the floor, the archive is asked",
	order: "X12, the archive is read after the key, not before",
	walk: "X17, the next shard is asked only after a final refusal",
	shards: "X18, a successor asks every shard",
};

export type Switch = keyof typeof SWITCHES;
