import { Server } from "../../../kit/cloud/server";
import { CommitSpans } from "./commitSpans";
import { Alarm, Edit } from "./edit";
import { Excuse } from "./excuses";
import { Holds } from "./holds";
import { Trail } from "./trail";

/** What each rule goes by, and where its verdicts go. */
export interface Court {
	readonly trail: Trail;
	readonly commits: CommitSpans;
	/** The servers that take locks without a look at tails: Studio, the originals, and drivers without handoff. */
	readonly blind: ReadonlySet<Server>;
	holdsOf(server: Server): Holds;
	reach(state: string): void;
	raise(alarm: Alarm): void;
	excuse(edit: Edit, excuse: Excuse): void;
}
