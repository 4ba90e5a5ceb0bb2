import { Platform } from "../platform/platform";
import { gameLine } from "../util/gameLine";
import { perPlatform } from "../util/perPlatform";
import { logWarning, warnOnce } from "../util/warnings";

/** Studio warns if a single edit without a path takes longer than this many seconds. */
const SLOW_SECONDS = 0.001;
/** A server warns if edits take more than this share of `WINDOW_SECONDS`. */
const MAX_SHARE = 0.02;
const WINDOW_SECONDS = 30;

const CURE =
	`An edit copies all data; if this one runs often, use profile:increment or profile:set, ` +
	`or give it a path, such as profile:edit(change, { "pets" })`;

/**
 * Sums up the CPU time of a server's edits, and warns once if it is too high. It never affects an edit. No method
 * yields.
 */
export class EditTime {
	/** True after the warning. Edits are no longer timed then. */
	public hasWarned = false;
	private since = -math.huge;
	private total = 0;
	/** The seconds spent in edits, by the source line of their function. */
	private readonly byLine = new Map<string, number>();

	public constructor(private readonly platform: Platform) {}

	/** Adds an edit whose function `change` ran from `began` until `ended`, on the platform's clock. */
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
		// Looking up the source line costs a tenth of a small edit's time, so skip it until edits have used half of the
		// time that triggers the warning.
		if (this.total < (MAX_SHARE * WINDOW_SECONDS) / 2) return;
		const line = gameLine(change);
		byLine.set(line, (byLine.get(line) ?? 0) + seconds);
		if (this.hasWarned || this.total <= MAX_SHARE * WINDOW_SECONDS) return;
		this.hasWarned = true;
		const [worst] = [...byLine].reduce((max, each) => (each[1] > max[1] ? each : max));
		logWarning(
			platform,
			"slow_edit",
			`Baton: edits take over 2 % of this server's time, most of all the one at ${worst}. ${CURE}`,
		);
	}
}

export const editTimeOf = perPlatform((platform) => new EditTime(platform));
