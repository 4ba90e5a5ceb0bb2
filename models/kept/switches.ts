export const SWITCHES = {
	certain: "E11, a message is kept only if no try of it may have landed",
	stale: "E11, a late try writes nothing once another was answered",
	bound: "E11, a kept message is forwarded only once its own transaction is committed",
	transaction: "E11, it is forwarded by a transaction, not by an id",
	earlier: "E11, a forwarder first aborts the transaction that the entry names",
	claim: "E11, it names its own there by compare-and-set",
	abortStays: "E11, the marker of an abort stays",
	freed: "E11, that of a commit stays until the recipient's copy is free of it",
	dropped: "E11, and until the sender's copy is gone",
};

export type Switch = keyof typeof SWITCHES;
