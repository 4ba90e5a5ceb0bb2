import { Admission, Refused } from "../data/check/storable";
import { Attachments, Codec, Unpacked, withCarried } from "./payload";

const NONE: Attachments = table.freeze({});

/**
 * Remembers the parts of a driver's payloads, so that none is decoded twice. Without a codec, a payload is the game's data.
 * Nothing here yields.
 */
export class Payloads {
	/** True for a payload that is its own data: as a value here, it would never be collected. */
	private readonly parts = new WeakMap<object, Unpacked | true>();

	public constructor(
		private readonly admission: Admission,
		private readonly codec: Codec | undefined,
	) {}

	/** The game's data in a payload that was made or opened here. Any other value is returned as it is. */
	public dataOf<V>(payload: V): V {
		const known = this.codec !== undefined ? this.parts.get(payload as object) : undefined;
		return typeIs(known, "table") ? (known.data as V) : payload;
	}

	public attachedTo(payload: unknown): Attachments {
		const known = this.parts.get(payload as object);
		return typeIs(known, "table") ? known.attached : NONE;
	}

	/** A record's `Data` as a load begins with them: without what has ended with the last lock. */
	public open(stored: unknown): unknown {
		if (this.codec === undefined || !typeIs(stored, "table")) return stored;
		const payload = withCarried(stored, undefined);
		const parts = this.codec.unpack(payload);
		this.admission.allowGaps(parts.data, payload);
		return this.remember(payload, parts);
	}

	/** The admitted payload of admitted data. It keeps the attachments of `before`, unless `attached` replaces them. */
	public close(data: object, before: unknown, attached?: Attachments): { readonly payload: object } | Refused {
		const { codec, admission } = this;
		if (codec === undefined) return { payload: data };
		const was = this.parts.has(before as object)
			? { payload: before as object, data: this.dataOf(before as object) }
			: undefined;
		const parts: Unpacked = { data, attached: attached ?? this.attachedTo(before) };
		const payload = was?.data === data && attached === undefined ? was.payload : codec.pack(parts, was);
		const admitted = payload !== data ? admission.admit(payload, "data", before) : undefined;
		return admitted?.ok === false ? admitted : { payload: this.remember(payload, parts) };
	}

	/** Data as a record is to have them, unchecked. */
	public packed(data: object): object {
		return this.codec?.pack({ data, attached: NONE }) ?? data;
	}

	private remember(payload: object, parts: Unpacked): object {
		this.parts.set(payload, parts.data === payload || parts);
		return payload;
	}
}
