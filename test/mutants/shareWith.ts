import { ProfileMetaData, SharedRecord } from "../../src/shareWith/format";
import { Break, RuleMutant } from "./mutant";
import { onPlatforms, replace, seesRecord, writesRecord } from "./seam";

/** Changes what Baton writes to a shared record. The old libraries' writes have a flag of their own. */
function writesShared(change: (wanted: SharedRecord, before?: Partial<SharedRecord>) => object): Break {
	return writesRecord((record, before) => {
		const wanted = record as SharedRecord;
		const isBatons =
			wanted.Meta.KeepsOut === "CKShareWith" && (wanted.WasOverwritten ?? wanted.WasCorrupted) === undefined;
		return isBatons ? (change(wanted, before) as SharedRecord) : wanted;
	});
}

function withMetaData(record: SharedRecord, change: (metaData: Writable<ProfileMetaData>) => void): SharedRecord {
	const MetaData = { ...record.MetaData };
	change(MetaData);
	return { ...record, MetaData };
}

/** One record for Baton, ProfileStore and ProfileService. */
export const shareWith: ReadonlyArray<RuleMutant> = [
	{
		name: "a save drops the old library's messages",
		rules: ["S18"],
		breaks: writesShared((wanted) => ({ ...wanted, GlobalUpdates: [0, []] })),
	},
	{
		name: "a shared record lets in drivers that do not share",
		rules: ["S18"],
		breaks: writesShared((wanted) => ({ ...wanted, Meta: { ...wanted.Meta, Migrations: [] } })),
	},
	{
		name: "a release leaves its ActiveSession",
		rules: ["S19"],
		breaks: writesShared((wanted, before) =>
			withMetaData(wanted, (metaData) => (metaData.ActiveSession ??= before?.MetaData?.ActiveSession)),
		),
	},
	{
		name: "a lock outlives an old server's session",
		rules: ["S20"],
		isForLifetimes: true,
		breaks: seesRecord((record) => {
			const { Lock, MetaData } = record as Partial<SharedRecord>;
			if (Lock === undefined || MetaData === undefined || MetaData.ActiveSession !== undefined) return record;
			const revived = { ...MetaData, ActiveSession: [0, Lock.JobId, Lock.Token], SessionLoadCount: Lock.Turn };
			return { ...record, MetaData: revived };
		}),
	},
	{
		name: "a released token outlives SetAsync",
		rules: ["S20"],
		breaks: seesRecord((record) => ({ ...record, WasOverwritten: undefined })),
	},
	{
		name: "requests between Baton and ProfileStore are not sent",
		rules: ["S21"],
		breaks: onPlatforms((platform) => {
			replace(platform.messaging, "PublishAsync", (publish) => (service, topic, message) => {
				if (topic.sub(1, 3) !== "PS_") publish(service, topic, message);
			});
		}),
	},
	{
		name: "Baton neither writes nor keeps ForceLoadSession",
		rules: ["S21"],
		breaks: writesShared((wanted) => withMetaData(wanted, (metaData) => (metaData.ForceLoadSession = undefined))),
	},
	{
		name: "a save does not renew LastUpdate",
		rules: ["S22"],
		breaks: writesShared((wanted, before) =>
			withMetaData(
				wanted,
				(metaData) => (metaData.LastUpdate = before?.MetaData?.LastUpdate ?? metaData.LastUpdate),
			),
		),
	},
	{
		name: "a record stays open to old servers during a transaction",
		rules: ["S23", "S24"],
		breaks: writesShared((wanted) =>
			withMetaData(wanted, (metaData) => {
				if (wanted.Lock !== undefined) metaData.ActiveSession = [0, wanted.Lock.JobId, wanted.Lock.Token];
			}),
		),
	},
	{
		name: "a gift that was moved to the inbox also stays in GlobalUpdates",
		rules: ["S36"],
		scriptedOnly: "it needs a message with receiveShared",
		isForLifetimes: true,
		breaks: writesShared((wanted, before) => {
			const hasMoved = wanted.Meta.Inbox?.some(({ Id }) => Id.find("~update", 1, true)[0] !== undefined) === true;
			return hasMoved ? { ...wanted, GlobalUpdates: before?.GlobalUpdates } : wanted;
		}),
	},
	{
		name: "a gift is moved to the inbox before its function has accepted it",
		rules: ["S36"],
		scriptedOnly: "it needs a message with receiveShared",
		breaks: (load) => {
			const { MessageRules } = load(
				"src/record/inbox/messageRules",
			) as typeof import("../../src/record/inbox/messageRules");
			(MessageRules as unknown as Record<string, Callback>).preview = (_rules, _key, data: object) => data;
		},
	},
	{
		name: "a text that reads like a marker is not escaped",
		rules: ["S25"],
		breaks: (load) => {
			const { FIELD_CODEC, SHARED_CODEC } = load(
				"src/record/payload",
			) as typeof import("../../src/record/payload");
			(SHARED_CODEC as Writable<typeof SHARED_CODEC>).pack = FIELD_CODEC.pack;
		},
	},
];
