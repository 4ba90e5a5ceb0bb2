import { Platform } from "../../platform/platform";

/** The share of the server's time that one profile's rolled-back trades may use in the long run. */
const TIME_SHARE = 0.1;
/** A profile's trades wait only once it has this many charges, and needs more than these seconds to pay them off. */
const ALLOWANCE = { charges: 3, seconds: 1 };
/** Seconds without a rollback after which a profile forgets with whom it had them. */
const FORGET_SECONDS = 60;

/** One rolled-back trade. A profile pays off its charges one after another, as time passes. */
interface Charge {
	readonly paidAt: number;
	/** How many rollbacks the profile already had with the same partners. */
	readonly repeats: number;
}

/**
 * Slows down the trades and transactions of a profile if they keep being rolled back. Each scans all drop-in profiles
 * and returns without yielding, so one player could otherwise stall the server. `listed` are the cooldowns of one
 * trade's profiles.
 *
 * Baton cannot tell who asked for a trade, so it charges all profiles, and gives priority to partners with few
 * rollbacks. Spammers then delay only each other, and a player who keeps changing partners is still limited.
 */
export class Cooldown {
	private readonly charges = new Array<Charge>();
	/** The number of rollbacks with each partner. */
	private readonly rollbacks = new WeakMap<Cooldown, number>();
	private forgetAt = math.huge;
	private waiter?: thread;

	public constructor(private readonly platform: Pick<Platform, "clock" | "task">) {}

	/** Yields until no profile delays the trade. Returns false if one that does already has a waiting trade. */
	public static wait(listed: ReadonlyArray<Cooldown>): boolean {
		for (;;) {
			const delaying = listed.filter((each) => each.delays(listed));
			if (delaying.isEmpty()) return true;
			// The game may have cancelled a waiting thread.
			if (delaying.some(({ waiter }) => waiter !== undefined && coroutine.status(waiter) !== "dead"))
				return false;
			const [{ platform, charges }] = delaying;
			for (const each of delaying) each.waiter = coroutine.running();
			platform.task.wait(charges[0].paidAt - platform.clock());
			for (const each of delaying) each.waiter = undefined;
		}
	}

	/** Records a rolled-back trade that began at `beganAt` and has not yielded since. */
	public charge(listed: ReadonlyArray<Cooldown>, beganAt: number): void {
		const now = this.platform.clock();
		const paidAt = math.max(now, this.paidAt()) + (now - beganAt) / TIME_SHARE;
		if (now >= this.forgetAt) this.rollbacks.clear();
		this.forgetAt = paidAt + FORGET_SECONDS;
		this.charges.push({ paidAt, repeats: this.repeatsOf(listed) });
		for (const each of listed) if (each !== this) this.rollbacks.set(each, (this.rollbacks.get(each) ?? 0) + 1);
	}

	/** Returns true if the trade must wait for this profile. Does not yield. */
	public delays(listed: ReadonlyArray<Cooldown>): boolean {
		const { charges } = this;
		const now = this.platform.clock();
		while (!charges.isEmpty() && charges[0].paidAt <= now) charges.shift();
		if (this.paidAt() <= now + ALLOWANCE.seconds) return false;
		// Each level of priority has its own allowance. The factor keeps the levels few, and so a spammer's bursts short.
		const limit = 2 * this.repeatsOf(listed);
		return charges.filter(({ repeats }) => repeats <= limit).size() >= ALLOWANCE.charges;
	}

	private paidAt(): number {
		return this.charges[this.charges.size() - 1]?.paidAt ?? -math.huge;
	}

	/** Returns the fewest rollbacks with any partner in `listed`, since a game may list one profile in all its trades. */
	private repeatsOf(listed: ReadonlyArray<Cooldown>): number {
		const counts = listed.filter((each) => each !== this).map((each) => this.rollbacks.get(each) ?? 0);
		return counts.isEmpty() ? 0 : math.min(...counts);
	}
}
