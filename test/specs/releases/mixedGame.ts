import type * as today from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must, same, textOf } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";
import { Build } from "./builds";

export interface Inventory {
	readonly coins: number;
	readonly pets: ReadonlyArray<{ readonly name: string; readonly level: number }>;
	readonly flags: Readonly<Record<string, unknown>>;
}

export const DEFAULTS: Inventory = { coins: 100, pets: [], flags: {} };

export function plus(data: Inventory, coins: number): Inventory {
	return { ...data, coins: data.coins + coins };
}

/** One game, on a server of any build. */
export class MixedGame extends Game<Inventory> {
	/** A message that gives coins. It is undefined in a recording of format 1, which has no messages. */
	public readonly gift?: today.Message<number>;

	public constructor(world: World, build: Build, driver?: Partial<today.DriverOptions<Inventory>>) {
		super(world, { build, driver: { defaults: DEFAULTS, ...driver } });
		if ("message" in this.baton.DataDriver) this.gift = this.run(() => this.driver.message("gift", plus));
	}

	public change(profile: today.Profile<Inventory>, change: (data: Inventory) => Inventory): void {
		this.run(() => profile.update(change)).unwrap();
	}

	public bank(): today.LocklessProfile<Inventory> {
		return this.run(() => this.driver.lockless("Bank")).unwrap();
	}

	public bankCoins(): number {
		const bank = this.bank();
		return this.run(() => bank.fetch()).unwrap().coins;
	}

	/** Moves 10 coins in a transaction. To be called on the server. */
	public pay(from: today.Transactable<Inventory>, to: today.Transactable<Inventory>): today.Result<unknown> {
		return this.driver.transaction([from, to], ([a, b]) => [plus(a, -10), plus(b, 10)]);
	}
}

/** Runs `body` with an attached server of each build, once they have sent heartbeats for a while. */
export function withBuilds(
	builds: readonly [Build, Build],
	body: (first: MixedGame, second: MixedGame, world: World) => void,
	driver?: Partial<today.DriverOptions<Inventory>>,
): void {
	simulate({}, (world) => {
		const [first, second] = builds.map((build) => new MixedGame(world, build, driver).attach());
		world.wait(SETTLE_SECONDS);
		body(first, second, world);
	});
}

export function sameData(actual: unknown, wanted: unknown): void {
	same(textOf(actual), textOf(wanted), "the data");
}

/**
 * Crashes the first server after each durable write of a payment of 10 coins by user 7 in turn. The second one must find
 * all or none of it, and all of it from some write on. `prepare` returns the payment; `payee` reads the other side.
 */
export function crashAtEachWrite(
	builds: readonly [Build, Build],
	prepare: (host: MixedGame, payer: today.Profile<Inventory>) => () => unknown,
	payee: (host: MixedGame) => number,
): void {
	let outcomes = "";
	let hasCrashed = true;
	for (let nth = 1; hasCrashed; nth++) {
		withBuilds(builds, (first, second, world) => {
			const { server } = first;
			const payment = prepare(first, first.join().profile);
			world.wait(10);
			world.faults.add({ service: "DataStore", server, durableOnly: true, nth, effect: "crashAfter" });
			const started = first.start(payment);
			world.waitUntil(() => !server.alive || started.answeredAt !== undefined, 60);
			world.wait(2);
			hasCrashed = !server.alive;
			if (!hasCrashed) server.crash();
			const { coins } = second.joinUntilIn(7, 900).profile.data;
			same(coins + payee(second), 200, `the sum after write ${nth}`);
			outcomes += coins === 90 ? "C" : coins === 100 ? "A" : "?";
		});
	}
	must(outcomes.match("^A+CC+$")[0] !== undefined, `aborted and committed, by write: ${outcomes}`);
}
