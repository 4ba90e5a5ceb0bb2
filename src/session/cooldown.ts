import { Platform } from "../platform/platform";

/** The share of the server's time that one profile's rolled-back trades may use in the long run. */
const TIME_SHARE = 0.1;
/** A profile's trades wait only once it has this many charges, and needs more than these seconds to pay them off. */
const ALLOWANCE = { charges: 3, seconds: 1 };

/** One rolled-back trade. A profile pays off its charges one after another, as time passes. */
interface Charge {
	readonly paidAt: number;
	readonly listed: ReadonlyArray<Cooldown>;
}

/**
 * Slows down the trades and transactions of a profile if they keep being rolled back. Each scans all drop-in profiles
 * and returns without yielding, so one player could otherwise stall the server. `listed` are the cooldowns of one
 * trade's profiles.
 */
export class Cooldown {
	private readonly charges = new Array<Charge>();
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
		this.charges.push({ listed, paidAt: math.max(now, this.paidAt()) + (now - beganAt) / TIME_SHARE });
	}

	/** Returns true if the trade must wait for this profile. Does not yield. */
	public delays(listed: ReadonlyArray<Cooldown>): boolean {
		const { charges } = this;
		const now = this.platform.clock();
		while (!charges.isEmpty() && charges[0].paidAt <= now) charges.shift();
		return this.paidAt() > now + ALLOWANCE.seconds && charges.size() - this.excused(listed) >= ALLOWANCE.charges;
	}

	private paidAt(): number {
		return this.charges[this.charges.size() - 1]?.paidAt ?? -math.huge;
	}

	/**
	 * Returns the most charges that this profile shares with one partner outside `listed`. Baton cannot tell who asked
	 * for a trade, so that partner may have caused them all. Excusing only one still limits a player who changes partners.
	 */
	private excused(listed: ReadonlyArray<Cooldown>): number {
		const counts = new Map<Cooldown, number>();
		for (const charge of this.charges) {
			for (const partner of charge.listed) counts.set(partner, (counts.get(partner) ?? 0) + 1);
		}
		let most = 0;
		for (const [partner, count] of counts) if (!listed.includes(partner)) most = math.max(most, count);
		return most;
	}
}
