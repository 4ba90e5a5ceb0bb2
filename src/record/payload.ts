import { escapeOdd, unescapeOdd } from "../data/oddValues";
import { OpenRequests } from "./openRequests";

// A *payload* is the game's data plus *attachments*: extra fields that must be stored atomically with it. Saves, the
// log and commits treat a payload as opaque. A codec builds it, and removes the attachments before the game sees the
// data.

/**
 * A session's changes to the fields that a ProfileStore or ProfileService record has outside `Data`. They are saved and
 * logged together with the data. Applying them is idempotent.
 */
export interface Carried {
	readonly UserIds?: ReadonlyArray<number>;
	readonly RobloxMetaData?: object;
	readonly MetaTags?: object;
	/** Ids of the `GlobalUpdates` to remove. */
	readonly Cleared?: ReadonlyArray<number>;
	/** Ids of ProfileService's `GlobalUpdates` to mark as locked. */
	readonly Locked?: ReadonlyArray<number>;
}

/** The fields that Baton stores atomically with the game's data, by name. */
export interface Attachments {
	/** The session's changes to ProfileStore's fields outside `Data`. They are dropped when its lock is released. */
	readonly CKCarried?: Carried;
	/**
	 * The open escrow requests. They outlast the session, so they are stored inside `Data`, and codecs treat them as
	 * data.
	 */
	readonly CKEscrow?: OpenRequests;
}

/**
 * The payload for data that is an array. An array cannot have a named field, so `CKCarried.List` contains the array
 * instead.
 */
interface Wrapped {
	readonly CKCarried?: Carried & { readonly List?: object };
}

const FIELDS = new Set<unknown>(["CKCarried"] satisfies Array<keyof Attachments>);
const QUOTE = "'";

/** The game's data, and the extra fields that Baton stores with it. */
export interface Unpacked {
	readonly data: object;
	readonly attached: Attachments;
}

/**
 * Combines the game's data with Baton's extra fields into one table, and splits it again. `unpack` reverses `pack` for
 * all storable data. Both are pure, and reuse unchanged tables.
 */
export interface Codec {
	/** `before` is an earlier payload and its data. Tables that the new data shares with it are not traversed again. */
	readonly pack: (parts: Unpacked, before?: { readonly payload: object; readonly data: object }) => object;
	readonly unpack: (payload: object) => Unpacked;
}

type Fields = Map<unknown, unknown>;

/**
 * Returns true if a game's field is named like one of Baton's extra fields, plus any number of quotes. Such a name is
 * escaped with one more quote.
 */
function clashes(name: unknown): name is string {
	return typeIs(name, "string") && FIELDS.has(name.match("^(CK%a+)'*$")[0]);
}

/**
 * Returns a copy of `source` without the fields whose names collide with Baton's, and those names. The copy is
 * undefined if there are none.
 */
function split(source: object): [fields: Fields | undefined, names: Array<string>] {
	const names = new Array<string>();
	for (const [name] of source as Fields) if (clashes(name)) names.push(name);
	if (names.isEmpty()) return [undefined, names];
	const fields = table.clone(source as Fields);
	for (const name of names) fields.delete(name);
	return [fields, names];
}

function attach({ data, attached }: Unpacked): object {
	if (1 in data) return withCarried(data, attached.CKCarried);
	const [others, names] = split(data);
	if (others === undefined && next(attached)[0] === undefined) return data;
	const payload = others ?? table.clone(data as Fields);
	for (const name of names) payload.set(name + QUOTE, (data as Fields).get(name));
	for (const [name, value] of attached as Fields) payload.set(name, value);
	return payload;
}

function detach(payload: object): Unpacked {
	const list = listIn(payload);
	if (list !== undefined) return { data: list, attached: { CKCarried: carriedIn(payload) } };
	const [data, names] = split(payload);
	const attached: Fields = new Map();
	for (const name of names) {
		const value = (payload as Fields).get(name);
		if (FIELDS.has(name)) attached.set(name, value);
		else data!.set(name.sub(1, -2), value);
	}
	return { data: data ?? payload, attached: attached as Attachments };
}

/** The codec for the drop-ins. It escapes no values, since their snapshots already encode NaN, infinity and gaps. */
export const FIELD_CODEC: Codec = { pack: attach, unpack: detach };

/** The codec for a driver with `shareWith`. It also escapes NaN, infinity and array gaps. */
export const SHARED_CODEC: Codec = {
	pack: ({ data, attached }, before) =>
		attach({
			data: escapeOdd(
				data,
				before?.data,
				before !== undefined ? detach(before.payload).data : undefined,
			) as object,
			attached: escapeOdd(attached) as Attachments,
		}),
	unpack: (payload) => unescapeOdd(detach(payload)) as Unpacked,
};

/**
 * Returns `payload` with its changes to ProfileStore's other fields (`CKCarried`) replaced or removed. Their values
 * must already be escaped. Pure.
 */
export function withCarried(payload: object, CKCarried: Carried | undefined): object {
	const List = 1 in payload ? payload : listIn(payload);
	if (List !== undefined) return CKCarried !== undefined ? { CKCarried: { ...CKCarried, List } } : List;
	return carriedIn(payload) === CKCarried ? payload : { ...payload, CKCarried };
}

/** Returns the changes to ProfileStore's other fields that `payload` carries, with their values still escaped. Pure. */
export function carriedIn(payload: object): Carried | undefined {
	const { CKCarried } = payload as Wrapped;
	return listIn(payload) !== undefined ? ({ ...CKCarried, List: undefined } as Carried) : CKCarried;
}

/**
 * Returns the game's array if `payload` is {@link Wrapped}, and undefined otherwise. Only the array is stored, never
 * the wrapper. Pure.
 */
export function listIn(payload: object): object | undefined {
	const { CKCarried } = payload as Wrapped;
	return typeIs(CKCarried, "table") ? CKCarried.List : undefined;
}
