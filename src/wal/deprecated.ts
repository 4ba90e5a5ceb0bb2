import { Platform } from "../platform/platform";
import { roomFor } from "./budget";
import { Generation } from "./generation";
import { PeerTails } from "./peerTails";
import { PrimaryRead } from "./primaryLog";
import { TailSlot } from "./slots";
import { LogContext, WriteAheadLog } from "./writeAheadLog";

/** Adds the methods that `Handoff.tails` had in earlier releases. Baton itself calls none of them. */
export class HandoffTails extends WriteAheadLog {
	private readonly players: Platform["players"];

	public constructor(
		platform: Platform,
		context: LogContext,
		private readonly peers: PeerTails,
	) {
		super(platform, context);
		this.players = platform.players;
	}

	/** @deprecated Use `touch`. */
	public hear(owner: object): void {
		if (owner instanceof TailSlot) this.touch(owner, true);
	}

	/** @deprecated Use `writeAhead`. */
	public goAhead(needsNew: boolean, owner?: object): boolean {
		return this.writeAhead(needsNew, owner instanceof TailSlot ? owner : undefined);
	}

	/** @deprecated Use `isCurrent`. */
	public isNewest(owner: object | undefined): boolean {
		return owner instanceof TailSlot && this.isCurrent(owner);
	}

	/** @deprecated No check is needed: a log that is too large for MemoryStore is written to a DataStore. */
	public hasRoomFor(bytes: number): boolean {
		return bytes <= roomFor(math.max(1, this.players.GetPlayers().size()), false);
	}

	/** @deprecated Use `driver.peek` to read a profile with its unsaved changes. */
	public read(jobId: string): PrimaryRead {
		return this.peers.readEntry(jobId);
	}

	/** @deprecated Loads and sweeps close a crashed server's log automatically. */
	public close(jobId: string, seen: number): Generation | undefined {
		const entry = this.peers.readEntry(jobId);
		return typeIs(entry, "table") && entry.G === seen ? this.peers.closeEntry(jobId, entry) : undefined;
	}
}
