import { Platform } from "../platform/platform";
import { PeerTails } from "../tails/peerTails";
import { LifeWatch } from "./lifeWatch";
import { Presence, PresenceReading } from "./presence";

/** Reads the heartbeats of other servers, and keeps one `LifeWatch` for each. `Handoff` documents the methods. */
export class Lives {
	private readonly watches = new Map<string, LifeWatch>();

	public constructor(
		private readonly platform: Platform,
		private readonly jobId: string,
		private readonly presence: Presence,
		private readonly peers: PeerTails,
	) {}

	public isAlive(jobId: string): boolean | undefined {
		if (jobId === this.jobId) return true;
		const beat = this.presence.numberOf(jobId);
		if (beat === "failed") return undefined;
		return beat !== "none" || this.presence.isLost();
	}

	public read(jobId: string): PresenceReading {
		const { presence } = this;
		const beat = presence.numberOf(jobId);
		if (beat !== "none") return beat === "failed" ? "unknown" : "alive";
		return presence.findsItself() && presence.canJudge() ? "stopped" : "untrusted";
	}

	public watchOf(jobId: string): LifeWatch {
		const known = this.watches.get(jobId);
		if (known !== undefined) return known;
		// Drop idle watches, since a long-running server meets many others.
		for (const [other, watch] of this.watches) if (!watch.isLooking()) this.watches.delete(other);
		const watch = new LifeWatch(this.platform, this.presence, this.peers, jobId);
		this.watches.set(jobId, watch);
		return watch;
	}
}
