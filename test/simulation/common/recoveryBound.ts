import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";

/** The one bound on progress: once the faults have ended, every join returns and every due save is stored within it. */
export const RECOVERY_SECONDS = 200;
/** A crashed server's session lock may have to expire first. The bound then counts from its expiry. */
export const LOCK_EXPIRY_SECONDS = 600;
/** The longest that a player who keeps rejoining can be locked out once the faults have ended. */
export const REJOIN_SECONDS = LOCK_EXPIRY_SECONDS + RECOVERY_SECONDS;

/** Seconds for which updates still get older versions once the faults have ended. */
const OLDER_SECONDS = 30;
const HEALS = "heals";

/** Ends all faults. Older versions count as one, since a caller that never gets the newest cannot make progress. */
export function endFaults(world: World): void {
	world.trace.note("world", HEALS);
	world.faults.clear();
	world.after(OLDER_SECONDS, () => ((world.switches as Writable<Switches>).updateBase = "newest"));
}

/** Returns when {@link endFaults} was called. Infinite if it was not. */
export function faultsEndedAt({ trace }: World): number {
	return trace.events.find(({ text }) => text === HEALS)?.at ?? math.huge;
}

/** Yields until `condition` holds, or for `seconds`. */
export function awaitRecovery(world: World, condition: () => boolean, seconds = RECOVERY_SECONDS): void {
	const deadline = world.now() + seconds;
	while (!condition() && world.now() < deadline) world.wait(0.25);
}
