import { Handoff } from "../../src/handoff/handoff";
import { Messenger } from "../../src/message/messenger";
import { Delivery, MessageRules } from "../../src/record/inbox/messageRules";
import { StoredMessage, StoredRecord } from "../../src/record/types";
import { Mailbox } from "../../src/session/mailbox";
import { TailBuilder } from "../../src/session/writes/tailBuilder";
import { Break, Load, RuleMutant } from "./mutant";
import { changeTransforms, classOf, isRecord, onStores, onTransforms, replace, writesRecord } from "./seam";

const mailboxes = (load: Load) => classOf<Mailbox<object>>(load, "src/session/mailbox", "Mailbox");

/** Changes the messages that are about to be applied, or what comes of that. */
function onDelivery(
	change: (
		deliver: (waiting: ReadonlyArray<StoredMessage>) => Delivery<object>,
		waiting: ReadonlyArray<StoredMessage>,
	) => Delivery<object>,
): Break {
	return (load) => {
		const rules = classOf<MessageRules<object>>(load, "src/record/inbox/messageRules", "MessageRules");
		replace(rules, "deliver", (deliver) => (owner, key, data, messages) => {
			return change((waiting) => deliver(owner, key, data, waiting), messages);
		});
	};
}

/** Stores other ids of messages than transforms return. */
function keepsIds(change: (ids: ReadonlyArray<string>) => ReadonlyArray<string>): Break {
	return writesRecord((wanted) => {
		const { MessageIds } = wanted.Meta;
		return MessageIds === undefined
			? wanted
			: { ...wanted, Meta: { ...wanted.Meta, MessageIds: change(MessageIds) } };
	});
}

function inboxOf(record: StoredRecord | undefined): ReadonlyArray<StoredMessage> {
	return record?.Meta.Inbox ?? [];
}

/** Nobody waits for a write any more that is so old. */
const GIVEN_UP_SECONDS = 90;

/** A record that another server has: all that is sent to it waits there. */
const HELD: StoredRecord = {
	Data: {},
	Lock: { JobId: "nobody", Token: "nobody's", Turn: 1, Seq: 1, Time: 0 },
	Meta: { Turn: 1, Migrations: [] },
};

/** Rules 9.1 to 9.16: messages; rules 10.1 to 10.5: those of transactions. */
export const messages: ReadonlyArray<RuleMutant> = [
	{
		name: "a message stays in the inbox when the data have its effect",
		rules: ["9.1"],
		breaks: writesRecord((wanted, before) => {
			const Inbox = inboxOf(wanted).size() < inboxOf(before).size() ? inboxOf(before) : wanted.Meta.Inbox;
			return { ...wanted, Meta: { ...wanted.Meta, Inbox } };
		}),
	},
	{
		name: "a record forgets which messages it has had",
		rules: ["9.2"],
		breaks: keepsIds(() => []),
	},
	{
		name: "a gift leaves the stamp of the last release",
		rules: ["9.3"],
		breaks: writesRecord((wanted, before) => {
			const isGift = wanted.Lock === undefined && before !== undefined && before.Lock === undefined;
			if (!isGift) return wanted;
			return { ...wanted, Meta: { ...wanted.Meta, ReleasedToken: before.Meta.ReleasedToken } };
		}),
	},
	{
		name: "a message makes the lock of a dead server young again",
		rules: ["9.4"],
		breaks: writesRecord((wanted) => ({ ...wanted, Meta: { ...wanted.Meta, Written: undefined } })),
	},
	{
		name: "a send that was given up lands behind later ones",
		rules: ["9.5"],
		breaks: onStores((store, { clock }) => {
			changeTransforms(store, (transform) => {
				const since = clock();
				const [asked] = transform(HELD, undefined);
				const sent = isRecord(asked) ? inboxOf(asked) : [];
				return (value, info) => {
					const [wanted, userIds, metadata] = transform(value, info);
					const isLate = clock() - since > GIVEN_UP_SECONDS;
					if (wanted !== undefined || !isLate || !isRecord(value)) return $tuple(wanted, userIds, metadata);
					const late = sent.filter(({ Id }) => !isKnown(value, Id));
					if (late.isEmpty()) return $tuple(wanted, userIds, metadata);
					const Inbox = [...inboxOf(value), ...late];
					return $tuple({ ...value, Meta: { ...value.Meta, Inbox } }, info?.GetUserIds() ?? [], {});
				};
			});
		}),
	},
	{
		name: "a record forgets the ids that the game has given",
		rules: ["9.6"],
		breaks: keepsIds((ids) => ids.filter((id) => id.find("=", 1, true)[0] === undefined)),
	},
	{
		name: "an inbox takes any number of bytes",
		rules: ["9.7"],
		breaks: (load) => {
			const inbox = load("src/record/inbox/inbox") as Writable<typeof import("../../src/record/inbox/inbox")>;
			const { withOne } = inbox;
			inbox.withOne = (record, message) => withOne(record, message, () => 0);
		},
	},
	{
		name: "a load shows the data without the messages that wait",
		rules: ["9.8"],
		breaks: (load) => {
			const loaded = new WeakSet<object>();
			replace(mailboxes(load), "deliver", (deliver) => (mailbox, data) => {
				if (!loaded.has(mailbox)) mailbox.receive([]);
				loaded.add(mailbox);
				return deliver(mailbox, data);
			});
		},
	},
	{
		name: "a save takes out of the inbox what has come since",
		rules: ["9.9"],
		breaks: writesRecord((wanted, before) => {
			const isTaken = inboxOf(wanted).size() < inboxOf(before).size();
			return isTaken ? { ...wanted, Meta: { ...wanted.Meta, Inbox: undefined } } : wanted;
		}),
	},
	{
		name: "the answer of any write settles all messages",
		rules: ["9.10"],
		breaks: (load) => {
			replace(
				mailboxes(load),
				"acknowledge",
				(acknowledge) => (mailbox) => acknowledge(mailbox, mailbox.heldIds()),
			);
		},
	},
	{
		name: "a transaction's prepare leaves the data as they were stored",
		rules: ["9.11"],
		breaks: writesRecord((wanted, before) => {
			const isPrepare = wanted.Pending !== undefined && before !== undefined && before.Pending === undefined;
			return isPrepare ? { ...wanted, Data: before.Data } : wanted;
		}),
	},
	{
		name: "a message that cannot be applied is dropped",
		rules: ["9.13"],
		breaks: onDelivery((deliver, waiting) => {
			const { data, taken, refused } = deliver(waiting);
			return { data, taken: [...taken, ...refused], refused: [] };
		}),
	},
	{
		name: "a restore wipes the messages that still waited",
		rules: ["9.14"],
		breaks: onTransforms((transform) => (value, info) => {
			const [wanted] = transform(value, info);
			const isRestore = isRecord(value) && isRecord(wanted) && wanted.Meta.RestoreIds !== value.Meta.RestoreIds;
			return transform(isRestore ? { ...value, Meta: { ...value.Meta, Inbox: undefined } } : value, info);
		}),
	},
	{
		name: "nobody hears that a message has come",
		rules: ["9.15"],
		breaks: (load) => {
			replace(classOf<Handoff>(load, "src/handoff/handoff", "Handoff"), "hint", () => () => {});
		},
	},
	{
		name: "a tail does not name the messages whose effect it has",
		rules: ["9.16"],
		breaks: (load) => {
			const builder = classOf<TailBuilder>(load, "src/session/writes/tailBuilder", "TailBuilder");
			replace(
				builder,
				"tailOf",
				(tailOf) => (owner, now, isReleaseLogged) =>
					tailOf(owner, { ...now, messages: undefined }, isReleaseLogged),
			);
		},
	},
	{
		name: "a message of a transaction counts before that is committed",
		rules: ["10.1"],
		breaks: writesRecord((wanted) => {
			const { Inbox } = wanted.Meta;
			return { ...wanted, Meta: { ...wanted.Meta, Inbox: Inbox?.map((each) => ({ ...each, Tx: undefined })) } };
		}),
	},
	{
		name: "whoever meets a message of a transaction does not ask for the outcome",
		rules: ["10.2"],
		breaks: onDelivery((deliver, waiting) => deliver(waiting.filter(({ Tx }) => Tx === undefined))),
	},
	{
		name: "a marker goes before the messages of its transaction are freed",
		rules: ["10.3"],
		breaks: (load) => {
			replace(classOf<Messenger<object>>(load, "src/message/messenger", "Messenger"), "settle", () => () => true);
		},
	},
	{
		name: "a committed transaction forgets the id that the game has given",
		rules: ["10.5"],
		breaks: writesRecord((wanted) => {
			const { Pending } = wanted;
			return Pending === undefined ? wanted : { ...wanted, Pending: { ...Pending, Once: undefined } };
		}),
	},
];

function isKnown(value: unknown, id: string): boolean {
	if (!isRecord(value)) return false;
	return value.Meta.MessageIds?.includes(id) === true || inboxOf(value).some(({ Id }) => Id === id);
}
