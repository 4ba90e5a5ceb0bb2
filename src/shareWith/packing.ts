import { withWholeLists } from "../data/oddValues";
import { SHARED_CODEC } from "../record/payload";
import { JOURNAL_KIND, StoredRecord } from "../record/types";

// Converts between the game's plain data, which a shared record stores, and the payloads that Baton's sessions use.

/** Changes the form of one value of `Data`. Pure. */
export type Recode = (data: unknown) => unknown;

export const toPayload: Recode = (data) => (typeIs(data, "table") ? SHARED_CODEC.pack({ data, attached: {} }) : data);

export const toStored: Recode = (payload) => (typeIs(payload, "table") ? SHARED_CODEC.unpack(payload).data : payload);

/** The `Recode` for writers that do not use payloads. It only protects arrays with gaps from truncation. */
export const asStored: Recode = withWholeLists;

/** The record with its data, and those of its prepared transaction, in another form. Pure. */
export function recodeRecord<R extends StoredRecord>(record: R, recode: Recode): R {
	const { Data, Pending } = record;
	return {
		...record,
		Data: recode(Data),
		Pending: Pending !== undefined ? { ...Pending, Data: recode(Pending.Data) } : undefined,
	};
}

/** A journal with its outcomes in another form. Any other value is returned as it is. Pure. */
export function recodeJournal(value: unknown, recode: Recode): unknown {
	if (!typeIs(value, "table")) return value;
	const { Kind, Entries } = value as { readonly Kind?: unknown; readonly Entries?: unknown };
	if (Kind !== JOURNAL_KIND || !typeIs(Entries, "table")) return value;
	const entries = table.clone(Entries as Map<string, { readonly Data?: unknown }>);
	for (const [key, entry] of entries) {
		if (typeIs(entry, "table")) entries.set(key, { ...entry, Data: recode(entry.Data) });
	}
	return { ...value, Entries: entries };
}
