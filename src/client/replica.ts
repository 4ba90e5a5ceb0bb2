import { clientPlayers, clientTasks, isForEverybody, waitForRemote } from "../platform/instances";
import { ownedTasks } from "../platform/ownedTasks";
import { TaskLibrary } from "../platform/platform";
import { checkDot } from "../util/callStyle";
import { Gallery, Replicas } from "./gallery";
import { Receiver, Replica } from "./receiver";

// The first caller may be a script of the character or a GUI, whose threads and connections end at a respawn.
const tasks = ownedTasks(clientTasks() as unknown as TaskLibrary);
const receivers = new Map<string, object>();
const galleries = new Map<string, object>();

/**
 * Returns the local player's data, which the server sends with `replicate`. `name` is the driver's name, or the `name`
 * option of `replicate`. All scripts on a client share the same replica. Does not yield.
 */
export function replica<T extends object>(name: string): Replica<T> {
	checkDot(name, "BatonClient.replica");
	if (!typeIs(name, "string")) error('Baton: replica needs the name of the driver, such as "PlayerData"', 2);
	const known = receivers.get(name);
	if (known !== undefined) return known as Replica<T>;

	const receiver = new Receiver<T>(tasks);
	receivers.set(name, receiver);
	tasks.spawn(() => {
		const remote = waitForRemote(name);
		receiver.listen(remote, isForEverybody(remote) ? clientPlayers().LocalPlayer : undefined);
	});
	return receiver;
}

/**
 * Returns every player's view from the `replicate` call that has this `name` and `to: "everybody"`. All scripts on a
 * client share the same replicas. Does not yield.
 */
export function replicas<T extends object>(name: string): Replicas<T> {
	checkDot(name, "BatonClient.replicas");
	if (!typeIs(name, "string")) error('Baton: replicas needs the "name" that the server passes to replicate', 2);
	const known = galleries.get(name);
	if (known !== undefined) return known as Replicas<T>;

	const gallery = new Gallery<T>(tasks);
	galleries.set(name, gallery);
	tasks.spawn(() => {
		// After the game's handlers, which may read the last data.
		clientPlayers().PlayerRemoving.Connect((player) => tasks.defer(() => gallery.forget(player)));
		const remote = waitForRemote(name);
		if (!isForEverybody(remote))
			error(
				`Baton: "${name}" is replicated only to its owner; use replica, ` +
					'or give replicate the option to = "everybody"',
				0,
			);
		gallery.listen(remote);
	});
	return gallery;
}
