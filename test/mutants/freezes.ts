import { PeerTails } from "../../src/wal/peerTails";
import { FreezeCheck } from "../../src/wal/freezeCheck";
import { keptChangesOf } from "../../src/wal/keptChanges";
import { RunningClock } from "../../src/wal/runningClock";
import { LoggedState } from "../../src/session/loggedState";
import { SessionRewind } from "../../src/session/rewind";
import { SessionInbox } from "../../src/session/sessionInbox";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

const checkIn = (load: Load) => classOf<FreezeCheck>(load, "src/wal/freezeCheck", "FreezeCheck");
const inboxIn = (load: Load) => classOf<SessionInbox<object>>(load, "src/session/sessionInbox", "SessionInbox");
const loggedIn = (load: Load) => classOf<LoggedState>(load, "src/session/loggedState", "LoggedState");
const rewindIn = (load: Load) => classOf<SessionRewind>(load, "src/session/rewind", "SessionRewind");
const keptIn = (load: Load) => load("src/wal/keptChanges") as { keptChangesOf: typeof keptChangesOf };

const NO_PAIRS = "no game of the search has leave handlers on two profiles of one player";

/** The rules for a server that freezes. */
export const freezes: ReadonlyArray<RuleMutant> = [
	{
		name: "frozen time counts against the log",
		rules: ["T3.6"],
		breaks: (load) =>
			replace(
				classOf<RunningClock>(load, "src/wal/runningClock", "RunningClock"),
				"frozenSeconds",
				() => () => 0,
			),
	},
	{
		name: "a server that wakes from a freeze checks nothing",
		rules: ["T4.8"],
		breaks: (load) => replace(checkIn(load), "isPending", () => () => false),
	},
	{
		name: "a message is applied during the check after a freeze",
		rules: ["T4.8", "T3.8"],
		scriptedOnly: "it needs a message that arrives in the same resumption cycle as a leave",
		breaks: (load) => {
			let isDelivering = false;
			replace(checkIn(load), "isPending", (isPending) => (check) => !isDelivering && isPending(check));
			replace(inboxIn(load), "deliver", (deliver) => (inbox) => {
				isDelivering = true;
				deliver(inbox);
				isDelivering = false;
			});
		},
	},
	{
		name: "no session is rewound after a freeze",
		rules: ["T4.9"],
		breaks: (load) => replace(rewindIn(load), "hasUnlogged", () => () => false),
	},
	{
		name: "only a lock that is already taken causes a rewind",
		rules: ["T4.9"],
		scriptedOnly: "it needs a takeover that waits for longer than the check",
		breaks: (load) => replace(rewindIn(load), "isEnding", () => () => false),
	},
	{
		name: "edits that an aborted commit drops cause no rewind",
		rules: ["T4.9"],
		scriptedOnly: "about one seed in 1,000 has a trade, a gift of its item and a freeze within a second",
		breaks: (load) => replace(checkIn(load), "onDropped", () => () => {}),
	},
	{
		name: "a rewind abandons a redo record",
		rules: ["T4.9"],
		scriptedOnly: "it needs a gift during a late commit, and another before the freeze",
		breaks: (load) => replace(rewindIn(load), "isInRedo", () => () => false),
	},
	{
		name: "a rewind drops what leave handlers save",
		rules: ["T3.8"],
		breaks: (load) => replace(checkIn(load), "onLeave", () => () => {}),
	},
	{
		name: "a rewound session's release waits for the rest of the check",
		rules: ["T3.8"],
		scriptedOnly: "it needs a crash or another freeze within seconds of a rewind",
		breaks: (load) => replace(checkIn(load), "wait", (waitFor) => (check) => waitFor(check)),
	},
	{
		name: "a rewind keeps half of a leave handler's transfer",
		rules: ["T3.8"],
		breaks: (load) => {
			(load("src/wal/leaveCycle") as { isSeparable: () => boolean }).isSeparable = () => true;
		},
	},
	{
		name: "a rewind keeps half of a commit that a leave handler begins",
		rules: ["T3.8"],
		scriptedOnly: "no leave handler of the search begins a commit",
		breaks: (load) => {
			const module = load("src/wal/leaveCycle") as { isSeparable: (cycle: object) => boolean };
			const { isSeparable } = module;
			module.isSeparable = (cycle) => isSeparable({ ...cycle, hasOutgoing: false });
		},
	},
	{
		name: "a rewind drops the leave handlers' changes of a player whose commit waits for the check",
		rules: ["T3.8"],
		scriptedOnly: "it needs a trade within seconds of a freeze that ends in a rewind",
		breaks: (load) => replace(rewindIn(load), "hasUnsentCommit", () => () => false),
	},
	{
		name: "a rewind does not log the leave handlers' changes",
		rules: ["T3.8"],
		scriptedOnly: "it needs a rewound session whose release fails until its server has stopped",
		breaks: (load) => replace(loggedIn(load), "isCurrent", () => () => false),
	},
	{
		name: "a rewind logs the leave handlers' changes on top of an outdated record",
		rules: ["T3.8"],
		scriptedOnly: "it needs a trade that is stored during a rewind, whose releases then fail",
		breaks: (load) => replace(loggedIn(load), "isCurrent", () => () => true),
	},
	{
		name: "a rewind releases one player's two profiles before the log has their handlers' changes",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) =>
			replace(
				rewindIn(load),
				"rewind",
				(rewind) => (session, stored, kept) => rewind(session, stored, kept && { ...kept, isPaired: false }),
			),
	},
	{
		name: "a rewind keeps one profile's changes while a commit delays the handlers of the player's other one",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) => {
			const module = keptIn(load);
			const original = module.keptChangesOf;
			module.keptChangesOf = (ending, _all, findings, stored) => original(ending, [], findings, stored);
		},
	},
	{
		name: "a rewind keeps one profile's changes although it drops those of the player's other one",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) => {
			const module = keptIn(load);
			const original = module.keptChangesOf;
			module.keptChangesOf = (ending, all, findings, stored) => {
				findings.leaves.refused.clear();
				return original(ending, all, findings, stored);
			};
		},
	},
	{
		name: "a rewind keeps one profile's changes although the lock of the player's other one is taken",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) =>
			replace(checkIn(load), "onTaken", () => (check, session) => {
				if (check.isPending() && session.hasUnlogged()) check.onDropped();
			}),
	},
	{
		name: "a profile that the game releases in a player's leave does not count as that player's",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) => replace(checkIn(load), "onRelease", () => () => {}),
	},
	{
		name: "a rewind ends one profile before the handlers of the player's other one have run",
		rules: ["T3.8"],
		scriptedOnly: NO_PAIRS,
		breaks: (load) =>
			replace(rewindIn(load), "dismiss", (dismiss) => (session) => {
				if (session.hasUnlogged()) dismiss(session);
			}),
	},
	{
		name: "a rewind keeps the dropped seconds of a profile that a leave handler changes",
		rules: ["T3.8"],
		breaks: (load) => {
			const module = load("src/session/leaveChanges") as { withLeaveChanges: Callback };
			module.withLeaveChanges = (_logged: unknown, _before: unknown, after: unknown) => after;
		},
	},
	{
		name: "a drop-in takes an overdue lock and leaves the primary log open",
		rules: ["T4.10"],
		scriptedOnly: "it needs a log write that is in flight for a minute",
		breaks: (load) =>
			replace(
				classOf<PeerTails>(load, "src/wal/peerTails", "PeerTails"),
				"closeEntry",
				(close) =>
					(peers, ...args) =>
						debug.traceback().find("dropInWait")[0] === undefined ? close(peers, ...args) : undefined,
			),
	},
];
