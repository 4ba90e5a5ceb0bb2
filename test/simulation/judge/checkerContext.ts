import { Server } from "../../../kit/cloud/server";
import { CommitSpans } from "./commitSpans";
import { Alarm, Edit } from "./edit";
import { Exemption } from "./exemptions";
import { Incidents } from "./incidents";
import { Trail } from "./trail";

/** The facts that every check reads, and the functions through which it reports. */
export interface CheckerContext {
	readonly trail: Trail;
	readonly commits: CommitSpans;
	/** The servers that take locks without reading the log: Studio, the originals, and drivers without handoff. */
	readonly blind: ReadonlySet<Server>;
	incidentsOf(server: Server): Incidents;
	reach(state: string): void;
	raise(alarm: Alarm): void;
	exempt(edit: Edit, exemption: Exemption): void;
}
