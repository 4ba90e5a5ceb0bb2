import { signed } from "../errors";
import { Platform } from "../platform/platform";
import { Metric } from "../util/metrics";
import { TAILS } from "../util/timing";

const UNKEPT = "what players have done since their last save cannot be kept";
const LOSS = "so a crash may cost them up to a minute of play";
const WARNINGS = {
	entry: `${UNKEPT} in MemoryStore, ${LOSS}. Check the experience's MemoryStore quota`,
	spill: `${UNKEPT} in the data store, ${LOSS}. Check the experience's data store budget`,
	copy: `two copies of Baton run on this server, and one is too old to share it. In this copy's stores ${UNKEPT}, ${LOSS}. Update both, or use one`,
	error: `${UNKEPT}, ${LOSS}. Please report this`,
	size: "players change more than can be kept every 3 s, so a crash may cost them more play. Change less data at a time",
	trade: "a trade, transaction or purchase is slow, so a crash before its end costs its players their play since it began, and could tear their gifts",
	save: "the save of a lone player is slow, so a crash just now could have cost a second more of play",
	slow: "a save went ahead of the other players' changes, so a crash just now could have torn a gift",
} as const;

/** Why play is not covered. `heartbeat` has its own warning, by presence. */
export type GapCause = keyof typeof WARNINGS | "heartbeat";

/** Knows whether generations keep up with play, and tells the game when they do not. Nothing here yields. */
export class Coverage {
	private behindSince?: number;
	private readonly warnedAt = new Map<GapCause, number>();

	public constructor(
		private readonly platform: Pick<Platform, "clock" | "warn">,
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
		const now = this.platform.clock();
		this.metric("tails.uncovered", 1, { cause });
		if (cause === "heartbeat" || now - (this.warnedAt.get(cause) ?? -math.huge) < TAILS.warning) return;
		this.warnedAt.set(cause, now);
		this.platform.warn(signed(`${WARNINGS[cause]}: ${detail}`));
	}
}
