import { storedSize } from "../backend/throughput";
import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";

const WINDOW_SECONDS = 10;
/**
 * The warning thresholds per player and window. With 50 players, each client would get 50 KB or 500 events a second.
 */
const MAX_BYTES = 10_000;
const MAX_PATCHES = 100;

/** Warns if one player's public view causes too much traffic, which a small Studio test would not reveal. */
export class ViewTraffic {
	private since = -math.huge;
	private bytes = 0;
	private patches = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly name: string,
	) {}

	/** Does not yield. */
	public note(patch: unknown): void {
		const { platform, name } = this;
		if (platform.clock() - this.since > WINDOW_SECONDS)
			[this.since, this.bytes, this.patches] = [platform.clock(), 0, 0];
		this.bytes += storedSize(platform.http, patch);
		this.patches += 1;
		if (this.bytes <= MAX_BYTES && this.patches <= MAX_PATCHES) return;
		warnOnce(
			platform,
			"replication_traffic",
			`Baton: "${name}" has sent ${this.bytes} bytes for one player in ${this.patches} ` +
				`events within ${WINDOW_SECONDS} s, and each client receives that for every player. ` +
				"Replicate less to everybody, and nothing that changes often",
			{},
			`traffic ${name}`,
		);
	}
}
