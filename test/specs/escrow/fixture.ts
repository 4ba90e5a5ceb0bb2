import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { requestsIn } from "../../../src/record/openRequests";
import { StoredEscrow, StoredRecord } from "../../../src/record/types";
import { hasOpenRequest, statusOf } from "../../simulation/economy/audit";
import { BANK, Bazaar, BazaarOptions, Guest, START_COINS, SWORD_PRICE } from "../../simulation/economy/bazaar";
import { holds, same } from "../assertions";

export const PAID = 30;

/** A call that has started, and its result once it returns. */
export interface Running {
	status?: string;
	seconds?: number;
}

/** A server of the bazaar, on which user 1 plays. */
export class Shop extends Bazaar {
	public readonly ann: Guest;

	public constructor(
		world: World,
		public readonly options: BazaarOptions = {},
	) {
		super(world, options);
		let guest = this.server.run(() => this.enter(1));
		for (let tries = 0; guest === undefined && tries < 60; tries++) guest = this.server.run(() => this.enter(1));
		this.ann = guest!;
	}

	/** Starts a call on the server. Does not yield. */
	public start(call: () => Parameters<typeof statusOf>[0]): Running {
		const running: Running = {};
		const since = this.world.now();
		this.server.spawn(() => {
			running.status = statusOf(call());
			running.seconds = this.world.now() - since;
		});
		return running;
	}

	public startDeposit(tag = "d", guest = this.ann, coins = PAID): Running {
		return this.start(() => this.deposit.run(guest.profile, BANK, { tag, coins }));
	}

	public startSword(tag = "s", guest = this.ann): Running {
		return this.start(() => this.sword.run(guest.profile, { tag, coins: SWORD_PRICE }));
	}

	/** Yields until the call has returned, and returns its status. */
	public statusOf(running: Running): string {
		this.world.waitUntil(() => running.status !== undefined, 100);
		return running.status!;
	}

	public pay(tag = "d", guest = this.ann, coins = PAID): string {
		return this.statusOf(this.startDeposit(tag, guest, coins));
	}

	public buySword(tag = "s", guest = this.ann): string {
		return this.statusOf(this.startSword(tag, guest));
	}

	/** Adds a fault to this server's updates of a store. */
	public fault(store: string, fault: Omit<Fault, "service">) {
		return this.world.faults.add({ service: "DataStore", op: "UpdateAsync", store, server: this.server, ...fault });
	}

	/** Starts the next server of user 1, and yields until that user has no open request. */
	public next(options = this.options): Shop {
		const shop = new Shop(this.world, options);
		shop.awaitSettled();
		return shop;
	}

	public awaitSettled(): void {
		this.world.wait(1);
		this.world.waitUntil(() => !hasOpenRequest(this.world, 1), 200);
	}

	/** Crashes the server after its next write to `store` is applied, before the response. */
	public crashAfter(store: string, begin: () => unknown): void {
		this.fault(store, { effect: "crashAfter", durableOnly: true });
		begin();
		this.world.waitUntil(() => !this.server.alive, 30);
	}

	/** Checks that one deposit has been made once, or refunded once. */
	public expectDeposit(isMade: boolean, what = ""): void {
		const { coins, log } = this.ann.data();
		const { coins: bank, served } = this.counter();
		same(
			`${coins} ${log.d ?? "tr"} ${bank} ${served.d}`,
			isMade ? `${START_COINS - PAID} tg ${PAID} 1` : `${START_COINS} tr 0 nil`,
			`coins, steps, bank and times served ${what}`,
		);
	}

	public warned(part: string): number {
		return this.server.warnings.filter((text) => holds(text, part)).size();
	}
}

/** Leaves a request open: the bank has granted a deposit, and the player has left before receiving the answer. */
export function leaveOpen(shop: Shop): void {
	shop.fault("Counters", { effect: "hang", lands: true });
	shop.startDeposit();
	shop.world.wait(3);
	shop.server.shutdown();
}

export function recordOf(world: World, store = "Players", key = "Player_1"): StoredRecord | undefined {
	return world.store(store).get<StoredRecord>(key);
}

export function openCount(world: World): number {
	return ((requestsIn(recordOf(world)?.Data) ?? {}) as unknown as Map<string, unknown>).size();
}

export function stateOf(world: World, store = "Counters", key = BANK): StoredEscrow | undefined {
	return recordOf(world, store, key)?.Meta.Escrow;
}

export function answerCount(world: World, store = "Counters", key = BANK): number {
	return ((stateOf(world, store, key)?.Answers ?? {}) as unknown as Map<string, unknown>).size();
}

/** Runs a spec with live latencies and strict write conflicts. */
export function play(
	body: (shop: Shop, world: World) => void,
	options: BazaarOptions = {},
	others: WorldOptions = {},
): void {
	simulate({ profile: "live", ...others, switches: { strictConflicts: true, ...others.switches } }, (world) =>
		body(new Shop(world, options), world),
	);
}
