import { Server } from "../../kit/cloud/server";
import { Runner } from "../../kit/cloud/tasks";
import { World, WorldOptions } from "../../kit/cloud/world";
import { AddedMishap, addMishap, Mishap, ThrownMishap } from "./mishaps";
import { Judge } from "./operation";
import { PlayerWatch } from "./playerWatch";
import { Venue } from "./venue";

/** How far ahead a fault may lie for a case to wait for it, in seconds. */
const DUE_SECONDS = 60;
/** The seconds of play before the opening frame, so that it shows a game that is under way. */
const WARM_UP_SECONDS = 4;
/** Long enough for a script to send the first request of its operation. */
const START_SECONDS = 0.001;

/**
 * A world in which a case is played for the playground, with any library. It follows the players, and adds the
 * visitor's faults, which can take a case off its script.
 */
export class ShownWorld extends World {
	public readonly venues = new Array<Venue>();
	/** The virtual second of the opening frame, from which added faults and the page's clock count. */
	public opening?: number;
	/** The case's trade, gift or rollback. It has a judge once it has begun. */
	public operation?: { readonly name: string; judge?: Judge<never>; isConfirmed?: boolean };
	private readonly watches = new Map<number, PlayerWatch>();
	private added: ReadonlyArray<AddedMishap> = [];
	/** When the script goes on after the opening frame. */
	private leadEndsAt = 0;
	private stopScript?: () => void;

	public constructor(
		options: WorldOptions,
		private readonly mishaps: ReadonlyArray<Mishap>,
	) {
		super(options);
		this.scheduler.afterStep = () => this.look();
	}

	/**
	 * Plays a case's script until it returns, throws, or loses players to an added crash. Then ends the script's own
	 * faults, such as an outage. Yields until then.
	 */
	public follow(play: () => void): void {
		const wake = this.waker();
		const runner: Runner = new Runner(this.running, () => stop());
		const stop = (): void => {
			this.stopScript = undefined;
			runner.kill();
			this.after(0, wake);
		};
		this.stopScript = stop;
		runner.start(() => {
			play();
			stop();
		});
		coroutine.yield();
		this.faults.clear();
		for (const { renew } of this.added) renew();
	}

	/** Makes this moment the opening frame, after which the script waits for `leadSeconds`. Does not yield. */
	public open(leadSeconds: number): void {
		this.opening = this.now();
		this.leadEndsAt = this.now() + leadSeconds;
		this.added = this.mishaps.map((mishap) => addMishap(this, mishap, (server) => this.afterCrash(server)));
		for (const watch of this.players()) watch.open(this.now());
	}

	/** Returns the watch of a user, who is a player of the case from then on. */
	public watch(user: number): PlayerWatch {
		const watch = this.watches.get(user) ?? new PlayerWatch(user);
		this.watches.set(user, watch);
		return watch;
	}

	/** Returns the watches of all players, by their user ids. */
	public players(): Array<PlayerWatch> {
		return [...this.watches].map(([, watch]) => watch).sort((a, b) => a.user < b.user);
	}

	/** Returns true if an added fault is about to begin. */
	public isMishapDue(): boolean {
		const passed = this.now() - (this.opening ?? math.huge);
		return this.mishaps.some(({ at }) => at >= passed && at < passed + DUE_SECONDS);
	}

	/** Returns the added faults, and how often each has taken effect. */
	public thrown(): Array<ThrownMishap> {
		return this.added.map(({ mishap, hits }) => ({ ...mishap, hits: hits() }));
	}

	/** Also drops the players, and the venues that have ended, except for one from which to start another. */
	public override forgetPast(): void {
		super.forgetPast();
		this.watches.clear();
		while (this.venues.size() > 1 && !this.venues[0].server.alive) this.venues.shift();
	}

	private look(): void {
		for (const venue of this.venues) {
			if (!venue.server.alive) continue;
			for (const player of venue.server.players()) this.watch(player.UserId).meet(venue, player);
		}
		for (const [, watch] of this.watches) watch.look(this.now());
	}

	private afterCrash(server: Server): void {
		// A script can go on without an empty server. It throws if it needs that server later.
		if (server.playerCount() === 0) return;
		// The first server begins a case's operation, and another one's crash must not prevent that.
		const isDue = this.operation !== undefined && this.operation.judge === undefined && this.venues[0].server.alive;
		if (isDue) this.after(this.leadEndsAt - this.now() + START_SECONDS, () => this.stopScript?.());
		else this.stopScript?.();
	}
}

/**
 * Marks where the playground begins to show a case, and then leaves the visitor `leadSeconds` before the script goes
 * on. `operation` names the trade, gift or rollback that follows. Pass its `judge` if it is already under way. Yields
 * in the playground, and does nothing elsewhere.
 */
export function openingFrame<D>(world: World, leadSeconds: number, operation?: string, judge?: Judge<D>): void {
	if (!(world instanceof ShownWorld)) return;
	world.wait(WARM_UP_SECONDS);
	if (operation !== undefined) world.operation = { name: operation, judge };
	world.open(leadSeconds);
	world.wait(leadSeconds);
}

/** Tells the playground that the case's operation begins, and how to judge it. `recipient` may never have joined. */
export function beginOperation<D>(world: World, judge: Judge<D>, recipient?: number): void {
	if (!(world instanceof ShownWorld) || world.operation === undefined) return;
	world.operation.judge = judge;
	if (recipient !== undefined) world.watch(recipient);
}

/** Tells the playground that Baton has reported the case's operation as done, so that it must not fail any more. */
export function confirmOperation(world: World): void {
	if (world instanceof ShownWorld && world.operation !== undefined) world.operation.isConfirmed = true;
}
