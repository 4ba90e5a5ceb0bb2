import { SeededRandom } from "../../../kit/cloud/random";
import { Injections } from "../../../kit/chaos/injections";
import { Server } from "../../../kit/cloud/server";
import { LocklessHandle } from "../../../src/lockless/locklessHandle";
import { Transactable } from "../../../src/transaction/context";
import { TransactionOptions } from "../../../src/transaction/options";
import { Holdings } from "./holdings";

type Party = Transactable<Holdings>;

/** A transaction that follows another one on the same guilds. */
export interface Follower {
	readonly afterSeconds: number;
	readonly profiles: ReadonlyArray<Party>;
	readonly options: TransactionOptions;
}

/**
 * Sometimes returns more transactions on the guilds of `leader`, so that they queue and share commits. Most of them
 * include one user and have the leader's options. Half of them have ids, which begin with `name`.
 */
export function drawTransactionBurst(
	random: SeededRandom,
	name: string,
	leader: Omit<Follower, "afterSeconds">,
	wallets: ReadonlyArray<Party>,
): ReadonlyArray<Follower> {
	const guilds = leader.profiles.filter((each) => each instanceof LocklessHandle);
	if (guilds.isEmpty() || !random.chance(0.4)) return [];
	const free = wallets.filter((each) => !leader.profiles.includes(each));
	const followers = new Array<Follower>();
	for (let left = random.integer(1, 5); left > 0; left--) {
		const wallet = random.chance(0.85) ? free.pop() : undefined;
		const keys = random.chance(0.85) ? guilds : [guilds[0]];
		const timing = random.chance(0.9) ? leader.options : {};
		followers.push({
			afterSeconds: random.chance(0.7) ? 0 : random.between(0, 1),
			profiles: wallet !== undefined ? [wallet, ...keys] : keys,
			options: { ...timing, id: random.chance(0.5) ? `${name}.${left}` : undefined },
		});
	}
	return followers;
}

/** Sometimes makes the writes of one user in a burst fail or apply late, for longer than a commit retries. */
export function maybeTrip(
	random: SeededRandom,
	injections: Injections,
	server: Server,
	parties: ReadonlyArray<Party>,
): void {
	const key = parties.find((each) => !(each instanceof LocklessHandle))?.key;
	if (key === undefined || !random.chance(0.25)) return;
	const effect = (["failBefore", "loseAnswer", "landLate"] as const)[random.integer(0, 2)];
	if (!injections.happens("held back", `${effect} of ${server.name}'s writes of ${key} in a shared commit`)) return;
	const { world } = server;
	const [seconds, over] = [random.between(5, 30), world.now() + 20];
	world.faults.add({ service: "DataStore", op: "UpdateAsync", server, key, effect, seconds, until: over });
}
