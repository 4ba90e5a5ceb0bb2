import { withoutMessages } from "../../../src/record/inbox/inbox";
import { hasRoomFor, isAmong, messageId, withIds } from "../../../src/record/inbox/messageIds";
import { SendDecision, SendRequest, sendTo, SentMessage, withdraw } from "../../../src/record/inbox/sendTo";
import { StoredMessage, StoredRecord } from "../../../src/record/types";
import { ok } from "../../../src/result";
import { must, same } from "../assertions";
import { claim, lock, record } from "./records";

/** Store time of all that is sent here, and of the record's last write. */
const NOW = 1000;

function message(id: string, fields: Partial<SentMessage> = {}): SentMessage {
	return { Id: `${NOW}~${id}`, Name: "add", Value: 1, ...fields };
}

/** Adds the values of all messages that wait for no transaction, and that are not "bad". */
function deliver({ Data, Meta }: StoredRecord) {
	const taken = (Meta.Inbox ?? []).filter(({ Tx, Name }) => Tx === undefined && Name !== "bad");
	const { n } = Data as { readonly n: number };
	return ok({ data: { n: n + taken.reduce((sum, { Value }) => sum + (Value as number), 0) }, taken });
}

function request(messages: ReadonlyArray<SentMessage>, fields: Partial<SendRequest> = {}): SendRequest {
	return { claim: claim(), defaults: { n: 0 }, migrations: [], messages, bytesOf: () => 100, deliver, ...fields };
}

function sent(
	value: unknown,
	messages: ReadonlyArray<SentMessage>,
	fields?: Partial<SendRequest>,
	updated = NOW - 100,
) {
	const decision: SendDecision = sendTo(value, updated, request(messages, fields));
	if (decision.keep !== undefined) error(`it is kept: ${decision.keep}`, 2);
	const { n } = decision.record.Data as { readonly n: number };
	const { Inbox = [], MessageIds = [] } = decision.record.Meta;
	return { ...decision, n, waits: Inbox.size(), ids: MessageIds.size(), said: decision.outcomes.join(" ") };
}

function ids(count: number, sentAt = NOW, isMade = true): Array<string> {
	const all = new Array<string>();
	for (let index = 0; index < count; index++) all.push(messageId(sentAt, `${sentAt} ${index}`, isMade));
	return all;
}

export = () => {
	describe("sending a message to a record", () => {
		it("rules 9.2, 9.3: applies it immediately to an unlocked record, and creates the record if it is missing", () => {
			const free = sent(record(), [message("a"), message("b")]);
			same([free.n, free.waits, free.ids, free.said].join(" "), "3 0 2 applied applied", "a free record");
			same(sent(undefined, [message("a")]).n, 1, "a new record");
		});

		it("rule 9.3: queues it if the record is locked, has an unfinished commit or has different migrations", () => {
			const pending = { Id: "tx", Data: { n: 9 }, Migrations: [], JobId: "S1" };
			const busy: ReadonlyArray<StoredRecord> = [
				record({ Lock: lock() }),
				record({ Lock: lock({ Tx: true }) }),
				record({ Pending: pending }),
				record({}, { PendingTransaction: { Key: "CKTxn_1", Token: "t" } }),
				record({}, { Migrations: ["newer"] }),
			];
			for (const value of busy) {
				const { n, waits, said, write } = sent(value, [message("a")]);
				same([n, waits, said].join(" "), "1 1 queued", "a busy record");
				must(write?.Lock === value.Lock && write?.Meta.Turn === 1, "the lock or the turn has changed");
			}
			// Nor does a server with a migration migrate an older record.
			same(sent(record(), [message("a")], { migrations: ["newer"] }).said, "queued", "an older record");
		});

		it("rule 9.3: queues it for 60 s after a release, and after that applies it and stops that session from resuming", () => {
			const released = record({}, { ReleasedToken: "t1" });
			const early = sent(released, [message("a")], {}, NOW - 60);
			same(
				[early.said, early.record.Meta.ReleasedToken ?? "none"].join(" "),
				"queued t1",
				"soon after a release",
			);
			const late = sent(released, [message("a")], {}, NOW - 61);
			same(
				[late.said, late.record.Meta.ReleasedToken ?? "none"].join(" "),
				"applied none",
				"a minute after a release",
			);
		});

		it("rule 9.2: writes nothing if a message with that id is already applied or queued", () => {
			const known = record({}, { MessageIds: [`${NOW}~a`] });
			const again = sent(known, [message("a")]);
			must(again.write === undefined && again.said === "applied", "it was applied again");
			const waiting = record({ Lock: lock() }, { Inbox: [message("a")] });
			const twice = sent(waiting, [message("a")]);
			must(twice.write === undefined && twice.said === "queued", "it waits twice");
			// Two servers send the same id of the game at different times.
			const given = record({}, { MessageIds: [`${NOW - 90}=gift`] });
			must(sent(given, [message("", { Id: `${NOW}=gift` })]).write === undefined, "the gift counts twice");
		});

		it("rule 9.7: returns full if the inbox would exceed 50 messages or 16 KB", () => {
			const held = record({ Lock: lock() });
			const all = ids(51).map((Id) => message("", { Id }));
			const many = sent(held, all);
			same([many.waits, many.outcomes[49], many.outcomes[50]].join(" "), "50 queued full", "51 messages");
			const large = sent(held, all, { bytesOf: () => 4000 });
			same([large.waits, large.outcomes[3], large.outcomes[4]].join(" "), "4 queued full", "20 KB");
		});

		it("rule 9.6: returns full if the record has 200 message ids from the last ten minutes", () => {
			const full = record({}, { MessageIds: ids(200) });
			same(sent(full, [message("a")]).said, "full", "the 201st");
			const old = record({}, { MessageIds: ids(200, NOW - 600) });
			same(sent(old, [message("a")]).said, "applied", "the 201st, ten minutes later");
		});

		it("rule 9.13: queues a message that cannot be applied, and still applies later ones", () => {
			const { n, waits, said } = sent(record(), [message("a", { Name: "bad" }), message("b")]);
			same([n, waits, said].join(" "), "2 1 queued applied", "a bad one and a good one");
		});

		it("rules 10.1, 10.3: queues a transaction's message until the commit, and then applies it only once", () => {
			const bound = message("a", { Tx: "tx" });
			const waiting = sent(record(), [bound]);
			same([waiting.n, waiting.said].join(" "), "1 queued", "a bound one");
			const freed = sent(waiting.record, [{ ...bound, isCommitted: true }]);
			same([freed.n, freed.waits, freed.said].join(" "), "2 0 applied", "a freed one");
			must(sent(freed.record, [{ ...bound, isCommitted: true }]).write === undefined, "it was freed twice");
			must(sent(record(), [{ ...bound, isCommitted: true }]).write === undefined, "it was made anew");
			const { Inbox } = sent(record({ Lock: lock() }), [bound]).record.Meta;
			const held = sent(record({ Lock: lock() }, { Inbox }), [{ ...bound, isCommitted: true }]);
			must(held.record.Meta.Inbox![0].Tx === undefined, "it still waits for its transaction");
		});
	});

	describe("withdrawing an aborted transaction's message", () => {
		it("rule 10.2: removes a message from the inbox only if it waits for the given transaction", () => {
			const stored = (Tx?: string) => record({}, { Inbox: [message("a", { Tx })] });
			same(withdraw(stored("tx"), message("a", { Tx: "tx" })).write?.Meta.Inbox, undefined, "the inbox");
			for (const [value] of [[stored()], [stored("other")], [record()], [undefined], ["no record"]]) {
				must(withdraw(value, message("a", { Tx: "tx" })).write === undefined, "it took another one");
			}
		});
	});

	describe("saving the messages that a session has applied", () => {
		it("rule 9.9: removes the given messages from the inbox, and records the ids of those that were there", () => {
			const Inbox: ReadonlyArray<StoredMessage> = [message("a"), message("b"), message("c")];
			const { Meta } = withoutMessages(record({}, { Inbox, MessageIds: ["900~z"] }), [`${NOW}~b`, `${NOW}~x`]);
			same(Meta.Inbox!.map(({ Id }) => Id).join(" "), `${NOW}~a ${NOW}~c`, "what is left");
			same(Meta.MessageIds!.join(" "), `900~z ${NOW}~b`, "what is known");
			const none = record({}, { Inbox });
			must(withoutMessages(none, [`${NOW}~x`]) === none, "it changed a record without the message");
		});
	});

	describe("the ids of messages", () => {
		it("match regardless of send time, and a game's id never matches a generated one", () => {
			must(isAmong("5=a", ["900=b", "900=a"]), "it does not find the id of another time");
			must(!isAmong("5=a", ["900~a", "5=ab"]), "it takes another id for it");
		});

		it("rule 9.6: are dropped after ten minutes if generated, and only beyond 200 if the game chose them", () => {
			same(withIds(ids(5, 300), ["900~a"]).join(" "), "900~a", "after ten minutes");
			same(withIds(ids(5, 301), ["900~a"]).size(), 6, "before");
			const given = withIds(ids(200, 1, false), ["900~a"]);
			same(
				[given.size(), given.includes("1=1 0"), given.includes("1=1 1")].join(" "),
				"200 false true",
				"the game's",
			);
			// A younger one never goes.
			same(withIds(ids(200, 899), ["900~a"]).size(), 201, "200 young ones and one more");
		});

		it("rule 9.6: are limited to 200 per record in ten minutes", () => {
			must(hasRoomFor("900~a", ids(199, 899)), "no room beside 199");
			must(!hasRoomFor("900~a", ids(200, 301)), "room beside 200");
			must(hasRoomFor("900~a", ids(200, 300)), "no room beside old ones");
		});
	});
};
