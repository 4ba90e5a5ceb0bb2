import { BatonError } from "../src/internal";
import { DeskStore } from "./deskStore";

/** Guesses whether a key that is not a user's is deliberate, and not a mistyped user id or a username. */
function readsAsKey({ keys }: DeskStore, key: string): boolean {
	const has = (text: string, pattern: string): boolean => text.find(pattern)[0] !== undefined;
	const [before] = keys.around();
	if (key.sub(1, before.size()) === before) {
		const rest = key.sub(before.size() + 1);
		// A save slot, such as Player_7_slot2.
		if (has(rest, "^%-?%d+[_:/%-]%w")) return true;
		if (before !== "") return false;
	}
	return has(key, "^[^%d%p%s]%S*$") && has(key, "[%d_:/%-]");
}

/** Returns an error if a message must not be sent to `key`, which has no record. Does not yield. */
export function refusalOfNewKey(desk: DeskStore, key: string, create: boolean | undefined): BatonError | undefined {
	const isUser = desk.keys.userOf(key) !== undefined;
	if (create ?? (isUser || readsAsKey(desk, key))) return undefined;
	const { name: store } = desk.store;
	const message =
		`Baton: nothing was sent: "${key}" has no record in store "${store}"${isUser ? "" : ", and is not a user id"}. ` +
		`Check the id and the store. To send anyway, add --create (the option create)`;
	return new BatonError("not_found", message, { store, key, retryable: false });
}

/** Warns that a message went to a key without a record or user, without the `create` option. Does not yield. */
export function warnOfNewKey({ keys, platform, store }: DeskStore, key: string): void {
	if (keys.userOf(key) !== undefined) return;
	platform.warn(
		`Baton: "${key}" had no record in store "${store.name}", and is not a user's key. The message waits until the game loads ` +
			`that key. If you intended that, add --create (the option create) to hide this warning`,
	);
}
