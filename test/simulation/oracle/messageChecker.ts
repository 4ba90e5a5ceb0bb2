import { StoredMessage } from "../../../src/record/types";
import { Server } from "../../../kit/cloud/server";
import type { Oracle } from "./oracle";
import { KeptMessages } from "./keptMessages";
import type { RecordChecker } from "./recordChecker";
import type { Operation } from "./commitChecker";

/** The result that a message's sender got. */
export type LetterTold = "sent" | "failed" | "unknown";

/** A message of the simulated game. Its effect is its number in the data of whoever gets it. */
export interface Letter {
	readonly id: number;
	readonly key: string;
	readonly server: Server;
	/** True if the message was sent only once, and must therefore arrive in the order of the calls. */
	readonly isPlain: boolean;
	/** The transaction that sent the message. */
	readonly operation?: Operation;
	told?: LetterTold;
}

/** Where a message is. */
type Place = "bound" | "waiting" | "data";

/** Checks that every message is applied once and in order, unless its sender got an error. */
export class MessageChecker {
	public readonly all = new Array<Letter>();
	/** By key: where each message to it is. */
	private readonly places = new Map<string, ReadonlyMap<number, Place>>();
	/** By key and server: the last message that arrived outside a transaction. */
	private readonly last = new Map<string, number>();

	/** By message: the id of its transaction, once the message was seen. */
	private readonly transactions = new Map<number, string>();
	/** Transactions whose members have run again. */
	private readonly voided = new Set<string>();
	public readonly kept: KeptMessages;

	public constructor(private readonly oracle: Oracle) {
		this.kept = new KeptMessages(oracle.evidence);
	}

	/** Call this before a message is sent. */
	public begin(fields: Omit<Letter, "id" | "told">): Letter {
		const letter: Letter = { ...fields, id: this.all.size() + 1 };
		this.all.push(letter);
		return letter;
	}

	/** Call this with the sender's result. A sent message must be stored, and be in the data if the result says so. */
	public tell(letter: Letter, told: LetterTold, isApplied = false): void {
		const { id, key } = letter;
		letter.told = told;
		const place = this.placeOf(letter);
		this.oracle.count(`letter ${told}`);
		if (told === "sent" && (place === undefined || (isApplied && place !== "data")))
			this.oracle.broken(key, `letter ${id} was called ${isApplied ? "applied" : "sent"}, and is not`);
		if (told === "failed" && place !== undefined && place !== "bound")
			this.oracle.broken(key, `letter ${id} was called failed, and is sent`);
	}

	/** Whether somebody may find these letters: if `isNow`, all that the record's data have, and others that wait there. */
	public expectShown(key: string, shown: ReadonlyArray<number>, who: string, isNow = true): void {
		const places = this.places.get(key);
		if (new Set(shown).size() !== shown.size()) this.oracle.broken(key, `${who} sees a letter twice`);
		for (const id of shown) {
			if (places?.get(id) === undefined) this.oracle.broken(key, `${who} sees letter ${id}, which is not stored`);
		}
		for (const [id, place] of places ?? new Map<number, Place>()) {
			if (isNow && place === "data" && !shown.includes(id))
				this.oracle.broken(key, `${who} does not see letter ${id}`);
		}
	}

	/** Checks what one stored write has done to a record's messages (rules 9.1, 9.5 and 10.2). */
	public judge({ key, record, view, taken }: RecordChecker, writer: string | undefined): void {
		const letters = view?.letters ?? [];
		const inbox = this.withoutVoided(key, this.kept.sort(key, record?.Meta.Inbox ?? []));
		const before = this.places.get(key) ?? new Map<number, Place>();
		if (before.isEmpty() && letters.isEmpty() && inbox.isEmpty()) return;
		const now = new Map<number, Place>();
		// A load takes a lock without applying what waits: only a tail brings more.
		const isTakeover = taken !== undefined && record?.Lock !== undefined && record.Lock.Tx !== true;
		for (const id of letters) {
			if (now.has(id)) this.oracle.broken(key, `letter ${id} counts twice`);
			now.set(id, "data");
			if (before.get(id) !== "data") this.applied(id, key, before.get(id), writer, isTakeover);
		}
		for (const message of inbox) {
			const id = message.Value as number;
			if (now.has(id)) this.oracle.broken(key, `letter ${id} waits, and counts already`);
			now.set(id, message.Tx !== undefined ? "bound" : "waiting");
			if (message.Tx !== undefined) this.judgeBound(message, key);
			else if (before.get(id) === "bound") this.freed(id, key, writer);
		}
		this.places.set(key, now);
		for (const [id, place] of before) {
			if (now.has(id)) continue;
			if (place !== "bound") this.oracle.broken(key, `letter ${id} is lost`);
			else if (this.hasCommitted(id))
				this.oracle.broken(key, `letter ${id} was taken back, and its transaction is committed`);
			else if (this.all[id - 1].server.name !== writer) this.oracle.count("payment taken back by another server");
		}
	}

	/** The records that hold a message of a transaction. */
	public waitingFor(tx: string, checkers: ReadonlyArray<RecordChecker>): ReadonlyArray<RecordChecker> {
		return checkers.filter(({ record }) => record?.Meta.Inbox?.some(({ Tx }) => Tx === tx) === true);
	}

	/** Whether a message still waits for its transaction, or with its sender. */
	public hasBound(): boolean {
		for (const [, places] of this.places) for (const [, place] of places) if (place === "bound") return true;
		return !this.kept.waiting.isEmpty();
	}

	/** Call this at the end. Checks that sent messages have arrived, and that nothing is left of cancelled ones. */
	public judgeEnd(): void {
		for (const [key, ids] of this.kept.waiting) this.oracle.broken(key, `letter ${ids[0]} is still kept`);
		for (const letter of this.all) {
			const { id, key, told, operation } = letter;
			const place = this.placeOf(letter);
			if (place === "waiting") this.oracle.count("letter still waits");
			if (place === "bound") this.oracle.broken(key, `letter ${id} still waits for its transaction`);
			if (this.kept.isOwed(id)) this.oracle.count("letter kept by its sender");
			const isWanted = told === "sent" || this.kept.isOwed(id) || this.hasCommitted(id);
			const isUnwanted = told === "failed" || operation?.told === "failed";
			if (isWanted && place === undefined) this.oracle.broken(key, `letter ${id} was sent, and has never come`);
			if (isUnwanted && place !== undefined) this.oracle.broken(key, `letter ${id} was not sent, and has come`);
		}
	}

	/** A transaction that runs again sends its message again. The failed run's copy must never be committed. */
	private withoutVoided(key: string, inbox: ReadonlyArray<StoredMessage>): ReadonlyArray<StoredMessage> {
		for (const { Value, Tx } of inbox) {
			const id = Value as number;
			const earlier = this.transactions.get(id);
			if (Tx === undefined || earlier === undefined || earlier === Tx || this.voided.has(Tx)) continue;
			this.voided.add(this.hasCommitted(id) ? Tx : earlier);
		}
		return inbox.filter(({ Value, Tx }) => {
			if (Tx === undefined || !this.voided.has(Tx)) return true;
			if (this.oracle.evidence.decisionOf(Tx) === "committed")
				this.oracle.broken(key, `letter ${Value} is committed twice`);
			return false;
		});
	}

	private hasCommitted(id: number): boolean {
		const tx = this.transactions.get(id);
		return tx !== undefined && this.oracle.evidence.decisionOf(tx) === "committed";
	}

	private placeOf({ id, key }: Letter): Place | undefined {
		return this.places.get(key)?.get(id);
	}

	private applied(
		id: number,
		key: string,
		from: Place | undefined,
		writer: string | undefined,
		isTakeover: boolean,
	): void {
		const letter = this.all[id - 1];
		if (letter === undefined || letter.key !== key)
			return this.oracle.broken(key, `letter ${id} is none of this record`);
		if (isTakeover) this.oracle.count("letter came back after a crash");
		if (from === undefined) this.oracle.count("letter applied where nobody was");
		if (from === "bound") this.freed(id, key, writer);
		if (letter.told === "failed") this.oracle.broken(key, `letter ${id} was called failed, and comes`);
		if (!letter.isPlain) return;
		const source = `${key} ${letter.server.name}`;
		if ((this.last.get(source) ?? 0) > id)
			this.oracle.broken(key, `letter ${id} comes after a later one of its sender`);
		this.last.set(source, id);
	}

	private freed(id: number, key: string, writer: string | undefined): void {
		const { operation, server } = this.all[id - 1];
		if (writer !== server.name) this.oracle.count("payment freed by another server");
		if (operation?.told === "failed" || !this.hasCommitted(id))
			this.oracle.broken(key, `letter ${id} counts, and its transaction has failed`);
	}

	/** I8 for messages: what waits for a transaction that is committed needs its marker. */
	private judgeBound({ Value, Tx }: StoredMessage, key: string): void {
		const { evidence } = this.oracle;
		this.transactions.set(Value as number, Tx!);
		if (this.hasCommitted(Value as number) && evidence.marker(Tx!) !== "committed")
			this.oracle.broken(key, `letter ${Value} waits for a marker that has committed and is gone`);
	}
}
