import { runSeed } from "../../simulation/runSeed";

/** The game `any` stands for all games of the seed. */
type Found = readonly [game: string, seeds: ReadonlyArray<number>, what: string];

/** Seeds whose alarm was false, and why. The judge allows each of these cases since. */
const FALSE_ALARMS: ReadonlyArray<Found> = [
	["main", [5, 8, 9, 26, 49, 58], "a join sees a purchase that has waited for the load, before it is durable"],
	["main", [163], "a fetch shows the outcome of its own server's commit"],
	["main", [23, 40], "edits are dropped, with the warning, when their commit cannot finish"],
	["main", [95, 1000034], "a trade is fenced by whoever took the partner's lock, which counts as a lost lock"],
	["main", [28000040, 28000065, 28000145], "the warning came from the server whose tails failed, not from the taker"],
	["main", [1000258], "changes are rightly called lost that an undo has taken out of the data"],
	["impatient", [37001197], "one member's lost lock aborts a shared commit, and a rerun answers `released`"],
	["main", [37004443], "a lock that is given up goes without the edits that were dropped before"],
	["main", [37005469], "a server that MemoryStore throttles writes no entry for 12 s, and says so"],
	["main", [38101393], "a dead server's withdrawal of its presence lands late, so its lock goes by age"],
	["main", [38102047], "a spill that lands after the lock was taken told the taker nothing"],
	["main", [38204783], "the warning of a slow commit covers its edits, also if the entry is lost"],
	["impatient", [38300832], "calls that fail and land late are an outage, in which a closing server aborts a commit"],
	["main", [38800777], "an entry is lost between its taker's read and write, and a commit has held an edit back"],
	[
		"main",
		[38800847],
		"the write that takes a cut-off server's lock lands after that server has come back and closed",
	],
	["main", [39002385], "a trade that is repeated after undecided is slow again, and its server says so"],
	[
		"main",
		[39005843],
		"a server that closes while its requests queue for budget leaves a marker that nothing points at",
	],
	[
		"main",
		[44002523],
		"the write that takes a frozen server's lock lands late, after that server has marked the lock",
	],
	["main", [39010200], "after the loss of the map, a frozen server's expired lock gets 5 s (rule 3.2)"],
	["main", [59000084], "a closed server's calls are refused before it is torn down"],
	["everyday", [59000475], "an edit is made between an erasure and its session's end"],
	["main", [54000791], "a flush that only ever gets the version before the newest waits for as long as that lasts"],
	["impatient", [65000192], "a release that had failed lands after its player's rejoin, and its server crashes"],
	["main", [60000319], "a closing server is torn down while it is frozen"],
	["main", [60000533], "an edit waits for a slow commit, with its warning, while a spill hangs too"],
	["main", [60000567], "a profile goes on after its release has landed, and the check of a cancel finds that out"],
	["everyday", [60000185], "a prepare gets the version before the newest again and again"],
	["economy", [60000372], "an escrow's step is lost with its server, and made again on the next"],
	[
		"economy",
		[61000048, 61000732],
		"the same on its own server, or without a word since the next load has its result",
	],
	["mixed", [61000218], "after an outage, the drop-in's first generation comes before its first scan"],
	["everyday", [61000835], "a join races with an erasure, and its session finds that out with its next save"],
	["main", [1000361], "a note takes an unanswered generation back, one of whose edits is saved by then"],
	["impatient", [847, 1351], "a server that closes in an outage loses lockless edits, and says so"],
	["any", [66000300], "a commit that has lost a participant gets no will"],
	["any", [65301085, 66000090], "a will is given up for a lock that is too young to go by its age"],
	["everyday", [66000165], "an aborted commit gets no will"],
	["any", [66100783], "a generation lands behind a newer one"],
	["any", [66100863], "the check of a cancelled write of the spill fails"],
	["any", [66300058, 67200132], "a flush stands in line, also behind the tickets of crashed servers"],
	["main", [66300352], "a will's prepare fences a lock, and its holder is told"],
	["any", [66300927, 66301190], "a server takes its will back, and says so"],
	["any", [66301150, 66301225], "an erasure takes its player out of a will"],
	["any", [67000181, 67001666], "a release lands late, and ends the lock of a session that went on"],
	["any", [67100112], "a generation has to open the spill, whose first opening has failed"],
	["any", [67002896], "a partner's mark ends a will while tails fail"],
	["any", [67200539], "an edit is made without its lock, which its server then gets back"],
	["any", [67201908, 67203293], "a frozen server writes a will, and has lost one of its locks before"],
	["impatient", [182, 1000484], "the same will lets a later edit of a bystander go first"],
	["main", [67202507], "a cut-off holder's mark lands just before the taking write"],
	["economy", [67311272], "a drop-in takes an overdue lock, and gives up the will that it finds in the spill"],
	[
		"economy",
		[67505440, 67506476],
		"an escrow's step is lost with an excuse, and stored after the load that lacked it",
	],
	["main", [67502497], "a release that was given up after its time limit lands after its player's rejoin"],
	["main", [67503539], "a server takes back a will that MemoryStore has lost, and says so"],
	["main", [67506526], "a save waits for its commit, and then for slow tails"],
	["any", [67504960, 67506324], "a server relies on its will, and has not seen yet that one of its locks is gone"],
	["main", [67601590], "a kept letter's forwarding is aborted by another server, and its marker stays"],
	["main", [67602218], "a will is given up for a journal that hangs, and the taking write is slow too"],
	["impatient", [67603389], "the first edit comes while a trade that has given up is being undone"],
	["any", [67602530], "one heir's take gives a will up, and another heir is taken minutes later"],
	["impatient", [67800663], "a failed release lands during a later trade, which so has no will"],
	["main", [67805534], "MemoryStore loses an entry, and the spill has only the will that the entry had replaced"],
	["main", [67806394], "a closing server freezes before its will is due, until its time is up"],
	["main", [67805529], "a lock that a will's prepare has fenced still names its living server"],
	["main", [67806911], "a trade is asked for again while its first call is stuck"],
	["main", [67823317], "a player is alone from just after an edit until just before its write"],
	["main", [67823341], "a save falls due on a closing server, whose releases wait for a transaction"],
	["main", [67823321], "MemoryStore loses a crashed server's entry, and its first one lands a minute late"],
	["impatient", [67911211], "a frozen server hears an answer from before its lock was taken"],
	[
		"main",
		[67940802],
		"a will has no room after a failed spill, and its warning is still quiet from an earlier commit",
	],
	["impatient", [67957471], "a frozen server returns, and replaces its will while a taker prepares that"],
	["economy", [67958768], "a server without the lock makes an escrow's step that the next holder is just saving"],
	["main", [67959403], "a taker prepares a will, and crashes before the write that takes the lock is answered"],
	["main", [68000485], "a lease of 1 s would expire without any fault"],
	["impatient", [68034940], "the first edit comes after a trade has given up, and before its abort has landed"],
];

export = () => {
	for (const [name, seeds, what] of FALSE_ALARMS) {
		it(`${what} [long]`, () => {
			for (const seed of seeds) runSeed(seed, name === "any" ? undefined : name);
		});
	}
};
