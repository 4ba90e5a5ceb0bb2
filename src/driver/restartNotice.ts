import { Store } from "../backend/store";
import { KeySlots } from "../session/keySlots";

/** Before a scheduled restart, the saves of all changed profiles are spread over this period. */
const SAVING_SECONDS = 45;
/** No trade begins in the last seconds before a restart: the shutdown would have to wait for that trade. */
const CALM_SECONDS = 10;
/** If a restart is this many seconds late, trades begin again. */
const LATE_SECONDS = 60;

/**
 * Prepares the driver for every restart that Roblox announces. Then little is left to write when the server closes, and
 * its players can go on at once on the server that replaces this one. Does not yield.
 */
export function prepareForRestarts<T extends object>(
	context: { readonly store: Store; isRestarting: boolean },
	slots: KeySlots<T>,
): void {
	const { task: taskLibrary, restartScheduled, time } = context.store.platform;
	restartScheduled.Connect(({ UnixTimestampMillis }) => {
		const calmIn = math.max(0, UnixTimestampMillis / 1000 - time() - CALM_SECONDS);
		const saving = math.min(SAVING_SECONDS, calmIn);
		taskLibrary.delay(calmIn - saving, () => {
			const unsaved = slots.sessions().filter((session) => session.writes.isDirty());
			unsaved.forEach((session, place) => {
				taskLibrary.delay((place / unsaved.size()) * saving, () => session.writes.queue.keepUp());
			});
		});
		taskLibrary.delay(calmIn, () => (context.isRestarting = true));
		taskLibrary.delay(calmIn + CALM_SECONDS + LATE_SECONDS, () => (context.isRestarting = false));
	});
}
