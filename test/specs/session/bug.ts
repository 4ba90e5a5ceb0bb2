import { StoredRecord } from "../../../src/record/types";
import { PetShop } from "../commits/petShop";
import { coreOf } from "./inside";

export const BUG = "[internal_error]";

/** Makes this user's session try to store two commits in its record, after `good` more writes. */
export function plantBug(shop: PetShop, user: number, good = 0): void {
	shop.world.expectThreadErrors.push(BUG);
	const body = (record: StoredRecord) => ({
		...record,
		Meta: { ...record.Meta, PendingTransaction: { Key: "journal", Token: "token" } },
		Pending: { Id: "id" },
	});
	const { sender } = coreOf(shop.of(user)).writes;
	const methods = sender as unknown as { send: (owner: unknown, write: object, ...rest: Array<unknown>) => unknown };
	const { send } = methods;
	methods.send = (owner, write, ...rest) => send(owner, good-- > 0 ? write : { ...write, body }, ...rest);
}
