// The rules that every update must keep, in addition to the game's own.

import { isUsersKey } from "./dataUse";
import { isExpectedError } from "./expectedErrors";
import { isInternal } from "./internalNames";
import { Scene } from "./scene";
import { inboxOf, migrationCountOf } from "./stored";
import { StoredKeys } from "./storedKeys";
import { User } from "./users";
import { Violation } from "./violation";
import { codeOf } from "./warnings";

const KEPT = "every player of the live version keeps their record";
const DELIVERED = "every message is delivered in the end";
const FLUSHED = "old servers can store their updates of lockless keys";

/** Returns the broken rules of an update. `keys` is what is stored after the last visit. */
export function brokenUpdateRules(scene: Scene, keys: StoredKeys): ReadonlyArray<Violation> {
	const broken = [...abandonedRecords(scene), ...unknownMessages(scene, keys), ...lostUpdates(scene, keys)];
	return broken.filter(({ detail }) => !isExpectedError(scene.chaos, detail));
}

function abandonedRecords(scene: Scene): ReadonlyArray<Violation> {
	const abandoned = scene.users.all.mapFiltered((user) => abandonedRecordOf(scene, user));
	// One match may be chance, as with `Guild_1`.
	if (abandoned.size() < 2) return [];
	return [
		{ text: KEPT, detail: `No new server read ${abandoned.join(" or ")}. Keep the store's name and its keys.` },
	];
}

/** Returns a key that old servers have written for a user, if new servers have asked for none of those keys. */
function abandonedRecordOf({ world, users, servers }: Scene, user: User): string | undefined {
	if (!users.visits.some((visit) => visit.user === user && visit.seat.on.isOld)) return undefined;
	const [written, asked] = [new Array<string>(), new Set<string>()];
	for (const { service, server, store = "", key = "", wrote } of world.trace.calls) {
		if (service !== "DataStore" || !isUsersKey(user, key) || isInternal(store, key)) continue;
		if (!servers.isOld(server)) asked.add(`${store}/${key}`);
		else if (wrote) written.push(`${store}/${key}`);
	}
	return written.some((place) => asked.has(place)) ? undefined : written[0];
}

/** A message that the new version declines, as for a full bag, may wait. One that it does not define waits forever. */
function unknownMessages({ servers }: Scene, keys: StoredKeys): ReadonlyArray<Violation> {
	const broken = new Array<Violation>();
	for (const { store, key, value } of keys) {
		const unknown = inboxOf(value).find(
			(name) => !servers.all.some(({ booted, isOld }) => !isOld && booted.messageNames?.has(name)),
		);
		if (unknown === undefined) continue;
		const detail = `The new version has no message "${unknown}", which waits in ${store}/${key}. Keep its definition.`;
		broken.push({ text: DELIVERED, detail });
	}
	return broken;
}

/** Finds the keys that a new server has migrated, and for which an old server has closed with queued updates. */
function lostUpdates({ servers, story }: Scene, keys: StoredKeys): ReadonlyArray<Violation> {
	const broken = new Array<Violation>();
	for (const { store, key, value } of keys) {
		const old = story.versionsOf(store, key).find(({ writer }) => servers.isOld(writer));
		if (old === undefined || migrationCountOf(old.packed.value) >= migrationCountOf(value)) continue;
		// Only this warning shows what a server's memory still held. It lists each key with its number of updates.
		const isOfKey = (warning: string): boolean =>
			codeOf(warning) === "shutdown_unflushed" &&
			[`"${store}"`, ` ${key} (`].every((part) => warning.find(part, 1, true)[0] !== undefined);
		const loser = servers.all.find(({ server, isOld }) => isOld && server.warnings.some(isOfKey));
		if (loser === undefined) continue;
		const detail =
			`Server ${loser.server.name} lost its updates of ${store}/${key}, which a new server had migrated. ` +
			"Use defaults or fill instead, or close the old servers before you publish, and pass --close-first.";
		broken.push({ text: FLUSHED, detail });
	}
	return broken;
}
