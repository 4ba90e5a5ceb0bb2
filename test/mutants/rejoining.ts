import { RequestBox } from "../../src/handoff/requestBox";
import { StoredRecord } from "../../src/record/types";
import { Sender } from "../../src/session/writes/sender";
import { WriteQueue } from "../../src/session/writes/writeQueue";
import { RuleMutant } from "./mutant";
import {
	all,
	changeTransforms,
	classOf,
	isRecord,
	onPlatforms,
	onStores,
	replace,
	seesRecord,
	writesRecord,
} from "./seam";

/** Seconds from a failed write to the next of its key. */
const PAUSE_SECONDS = 5;

/** Rules 4.1 to 4.8: rejoins on the same server, adoption, and requests of other servers. */
export const rejoining: ReadonlyArray<RuleMutant> = [
	{
		name: "nothing cuts the pause after a failed write short",
		rules: ["4.1"],
		breaks: onStores((store, { clock, task: taskLibrary }) => {
			const failedAt = new Map<string, number>();
			replace(store, "UpdateAsync", (update) => (handle, key, transform) => {
				const pause = (failedAt.get(key) ?? -math.huge) + PAUSE_SECONDS - clock();
				if (pause > 0) taskLibrary.wait(pause);
				const [isOk, value, info] = pcall(() => update(handle, key, transform));
				if (isOk) return $tuple(value, info);
				failedAt.set(key, clock());
				error(value, 0);
			});
		}),
	},
	{
		name: "a write of the session before an adoption lands in the one after it",
		rules: ["4.2"],
		breaks: onStores((store) => {
			const adopted = new Map<string, StoredRecord>();
			changeTransforms(store, (transform, key) => (value, info) => {
				const [wanted, userIds, metadata] = transform(value, info);
				if (!isRecord(value)) return $tuple(wanted, userIds, metadata);
				const before = adopted.get(key);
				if (wanted === undefined && before !== undefined) {
					const meta = { ...value.Meta, Turn: before.Meta.Turn };
					return transform({ ...value, Lock: before.Lock, Meta: meta }, info);
				}
				const lock = isRecord(wanted) ? wanted.Lock : undefined;
				if (lock?.JobId === value.Lock?.JobId && lock?.Token !== value.Lock?.Token) adopted.set(key, value);
				return $tuple(wanted, userIds, metadata);
			});
		}),
	},
	{
		name: "a release leaves no stamp",
		rules: ["4.3"],
		scriptedOnly: "a rejoin then loads the stored record instead of resuming its session",
		breaks: writesRecord((wanted) => ({ ...wanted, Meta: { ...wanted.Meta, ReleasedToken: undefined } })),
	},
	{
		name: "a profile whose trade is not through goes on as if there was none",
		rules: ["4.4", "6.3"],
		breaks: seesRecord((record) => {
			if (record.Lock !== undefined) return record;
			return { ...record, Meta: { ...record.Meta, PendingTransaction: undefined } };
		}),
	},
	{
		name: "a request for an earlier lock ends the session of now",
		rules: ["4.5"],
		breaks: (load) => {
			const tokens = new Map<string, string>();
			all(
				writesRecord((wanted, _before, { key }) => {
					if (wanted.Lock !== undefined) tokens.set(key, wanted.Lock.Token);
					return wanted;
				}),
				onPlatforms(({ messaging }) => {
					replace(
						messaging,
						"SubscribeAsync",
						(subscribe) => (service, topic, callback) =>
							subscribe(service, topic, (message) => {
								const data = message.Data as { readonly T?: unknown; readonly K: string };
								const isRequest = typeIs(data, "table") && data.T === "Q" && tokens.has(data.K);
								callback(
									isRequest ? { ...message, Data: { ...data, L: tokens.get(data.K) } } : message,
								);
							}),
					);
				}),
			)(load);
		},
	},
	{
		name: "data that the store refuses are tried on for good",
		rules: ["4.6"],
		scriptedOnly: "Baton refuses such data itself, unless a backend has stricter rules",
		breaks: onStores((store) => {
			replace(store, "UpdateAsync", (update) => (handle, key, transform) => {
				const [isOk, value, info] = pcall(() => update(handle, key, transform));
				if (!isOk) error("502: API Services rejected request with error. HTTP 500 (Internal Server Error)", 0);
				return $tuple(value, info);
			});
		}),
	},
	{
		name: "a rejoin continues unsaved although its release may be stored",
		rules: ["4.2"],
		breaks: (load) =>
			replace(classOf<Sender>(load, "src/session/writes/sender", "Sender"), "mayHaveReleased", () => () => false),
	},
	{
		name: "a release's late response is ignored",
		rules: ["4.7"],
		scriptedOnly: "it only causes more requests",
		breaks: (load) =>
			replace(
				classOf<WriteQueue>(load, "src/session/writes/writeQueue", "WriteQueue"),
				"send",
				(send) => (queue, store, key, waiting, transform, operation) =>
					send(queue, store, key, waiting, transform, operation),
			),
	},
	{
		name: "a holder ignores the flag in its primary log",
		rules: ["4.8"],
		scriptedOnly: "it only makes a hop slower",
		breaks: (load) =>
			replace(
				classOf<RequestBox>(load, "src/handoff/requestBox", "RequestBox"),
				"onFlag",
				(onFlag) => (box) => onFlag(box, false),
			),
	},
];
