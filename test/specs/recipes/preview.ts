import { DataDriver, DeepReadonly } from "../../../src";

/** Call it when a player joins. Yields. */
export function preview<T extends object>(
	driver: DataDriver<T>,
	player: Player,
	show: (data: DeepReadonly<T>) => void,
): void {
	driver.platform.task.wait(1); // most loads are done by then
	if (driver.profileOf(player) !== undefined) return;
	const seen = driver.peek(player.UserId);
	if (seen.success && seen.value !== undefined && driver.profileOf(player) === undefined) show(seen.value);
}
