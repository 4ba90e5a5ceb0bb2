import { CrashDetector } from "../../src/handoff/crashDetector";
import { Presence } from "../../src/handoff/presence";
import { Pace } from "../../src/util/pace";
import { Load, RuleMutant } from "./mutant";
import { classOf, onMaps, onPlatforms, replace, seesRecord, writesRecord } from "./seam";

/** The map of all servers' presence keys. */
const MAP = "CKPresence";

const watches = (load: Load) => classOf<CrashDetector>(load, "src/handoff/crashDetector", "CrashDetector");
const presences = (load: Load) => classOf<Presence>(load, "src/handoff/presence", "Presence");

/** Rules 3.1 to 3.6: presence and takeover. */
export const presence: ReadonlyArray<RuleMutant> = [
	{
		name: "a lock says that its server beats although it does not",
		rules: ["3.1"],
		breaks: writesRecord((wanted) => {
			if (wanted.Lock?.Presence !== false) return wanted;
			return { ...wanted, Lock: { ...wanted.Lock, Presence: true } };
		}),
	},
	{
		name: "a lost map is taken for the silence of all",
		rules: ["3.2"],
		breaks: onMaps((map, { jobId }) => {
			// No answer tells that a key had to be made anew, and this server's own is always found.
			replace(map, "SetAsync", (set) => (owner, key, value, expiration) => {
				set(owner, key, value, expiration);
				return true;
			});
			replace(map, "GetAsync", (get) => (owner, key) => get(owner, key) ?? (key === jobId ? 1 : undefined));
		}),
	},
	{
		name: "a proof of silence counts although the holder has written since",
		rules: ["3.3"],
		breaks: seesRecord((record, { platform }) => {
			const { Lock } = record;
			if (Lock?.Presence !== true || Lock.JobId === platform.jobId) return record;
			return { ...record, Lock: { ...Lock, Seq: 0, Time: 0 } };
		}),
	},
	{
		name: "a taking write acts on a proof that has lapsed",
		rules: ["3.3"],
		breaks: (load) => replace(watches(load), "confirms", () => () => () => true),
	},
	{
		name: "an old lock goes by its age although its holder beats again",
		rules: ["2.3"],
		breaks: (load) => replace(watches(load), "watchSilence", () => () => ({ holds: () => true, stop: () => {} })),
	},
	{
		name: "time limits do not follow a slow service",
		rules: ["3.5"],
		breaks: (load) => replace(classOf<Pace>(load, "src/util/pace", "Pace"), "note", () => () => {}),
	},
	{
		name: "a server without a heartbeat trusts its reads",
		rules: ["T4.7"],
		scriptedOnly: "no game has an old copy of a full MemoryStore",
		breaks: (load) => replace(presences(load), "probe", () => () => true),
	},
	{
		name: "a server without a heartbeat does not outwait the holder's flags",
		rules: ["T4.7"],
		scriptedOnly: "no game loses a heartbeat in a full MemoryStore",
		breaks: (load) =>
			replace(presences(load), "silenceSeconds", (seconds) => (own) => (own.isShutOut() ? 0 : seconds(own))),
	},
	{
		name: "a Handoff ignores the presence map of the one that it replaces",
		rules: ["3.6"],
		scriptedOnly: "no game has its own presence map",
		breaks: (load) => replace(presences(load), "standInFor", () => () => {}),
	},
	{
		name: "the presence key goes before the locks are given back",
		rules: ["3.4"],
		breaks: onPlatforms((platform) => {
			const { bindToClose, jobId, memoryStores } = platform;
			platform.bindToClose = (callback) =>
				bindToClose(() => {
					const map = memoryStores.GetHashMap(MAP);
					pcall(() => map.RemoveAsync(jobId));
					replace(map, "SetAsync", () => () => true);
					replace(map, "RemoveAsync", () => () => {});
					callback();
				});
		}),
	},
];
