import { signed } from "../errors";
import { Platform } from "../platform/platform";
import { Metric } from "../util/metrics";
import { TAILS } from "../util/timing";
import { describeUnprotected, unprotectedReminderOf } from "../util/unprotected";
import { logWarning } from "../util/warnings";

const UNKEPT = "what players have done since their last save cannot be kept";
const LOSS = "so a crash may cost them";
const WARNINGS = {
	entry: ["log_failing", `${UNKEPT} in MemoryStore, ${LOSS} progress. Check the experience's MemoryStore quota`],
	spill: ["log_failing", `${UNKEPT} in the data store, ${LOSS} progress. Check the experience's data store budget`],
	copy: [
		"outdated_copy",
		`two copies of Baton run on this server, and one is too old to share it. In this copy's stores ${UNKEPT}, ${LOSS} up to a minute of play. Update both, or use one`,
	],
	error: ["background_error", `${UNKEPT}, ${LOSS} progress. Please report this`],
	size: [
		"log_too_large",
		"players change more than can be kept every 3 s, so a crash may cost them more play. Change less data at a time",
	],
	trade: [
		"commit_slow",
		"a trade, transaction or purchase is slow, so a crash before its end costs its players their play since it began, and could tear their gifts",
	],
	save: [
		"solo_save_slow",
		"the save of a lone player is slow, so a crash just now could have cost a second more of play",
	],
	slow: ["log_slow", "a save went ahead of the other players' changes, so a crash just now could have torn a gift"],
} as const;

/** Why play is not covered. `heartbeat` has its own warning, by presence. */
export type GapCause = keyof typeof WARNINGS | "heartbeat";

/** Knows whether generations keep up with play, and tells the game when they do not. Nothing here yields. */
export class Coverage {
	private behindSince?: number;
	private readonly warnedAt = new Map<GapCause, number>();

	public constructor(
		private readonly platform: Platform,
		private readonly metric: Metric,
	) {}

	public isCovered(): boolean {
		return this.behindSince === undefined || this.platform.clock() - this.behindSince < TAILS.grace;
	}

	public isBehind(): boolean {
		return this.behindSince !== undefined;
	}

	/** A generation was due, and has not been stored. */
	public fallBehind(): void {
		this.behindSince ??= this.platform.clock();
	}

	public catchUp(): void {
		this.behindSince = undefined;
	}

	/** Counts every gap, and warns of each cause now and then. */
	public report(cause: GapCause, detail = ""): void {
		const { platform } = this;
		const now = platform.clock();
		this.metric("tails.uncovered", 1, { cause });
		if (cause === "heartbeat") return;
		// The first two are over when they are reported, and beside an outdated copy changes always wait for the next save.
		const isLasting = cause !== "save" && cause !== "slow" && cause !== "copy";
		if (isLasting) unprotectedReminderOf(platform).noteFailure();
		if (now - (this.warnedAt.get(cause) ?? -math.huge) < TAILS.warning) return;
		this.warnedAt.set(cause, now);
		const [code, text] = WARNINGS[cause];
		logWarning(
			platform,
			code,
			signed(`${text}: ${detail}${isLasting ? `. ${describeUnprotected(platform)}` : ""}`),
		);
	}
}
