import { RuleMutant } from "./mutant";
import { onLostAnswers, onPlatforms, seesRecord } from "./seam";

/** Rules 0.4 and 1.1 to 1.4: writes of one session. */
export const writes: ReadonlyArray<RuleMutant> = [
	{
		name: "an update that cancels is checked against the cache",
		rules: ["0.4"],
		breaks: onPlatforms((platform) => (platform.uncachedRead = { UseCache: true })),
	},
	{
		name: "an older write of a session lands over a newer one",
		rules: ["1.1"],
		breaks: seesRecord((record) => ({ ...record, Lock: record.Lock && { ...record.Lock, Seq: 0 } })),
	},
	{
		name: "an acquisition opens no turn",
		rules: ["1.1"],
		breaks: seesRecord((record) => {
			const { Lock, Meta } = record;
			return Lock !== undefined ? record : { ...record, Meta: { ...Meta, Turn: math.max(0, Meta.Turn - 1) } };
		}),
	},
	{
		name: "a write without an answer counts as landed",
		rules: ["1.2", "1.3"],
		breaks: onLostAnswers((wanted) => wanted),
	},
	{
		name: "a server takes its own orphan's lock for another server's",
		rules: ["1.4"],
		breaks: seesRecord((record, { platform }) => {
			if (record.Lock?.JobId !== platform.jobId) return record;
			return { ...record, Lock: { ...record.Lock, JobId: "another server" } };
		}),
	},
];
