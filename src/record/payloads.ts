import { Admission, Refused } from "../data/check/storable";
import { hasEnvelope, withoutRequests, withRequests } from "./openRequests";
import { Attachments, Codec, Unpacked, withCarried } from "./payload";

const NONE: Attachments = table.freeze({});

interface Parts extends Unpacked {
	/** What the codec has packed: the data with their open requests. Left out if that is the payload, which is its key. */
	readonly stored?: object;
}

/**
 * Remembers the parts of a driver's payloads, so that none is decoded twice. Without a codec and open requests, a payload is
 * the game's data. Nothing here yields.
 */
export class Payloads {
	/** True for a payload that is its own data: as a value here, it would never be collected. */
	private readonly parts = new WeakMap<object, Parts | true>();
	/** Most drivers never have any, and need not look. */
	private hasParts = false;

	public constructor(
		private readonly admission: Admission,
		private readonly codec: Codec | undefined,
	) {}

	/** The game's data in a payload that was made or opened here. Any other value is returned as it is. */
	public dataOf<V>(payload: V): V {
		const known = this.hasParts ? this.parts.get(payload as object) : undefined;
		return typeIs(known, "table") ? (known.data as V) : payload;
	}

	public attachedTo(payload: unknown): Attachments {
		const known = this.hasParts ? this.parts.get(payload as object) : undefined;
		return typeIs(known, "table") ? known.attached : NONE;
	}

	/** Whether {@link close} would return the data themselves, and need not be called. */
	public isBare(data: object, before: unknown, attached = this.attachedTo(before)): boolean {
		return this.codec === undefined && attached.CKEscrow === undefined && !hasEnvelope(data);
	}

	/** A record's `Data` as a load begins with them: without what has ended with the last lock. */
	public open(found: unknown): unknown {
		const { codec } = this;
		if (!typeIs(found, "table") || (codec === undefined && !hasEnvelope(found))) return found;
		const payload = codec !== undefined ? withCarried(found, undefined) : found;
		const stored = codec?.unpack(payload).data ?? payload;
		this.admission.allowGaps(stored, payload);
		const { data, requests } = withoutRequests(stored);
		return this.remember(payload, stored, { data, attached: { CKEscrow: requests } });
	}

	/** The admitted payload of admitted data. It keeps the attachments of `before`, unless `attached` replaces them. */
	public close(data: object, before: unknown, attached?: Attachments): { readonly payload: object } | Refused {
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
		const admitted = payload !== data ? this.admission.admit(payload, "data", before) : undefined;
		return admitted?.ok === false ? admitted : { payload: this.remember(payload, stored, parts) };
	}

	/** Data as a record is to have them, unchecked. */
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
