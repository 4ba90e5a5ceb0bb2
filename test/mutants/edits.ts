import { ReadLimiter } from "../../src/backend/readLimiter";
import { RequestBudget } from "../../src/backend/requestBudget";
import { Backlog } from "../../src/session/commits/backlog";
import { Commit } from "../../src/session/commits/commit";
import { SessionCommits } from "../../src/session/sessionCommits";
import { LiveData } from "../../src/session/liveData";
import { Mailbox } from "../../src/session/mailbox";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace, seesRecord, writesRecord } from "./seam";

// Most of these rules order things in memory, where the seam to Roblox cannot reach.
const backlogs = (load: Load) => classOf<Backlog>(load, "src/session/commits/backlog", "Backlog");
const commits = (load: Load) => classOf<Commit>(load, "src/session/commits/commit", "Commit");
const allCommits = (load: Load) =>
	classOf<SessionCommits<object>>(load, "src/session/sessionCommits", "SessionCommits");
const lives = (load: Load) => classOf<LiveData<object>>(load, "src/session/liveData", "LiveData");

/** Edits during a commit. */
export const edits: ReadonlyArray<RuleMutant> = [
	{
		name: "a session forgets the ids of its commits",
		rules: ["E1"],
		breaks: (load) =>
			replace(allCommits(load), "take", (take) => (sessionCommits, data) => take(sessionCommits, data, [])),
	},
	{
		name: "the game sees the old data during a commit",
		rules: ["E2"],
		breaks: (load) => replace(lives(load), "show", (show) => (live, commit) => show(live, commit, live.latest)),
	},
	{
		name: "an edit on top of a commit is stable at once",
		rules: ["E3"],
		breaks: (load) => replace(backlogs(load), "isIdle", () => () => true),
	},
	{
		name: "only the participants' changes wait for a commit",
		rules: ["E4"],
		breaks: (load) => replace(backlogs(load), "drain", (drain) => (backlog) => drain(backlog, true)),
	},
	{
		name: "a commit writes before the changes ahead of it are stable",
		rules: ["E5"],
		breaks: (load) => replace(commits(load), "awaitTurn", () => () => {}),
	},
	{
		name: "saves and releases do not wait for stable data",
		rules: ["E6"],
		breaks: (load) => replace(lives(load), "isStable", () => () => true),
	},
	{
		name: "a message's id is stable before its effect",
		rules: ["E6"],
		breaks: (load) =>
			replace(
				classOf<Mailbox<object>>(load, "src/session/mailbox", "Mailbox"),
				"heldIds",
				(held) => (mailbox) => held(mailbox),
			),
	},
	{
		name: "the backlog waits for a commit without a bound",
		rules: ["E7"],
		breaks: (load) => replace(backlogs(load), "drain", (drain) => (backlog) => drain(backlog, false)),
	},
	{
		name: "a commit with edits on top keeps its time limit",
		rules: ["E8"],
		breaks: (load) => replace(commits(load), "hasEditsOnTop", () => () => false),
	},
	{
		name: "an aborted commit is undone only when its call returns",
		rules: ["E9"],
		breaks: (load) => replace(commits(load), "undo", () => () => {}),
	},
	{
		name: "edits are dropped without a word",
		rules: ["E10"],
		breaks: (load) => replace(lives(load), "hasEditsOnTop", () => () => false),
	},
	{
		name: "a refused message aborts the commit under its edits",
		rules: ["E11"],
		breaks: (load) => replace(commits(load), "mustCommit", () => () => false),
	},
	{
		name: "a kept message does not note who forwards it",
		rules: ["E11"],
		scriptedOnly: "needs two servers that forward one kept message at once, which no game brings about",
		breaks: writesRecord((wanted) => {
			const Inbox = wanted.Meta.Inbox?.map((each) =>
				each.Name === "CKKept" ? { ...each, Value: { ...(each.Value as object), Via: undefined } } : each,
			);
			return { ...wanted, Meta: { ...wanted.Meta, Inbox } };
		}),
	},
	{
		name: "a record does not count its writes",
		rules: ["E13"],
		scriptedOnly: "no game floods a large record",
		breaks: writesRecord((wanted) => ({ ...wanted, Meta: { ...wanted.Meta, Traffic: undefined } })),
	},
	{
		name: "one server may use all reads of a key",
		rules: ["E13"],
		scriptedOnly: "no game floods a large record",
		breaks: (load) =>
			replace(
				classOf<ReadLimiter>(load, "src/backend/readLimiter", "ReadLimiter"),
				"run",
				() => (_limiter, _key, _seconds, call) => call(() => {}),
			),
	},
	{
		name: "other requests do not give way to a commit",
		rules: ["E13"],
		scriptedOnly: "no game floods its server with requests",
		breaks: (load) =>
			replace(
				classOf<RequestBudget>(load, "src/backend/requestBudget", "RequestBudget"),
				"hasRoom",
				() => () => true,
			),
	},
	{
		name: "a handler writes between the halves of a gift",
		rules: ["E4"],
		breaks: (load) => replace(backlogs(load), "awaitEditor", () => () => false),
	},
	{
		name: "a passer-by aborts a young commit at once",
		rules: ["E14"],
		breaks: seesRecord((record) => ({ ...record, Pending: record.Pending && { ...record.Pending, Expires: 0 } })),
	},
];
