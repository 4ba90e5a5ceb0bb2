import { noYield, perPlatform, Platform } from "../frontEnd/entry";

/** Whether a function runs whose changes of the game's tables may yet be taken back. */
const deciding = perPlatform(() => ({ isOn: false }));

/** Throws if the public call `what` is made inside such a function: it would outlast the undo. Does not yield. */
export function refuseWhileDeciding(platform: Platform, what: string, level: number): void {
	if (deciding(platform).isOn)
		error(`Baton: ${what} was called inside the function of another trade or escrow`, level + 1);
}

/** Runs such a function, as `noYield` does. */
export function decide<R>(platform: Platform, change: () => R): ReturnType<typeof noYield<R>> {
	deciding(platform).isOn = true;
	const ran = noYield(change, platform.task.cancel);
	deciding(platform).isOn = false;
	return ran;
}
