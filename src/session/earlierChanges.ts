import { Platform } from "../platform/platform";
import { Tails } from "../tails/tails";
import { perPlatform } from "../util/perPlatform";
import { SharedCall } from "../util/sharedCall";
import { backlogOf } from "./backlog";

/** Keeps a server's messages behind the changes before them, which may have paid for them (rule 9.17). */
export class EarlierChanges {
	/** Of the drivers that keep any. */
	public readonly tails = new Set<Tails>();
	private readonly written: SharedCall<true>;

	public constructor(platform: Platform) {
		this.written = new SharedCall(platform, () => {
			if (!this.tails.isEmpty()) backlogOf(platform).awaitEarlier();
			for (const tails of [...this.tails]) tails.writeAllAhead();
			return true;
		});
	}

	/** Yields until a crash would keep all changes so far, for as long as a save would. Callers go on in their order. */
	public awaitWritten(): void {
		this.written.ask();
	}
}

/** Those of a server. */
export const earlierChangesOf = perPlatform((platform) => new EarlierChanges(platform));
