import { BatonError } from "../src/internal";
import { DeskStore } from "./deskStore";

/** Returns the error for a message to `key`, which has no record. It would wait for a join that may never come. */
export function refusalOfNewKey({ keys, store }: DeskStore, key: string): BatonError {
	const notUser = keys.userOf(key) !== undefined ? "" : ", and is not a user id";
	const message =
		`Baton: nothing was sent: "${key}" has no record in store "${store.name}"${notUser}. ` +
		"Check the id and the store. To send anyway, add --create (the option create)";
	return new BatonError("not_found", message, { store: store.name, key, retryable: false });
}
