import { storedSize } from "../../backend/throughput";
import { BatonError } from "../../errors";
import { Platform } from "../../platform/platform";
import { err, ok, Result } from "../../result";
import { noYield } from "../../util/noYield";
import { DataGate, GatedData } from "../dataGate";
import { DeepReadonly } from "../../data/deepReadonly";
import { Admission } from "../../data/check/storable";
import { Delivered, isKept } from "./inbox";
import { detached, writableCopy } from "../../data/copies";
import { warnOnce } from "../../util/warnings";
import { StoredMessage, StoredRecord } from "../types";

/** Largest message, in bytes of its JSON text. */
const MESSAGE_BYTES = 4096;
/** The other parts of a stored message, in bytes: its id, its name, its transaction. */
const FRAME_BYTES = 200;

/** A message with any other field is for a newer version of Baton. */
const FIELDS = new Set(["Id", "Name", "Value", "Tx"]);

/** `recipient` is the open profile whose data these are, if there is one. */
type Apply = (data: object, message: unknown, recipient?: object) => object;

/** What messages make of a driver's data. */
export interface Delivery<T extends object> extends Delivered {
	readonly data: DeepReadonly<T>;
	/** Those that could not be applied. They wait, and the next load tries them again. */
	readonly refused: ReadonlyArray<StoredMessage>;
}

/** The data of a record. `taken` are the messages without which they would be refused. */
export type Opened<T extends object> = GatedData<T> & Pick<Delivered, "taken">;

/** The kinds of messages that a driver knows, and what each does to a player's data. */
export class MessageRules<T extends object> {
	/** Called with a message of a transaction that a record still holds: its sender may have crashed. Does not yield. */
	public onBound: (key: string, message: StoredMessage) => void = () => {};
	/** Called with a message that a record keeps for somebody else. Does not yield. */
	public onKept: (key: string, message: StoredMessage) => void = () => {};
	private readonly kinds = new Map<string, Apply>();
	private readonly admission: Admission;

	public constructor(
		private readonly gate: DataGate<T>,
		private readonly platform: Platform,
	) {
		this.admission = new Admission(MESSAGE_BYTES, (value) => storedSize(platform.http, value));
	}

	/** Adds a kind of messages; false if there is one of this name. Does not yield. */
	public define(name: string, apply: (data: never, message: never, recipient: never) => object): boolean {
		if (this.kinds.has(name)) return false;
		this.kinds.set(name, apply as Apply);
		return true;
	}

	/** Checks what a message carries, and returns a frozen copy. Errors: `invalid_data`. Does not yield. */
	public admit(key: string, store: string, value: unknown): Result<unknown> {
		if (value === undefined) return ok(undefined);
		const copy = detached(value);
		const admitted = this.admission.admit(copy, "message");
		if (admitted.ok) return ok(copy);
		const message = `Baton: a message to "${key}" in store "${store}" was not sent: ${admitted.path} ${admitted.reason}.`;
		return err(new BatonError("invalid_data", message, { store, key, path: admitted.path }));
	}

	/** The size of a stored message at most, in bytes. Does not yield. */
	public bytesOf({ Value }: StoredMessage): number {
		if (Value === undefined) return FRAME_BYTES;
		return FRAME_BYTES + math.min(storedSize(this.platform.http, Value), MESSAGE_BYTES);
	}

	/**
	 * Applies messages to the data of `key`, in their order. Those that this server does not know wait, and so do those
	 * whose function fails and those of a transaction that is not known to be committed. Later ones go past them. Pure, but
	 * that the first failure of each is warned about. Does not yield.
	 */
	public deliver(
		key: string,
		data: DeepReadonly<T>,
		waiting: ReadonlyArray<StoredMessage>,
		recipient?: object,
	): Delivery<T> {
		let current = data;
		const taken = new Array<StoredMessage>();
		const refused = new Array<StoredMessage>();
		for (const message of waiting) {
			if (message.Tx !== undefined) {
				this.onBound(key, message);
				continue;
			}
			if (isKept(message)) {
				this.onKept(key, message);
				continue;
			}
			const applied = this.apply(key, current, message, recipient);
			if (applied === undefined) {
				refused.push(message);
			} else {
				current = applied;
				taken.push(message);
			}
		}
		return { data: current, taken, refused };
	}

	/** The data of a record, with the effect of the messages that wait there. Errors: those of `gate.fromRecord`. */
	public dataOf(key: string, record: StoredRecord): Result<Delivery<T>> {
		const opened = this.open(key, record);
		if (!opened.success) return opened;
		const { data, taken } = opened.value;
		const delivery = this.deliver(
			key,
			data,
			(record.Meta.Inbox ?? []).filter((each) => !taken.includes(each)),
		);
		return ok(taken.isEmpty() ? delivery : { ...delivery, taken: [...taken, ...delivery.taken] });
	}

	/**
	 * As `gate.fromRecord`. Data that it refuses get the waiting messages, in order, until they pass: support's edit has to
	 * reach the records that need it most. If they never pass, no message is taken. Does not yield.
	 */
	public open(key: string, record: StoredRecord): Result<Opened<T>> {
		const taken = new Array<StoredMessage>();
		const gated = this.gate.fromRecord(key, record, (refused, admit) => {
			let data = refused;
			for (const message of record.Meta.Inbox ?? []) {
				const kind = message.Tx === undefined ? this.kindOf(message) : undefined;
				if (kind === undefined) continue;
				const ran = this.run(kind, data as object, message.Value);
				if (!ran.ok || !typeIs(ran.value, "table")) continue;
				data = ran.value;
				taken.push(message);
				const admitted = admit(data);
				if (admitted.success) return admitted.value;
			}
		});
		return gated.success ? ok({ ...gated.value, taken }) : gated;
	}

	private run(kind: Apply, data: object, value: unknown, recipient?: object) {
		// The function may put the message into its draft and change it there, and may run again.
		return noYield(
			() => kind(this.gate.forGame(data), writableCopy(value), recipient),
			this.platform.task.cancel,
			true,
		);
	}

	private kindOf(message: StoredMessage): Apply | undefined {
		for (const [field] of pairs(message as object as Map<string, unknown>))
			if (!FIELDS.has(field)) return undefined;
		return this.kinds.get(message.Name);
	}

	private apply(
		key: string,
		data: DeepReadonly<T>,
		message: StoredMessage,
		recipient?: object,
	): DeepReadonly<T> | undefined {
		const { Name, Value } = message;
		const kind = this.kindOf(message);
		if (kind === undefined) return undefined;
		const ran = this.run(kind, data, Value, recipient);
		if (!ran.ok) return this.refuse(key, Name, `its function ${ran.yielded ? "yielded" : `threw: ${ran.message}`}`);
		const filled = this.gate.filled(ran.value);
		const admitted = filled.success ? this.gate.admit(key, filled.value, data, undefined, kind) : filled;
		return admitted.success ? admitted.value : this.refuse(key, Name, admitted.error.message);
	}

	private refuse(key: string, name: string, why: string): undefined {
		const what = `the message "${name}" to "${key}"`;
		warnOnce(
			this.platform,
			"message_failed",
			`Baton: ${what} cannot be applied. It waits for a version of the game that can do it: ${why}`,
			{ store: this.gate.options.name, key },
			`${what} in ${this.gate.options.name}`,
		);
	}
}
