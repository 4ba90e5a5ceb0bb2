import { KeyInfo } from "../../src/platform/platform";
import { StoredLock, StoredRecord } from "../../src/record/types";
import { Profile } from "../../src/session/profile";
import { drivers } from "./game";
import { RecentSet } from "../../src/util/recentSet";
import { RuleMutant } from "./mutant";
import { classOf, isRecord, onPlatforms, onTransforms, replace, seesRecord, Site } from "./seam";

/** The record with another session lock, where that is another server's. */
function withForeignLock(
	record: StoredRecord,
	{ platform }: Site,
	change: (lock: StoredLock) => StoredLock | undefined,
): StoredRecord {
	const { Lock } = record;
	if (Lock === undefined || Lock.Tx === true || Lock.JobId === platform.jobId) return record;
	return { ...record, Lock: change(Lock) };
}

/** Rules 2.1 to 2.6: session locks, age and life. */
export const locks: ReadonlyArray<RuleMutant> = [
	{
		name: "another server's lock is passed over",
		rules: ["2.1"],
		breaks: seesRecord((record, site) => withForeignLock(record, site, () => undefined)),
	},
	{
		name: "a lock's age goes by its holder's wall clock",
		rules: ["2.2"],
		breaks: onTransforms((transform) => (value, info) => {
			if (info !== undefined && isRecord(value) && value.Lock !== undefined) {
				(info as Writable<KeyInfo>).UpdatedTime = value.Lock.Time * 1000;
			}
			return transform(value, info);
		}),
	},
	{
		name: "an old lock is taken although its holder beats",
		rules: ["2.3"],
		breaks: seesRecord((record, site) =>
			withForeignLock(record, site, (lock) => ({ ...lock, Presence: undefined })),
		),
	},
	{
		name: "a load for nobody waits for another server's lock",
		rules: ["2.4"],
		breaks: (load) => {
			replace(
				drivers(load),
				"load",
				(original) => (driver, key, options) => original(driver, key, { ...options, waitForLock: true }),
			);
		},
	},
	{
		name: "an open profile is handed out once more",
		rules: ["2.5"],
		breaks: (load) => {
			const { ok } = load("src/result") as typeof import("../../src/result");
			replace(drivers(load), "load", (original) => (driver, key, options) => {
				const open = driver.get(key);
				return open !== undefined ? ok<Profile<object>>(open) : original(driver, key, options);
			});
		},
	},
	{
		name: "the leaving of a player's old instance ends the session of the new one",
		rules: ["2.6"],
		breaks: onPlatforms(({ players }) => {
			replace(
				players.PlayerRemoving,
				"Connect",
				(connect) => (signal, callback) =>
					connect(signal, (player) =>
						callback(players.GetPlayers().find(({ UserId }) => UserId === player.UserId) ?? player),
					),
			);
		}),
	},
	{
		name: "a server forgets the crashes that it has proved",
		rules: ["2.4"],
		scriptedOnly: "it only delays a load without waitForLock",
		breaks: (load) =>
			replace(classOf<RecentSet>(load, "src/util/recentSet", "RecentSet"), "has", () => () => false),
	},
];
