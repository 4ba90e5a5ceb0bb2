export const SWITCHES = {
	show: "E2, the game sees the outcome from the frame of the call",
	park: "E3, no tail has the outcome or an edit on top before the commit is over",
	settled: "E3, a journal's commit is over when both records are settled, not when it is decided",
	hold: "E4, the changes of all players wait behind a participant's",
	whole: "E4, the backlog moves only between the game's threads",
	turn: "E5, a commit prepares only when everything before it is stable",
	barrier: "E6, a save or release waits until the profile's changes are stable",
	pass: "E7, the other players do not wait for good",
	insist: "E8, a commit with edits on top has no time limit",
	undo: "E9, the outcome of a failed commit leaves the live data",
	undoAtOnce: "E9, it leaves them in the frame in which the abort is certain",
	drop: "E10, the edits on top of a failed commit are dropped",
	end: "E10, a session whose edits are dropped ends",
	keep: "E11, a refused message waits with its sender if edits are on top",
	room: "E13, a commit begins only with room in its key's quota",
	spare: "E13, messages leave that room",
};

export type Switch = keyof typeof SWITCHES;
