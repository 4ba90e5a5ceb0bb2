export const SWITCHES = {
	markAfter: "T1.2, a lost primary log is made anew only after an answered heartbeat",
	missed: "T4.1, no new heartbeat has come for 3.5 s",
	number: "T4.1, heartbeats are numbered",
	again: "T4.1, the heartbeat is still gone a second later",
	primary: "T4.1, the holder's primary log was there before the silence, and still is",
	outwait: "T4.7, a waiter without a heartbeat needs 11.5 s of silence",
	probe: "T4.7, and confirms each empty read by a write",
	flag: "T4.3, the taking write needs the lock's flag",
};

export type Switch = keyof typeof SWITCHES;
