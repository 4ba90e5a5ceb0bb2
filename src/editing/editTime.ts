import { Platform } from "../platform/platform";
import { logWarning, warnOnce } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { perPlatform } from "../util/perPlatform";
import { FunctionRun, running } from "./functionRun";

/** Studio warns if a single edit without a path takes longer than this many seconds. */
const SLOW_SECONDS = 0.001;
/** A server warns if edits take more than this share of `WINDOW_SECONDS`. */
const MAX_SHARE = 0.02;
const WINDOW_SECONDS = 30;
/** This many nested calls of one function cause a warning if they take a frame, or `SLOW_SECONDS` in Studio. */
const MANY_CALLS = 10;
const FRAME_SECONDS = 1 / 60;

const CURE =
	`An edit copies all data; if this one runs often, use profile:increment or profile:set, ` +
	`or give it a path, such as profile:edit(change, { "pets" }), or Baton.editing(change, { "members" }) for a message`;
const NESTED_CURE =
	"Each nested increment, set, edit or update walks the whole draft. " +
	"In a loop, write to the draft, add up the amounts, and call each helper once afterwards";
const READS_CURE =
	"Each read of profile.data inside that function walks the whole draft. " +
	"Read the draft instead, or call a helper that reads profile.data once, before the loop";

/** The run of a function that has a draft, with the cost of its nested calls and of its reads of `profile.data`. */
interface TimedRun extends FunctionRun {
	nested?: { calls: number; seconds: number; endedAt: number; isReported?: true };
	dataReads?: TimedRun["nested"];
}

/** Returns the advice for an edit that took `seconds` in all. Pure. */
function cureFor(run: TimedRun | undefined, seconds: number): string {
	const isCause = (cost: TimedRun["nested"]): boolean =>
		cost !== undefined && cost.calls > 1 && cost.seconds > seconds / 2;
	return isCause(run?.dataReads) ? READS_CURE : isCause(run?.nested) ? NESTED_CURE : CURE;
}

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
	private readonly byLine = new Map<string, { readonly seconds: number; readonly cure: string }>();

	public constructor(private readonly platform: Platform) {}

	/**
	 * Adds a nested call or a read of the draft of `run`, which began at `began` on the platform's clock. It warns at
	 * once, since the function may go on until a script timeout.
	 */
	public noteNested(run: TimedRun, began: number, kind: "nested" | "dataReads" = "nested"): void {
		const { platform } = this;
		const nested = (run[kind] ??= { calls: 0, seconds: 0, endedAt: began });
		const now = platform.clock();
		nested.calls += 1;
		// The calls inside a nested `edit` have already added their time.
		nested.seconds += now - math.max(began, nested.endedAt);
		nested.endedAt = now;
		const limit = platform.isStudio ? SLOW_SECONDS : FRAME_SECONDS;
		if (nested.isReported || nested.calls < MANY_CALLS || nested.seconds <= limit) return;
		nested.isReported = true;
		const line = gameLine(run.by);
		const [what, cure] = kind === "nested" ? ["nested calls", NESTED_CURE] : ["reads of profile.data", READS_CURE];
		const text =
			`Baton: the function at ${line} is slow: its first ${nested.calls} ${what}, such as the one ` +
			`at ${gameLine()}, took ${"%.1f".format(nested.seconds * 1000)} ms. ${cure}`;
		warnOnce(platform, "slow_edit", text, {}, `${what} at ${line}`);
	}

	/** Adds an edit whose function `change` ran from `began` until `ended`, on the platform's clock. */
	public note(change: Callback, hasPath: boolean, began: number, ended: number): void {
		const { platform, byLine } = this;
		const seconds = ended - began;
		const run: TimedRun | undefined = running.run || undefined;
		// This edit has its own warning.
		if (run?.nested?.isReported || run?.dataReads?.isReported) return;
		if (platform.isStudio && !hasPath && seconds > SLOW_SECONDS) {
			warnOnce(
				platform,
				"slow_edit",
				`Baton: the edit at ${gameLine(change)} took ${"%.1f".format(seconds * 1000)} ms. ` +
					cureFor(run, seconds),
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
		byLine.set(line, { seconds: (byLine.get(line)?.seconds ?? 0) + seconds, cure: cureFor(run, seconds) });
		if (this.hasWarned || this.total <= MAX_SHARE * WINDOW_SECONDS) return;
		this.hasWarned = true;
		const [worst, { cure }] = [...byLine].reduce((max, each) => (each[1].seconds > max[1].seconds ? each : max));
		logWarning(
			platform,
			"slow_edit",
			`Baton: edits take over 2 % of this server's time, most of all the one at ${worst}. ${cure}`,
		);
	}
}

export const editTimeOf = perPlatform((platform) => new EditTime(platform));
