import { escapeOdd, unescapeOdd } from "../data/oddValues";
import { OpenRequests } from "./openRequests";

// What has to be stored atomically with the game's data is attached to them, as a field. The result is a payload: saves,
// tails and commits carry it without looking inside. A codec makes it, and takes it apart before the game sees anything.

/** A session's changes to the fields that a shared record keeps outside `Data`. Applying them twice changes nothing. */
export interface Carried {
	readonly UserIds?: ReadonlyArray<number>;
	readonly RobloxMetaData?: object;
	readonly MetaTags?: object;
	/** Ids of the `GlobalUpdates` to remove. */
	readonly Cleared?: ReadonlyArray<number>;
	/** Ids of ProfileService's `GlobalUpdates` to mark as locked. */
	readonly Locked?: ReadonlyArray<number>;
}

/** By the names of their fields in a payload. */
export interface Attachments {
	/** Lasts as long as its session's lock. */
	readonly CKCarried?: Carried;
	/** Lasts until each is settled. So it is stored inside the data, and a codec takes it for theirs. */
	readonly CKEscrow?: OpenRequests;
}

/** A list has no room for a named field, so its payload is the attachment alone, with the list inside. */
interface Wrapped {
	readonly CKCarried?: Carried & { readonly List?: object };
}

const FIELDS = new Set<unknown>(["CKCarried"] satisfies Array<keyof Attachments>);
const QUOTE = "'";

/** The two values in a payload. */
export interface Unpacked {
	readonly data: object;
	readonly attached: Attachments;
}

/** `unpack` undoes `pack` for all storable data. Both are pure, and share every table that they need not change. */
export interface Codec {
	/** `before` may be an earlier payload with its data: what the data share with those is not walked again. */
	readonly pack: (parts: Unpacked, before?: { readonly payload: object; readonly data: object }) => object;
	readonly unpack: (payload: object) => Unpacked;
}

type Fields = Map<unknown, unknown>;

/** Whether a name is an attachment's, followed by any number of quotes. Such a field of the game gets one more. */
function clashes(name: unknown): name is string {
	return typeIs(name, "string") && FIELDS.has(name.match("^(CK%a+)'*$")[0]);
}

/** The fields of `source` that do not clash, and the names of the others. */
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

/** For data and attachments whose odd values are escaped already, as the drop-in's scans make them. */
export const FIELD_CODEC: Codec = { pack: attach, unpack: detach };

/** For data as a shared record stores them. */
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

/** A payload with other carried fields, whose odd values are escaped, or with none. Pure. */
export function withCarried(payload: object, CKCarried: Carried | undefined): object {
	const List = 1 in payload ? payload : listIn(payload);
	if (List !== undefined) return CKCarried !== undefined ? { CKCarried: { ...CKCarried, List } } : List;
	return carriedIn(payload) === CKCarried ? payload : { ...payload, CKCarried };
}

/** The carried fields of a payload, with their odd values escaped. Pure. */
export function carriedIn(payload: object): Carried | undefined {
	const { CKCarried } = payload as Wrapped;
	return listIn(payload) !== undefined ? ({ ...CKCarried, List: undefined } as Carried) : CKCarried;
}

/** The list that a payload wraps, if it does. Nothing stored has that form: older releases would take it for data. Pure. */
export function listIn(payload: object): object | undefined {
	const { CKCarried } = payload as Wrapped;
	return typeIs(CKCarried, "table") ? CKCarried.List : undefined;
}
