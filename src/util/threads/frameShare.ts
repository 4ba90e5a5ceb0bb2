import { Platform } from "../../platform/platform";

/** Seconds of a frame that one thread may take for long work. A frame has 0.016 s for the whole game. */
const SHARE_SECONDS = 0.001;

/** Returns a function to call during long work. It yields for a frame whenever `SHARE_SECONDS` are used up. */
export function frameShare({ clock, task: taskLibrary }: Pick<Platform, "clock" | "task">): () => void {
	let began = clock();
	return () => {
		if (clock() - began < SHARE_SECONDS) return;
		taskLibrary.wait();
		began = clock();
	};
}
