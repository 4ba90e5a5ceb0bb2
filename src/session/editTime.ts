import { Platform } from "../platform/platform";
import { gameLine } from "../util/gameLine";
import { perPlatform } from "../util/perPlatform";
import { logWarning, warnOnce } from "../util/warnings";

/** In Studio, one edit without a path that takes more seconds than this gets a hint. */
const SLOW_SECONDS = 0.001;
/** A server warns when edits take more than this share of so many seconds. */
const MOST_SHARE = 0.02;
const WINDOW_SECONDS = 30;

const CURE =
	`An edit copies all data; if this one runs often, use profile:increment or profile:set, ` +
	`or give it a path, such as profile:edit(change, { "pets" })`;

/** Adds up what a server's edits take, and warns once if that is too much. Nothing here yields. */
export class EditTime {
	/** From then on, edits are not timed. */
	public hasWarned = false;
	private since = -math.huge;
	private total = 0;
	/** Seconds by the line of the edit's function. */
	private readonly byLine = new Map<string, number>();

	public constructor(private readonly platform: Platform) {}

	/** The edit with the function `change` ran from `began` until `ended`, on the platform's clock. */
	public note(change: Callback, hasPath: boolean, began: number, ended: number): void {
		const { platform, byLine } = this;
		const seconds = ended - began;
		if (platform.isStudio && !hasPath && seconds > SLOW_SECONDS) {
			warnOnce(
				platform,
				"slow_edit",
				`Baton: the edit at ${gameLine(change)} took ${"%.1f".format(seconds * 1000)} ms. ${CURE}`,
				{},
				"slow edit",
			);
		}
		if (began - this.since > WINDOW_SECONDS) {
			this.since = began;
			this.total = 0;
			byLine.clear();
		}
		this.total += seconds;
		// Finding the line takes a tenth of a small edit's time, so it is skipped below half of the warning threshold.
		if (this.total < (MOST_SHARE * WINDOW_SECONDS) / 2) return;
		const line = gameLine(change);
		byLine.set(line, (byLine.get(line) ?? 0) + seconds);
		if (this.hasWarned || this.total <= MOST_SHARE * WINDOW_SECONDS) return;
		this.hasWarned = true;
		const [worst] = [...byLine].reduce((most, each) => (each[1] > most[1] ? each : most));
		logWarning(
			platform,
			"slow_edit",
			`Baton: edits take over 2 % of this server's time, most of all the one at ${worst}. ${CURE}`,
		);
	}
}

export const editTimeOf = perPlatform((platform) => new EditTime(platform));
