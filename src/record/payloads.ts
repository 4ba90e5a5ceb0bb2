import { InvalidValue, Validator } from "../data/check/storable";
import { hasEnvelope, withoutRequests, withRequests } from "./openRequests";
import { Attachments, Codec, Unpacked, withCarried } from "./payload";

const NONE: Attachments = table.freeze({});

interface Parts extends Unpacked {
	/**
	 * The game's data with its open escrow requests, before the codec packs it. Omitted if that is the payload itself,
	 * since an entry of `parts` that refers to its own weak key is never garbage-collected.
	 */
	readonly stored?: object;
}

/**
 * Builds a driver's *payloads*, which are the game's data plus Baton's extra fields, and caches their parts so that
 * none is decoded twice. No method yields.
 *
 * Invariant: without a codec or open escrow requests, a payload is the same table as the game's data.
 */
export class Payloads {
	/**
	 * The decoded parts of each payload. An entry is `true` if the payload is just the game's data, since an entry that
	 * refers to its own weak key is never garbage-collected.
	 */
	private readonly parts = new WeakMap<object, Parts | true>();
	/** False until `parts` has an entry. Most drivers never have one, and can skip the lookup. */
	private hasParts = false;

	public constructor(
		private readonly validator: Validator,
		private readonly codec: Codec | undefined,
	) {}

	/**
	 * Returns the game's data from a payload that this object has built or opened. Returns any other value unchanged.
	 */
	public dataOf<V>(payload: V): V {
		const known = this.hasParts ? this.parts.get(payload as object) : undefined;
		return typeIs(known, "table") ? (known.data as V) : payload;
	}

	public attachedTo(payload: unknown): Attachments {
		const known = this.hasParts ? this.parts.get(payload as object) : undefined;
		return typeIs(known, "table") ? known.attached : NONE;
	}

	/** Returns true if `data` needs no extra fields or encoding, so that {@link close} can be skipped. */
	public isBare(data: object, before: unknown, attached = this.attachedTo(before)): boolean {
		return this.codec === undefined && attached.CKEscrow === undefined && !hasEnvelope(data);
	}

	/**
	 * Returns the payload for a loaded record's `Data`. It keeps the open escrow requests, but drops `CKCarried`, which
	 * belongs to the previous session.
	 */
	public open(found: unknown): unknown {
		const { codec } = this;
		if (!typeIs(found, "table") || (codec === undefined && !hasEnvelope(found))) return found;
		const payload = codec !== undefined ? withCarried(found, undefined) : found;
		const stored = codec?.unpack(payload).data ?? payload;
		this.validator.allowGaps(stored, payload);
		const { data, requests } = withoutRequests(stored);
		return this.remember(payload, stored, { data, attached: { CKEscrow: requests } });
	}

	/**
	 * Adds Baton's extra fields to validated data, and checks the result's size. It keeps those of `before` unless
	 * `attached` is given.
	 */
	public close(data: object, before: unknown, attached?: Attachments): { readonly payload: object } | InvalidValue {
		const known = this.parts.get(before as object);
		const was =
			known !== undefined
				? { payload: before as object, data: (known !== true ? known.stored : undefined) ?? (before as object) }
				: undefined;
		const parts: Unpacked = { data, attached: attached ?? this.attachedTo(before) };
		const { CKCarried, CKEscrow } = parts.attached;
		const isSame = was !== undefined && attached === undefined && this.dataOf(before) === data;
		const stored = isSame ? was.data : withRequests(data, CKEscrow);
		const payload = isSame
			? was.payload
			: (this.codec?.pack({ data: stored, attached: { CKCarried } }, was) ?? stored);
		const validated = payload !== data ? this.validator.validate(payload, "data", before) : undefined;
		return validated?.ok === false ? validated : { payload: this.remember(payload, stored, parts) };
	}

	/** Encodes `data` for storage without extra fields, and does not validate it. */
	public packed(data: object): object {
		const stored = withRequests(data, undefined);
		return this.codec?.pack({ data: stored, attached: NONE }) ?? stored;
	}

	private remember(payload: object, stored: object, { data, attached }: Unpacked): object {
		this.hasParts = true;
		this.parts.set(
			payload,
			data === payload || { data, attached, stored: stored !== payload ? stored : undefined },
		);
		return payload;
	}
}
