import type { Recording } from "../../scenarios/results/recording.ts";
import { dataText, SHOWN_CHARACTERS, valueText } from "./records.ts";
import { ENVELOPE } from "./requests.ts";

/** What a server keeps for the case that it crashes, at one moment. */
export interface TailsView {
	readonly server: string;
	/** What profiles have and their records do not have yet: by key. */
	readonly unsaved: ReadonlyArray<{ readonly key: string; readonly text: string }>;
	/** They are in the data store, as too large for MemoryStore. */
	readonly isSpilled: boolean;
	/** The server that has found this one dead. */
	readonly closedBy?: string;
}

/** As the package has it. */
type Patch = string | number | boolean | ReadonlyArray<unknown> | { readonly [name: string]: Patch };

/** As src/wal/generation.ts has it. */
interface Generation {
	readonly G?: number;
	readonly A?: number;
	readonly X?: string;
	readonly T?: Readonly<Record<string, Readonly<Record<string, { readonly P?: Patch }>>>>;
}

/** The store that lists the servers for sweeps. It has no place on the stage. */
export const ROSTER = "CKServers";

/** The place on the stage of what a server keeps. */
export function tailsAnchor(server: string): string {
	return `tails:${server}`;
}

/** What the servers keep at `at`. */
export function tailsAt({ servers, tails, calls }: Recording, at: number): Array<TailsView> {
	return servers.map(({ name, jobId }) => {
		const valueOf = (isSpill: boolean): Generation => {
			const last = tails.changes.findLast(
				(change) => change.server === jobId && change.at <= at && (change.isSpill ?? false) === isSpill,
			);
			return JSON.parse(last?.text ?? "{}") as Generation;
		};
		const isRemoved = calls.some(
			({ op, store, key, appliedAt = Infinity }) =>
				op === "RemoveAsync" && store === tails.map && key === jobId && appliedAt <= at,
		);
		if (isRemoved) return { server: name, unsaved: [], isSpilled: false };
		const [entry, spill] = [valueOf(false), valueOf(true)];
		const isSpilled = (spill.A ?? spill.G ?? 0) > (entry.A ?? entry.G ?? 0);
		const { X = entry.X, T = {} } = isSpilled ? spill : entry;
		const unsaved = Object.values(T).flatMap((profiles) =>
			Object.entries(profiles).map(([key, { P = {} }]) => ({ key, text: patchText(P) })),
		);
		const closedBy =
			X === undefined
				? undefined
				: (servers.find((other) => X !== "" && other.jobId.startsWith(X))?.name ?? "another");
		return { server: name, unsaved, isSpilled, closedBy };
	});
}

function patchText(patch: Patch): string {
	if (typeof patch !== "object") return dataText(patch);
	if (patch instanceof Array) return patch.length === 1 ? valueText(patch[0]) : "changed in part";
	const parts = Object.entries(patch).map(([name, part]) => {
		if (name === ENVELOPE) return isGone(part) ? "order settled" : "order open";
		if (isGone(part)) return `no ${name}`;
		const hasParts = typeof part === "object" && !(part instanceof Array);
		if (hasParts && JSON.stringify(part).length > SHOWN_CHARACTERS)
			return `${Object.keys(part).length} ${name} changed`;
		return `${name}${hasParts ? ":" : ""} ${patchText(part)}`;
	});
	return parts.length > 0 ? parts.join(", ") : "nothing";
}

/** An empty table, as a patch, says that the field is gone. In JSON it may be an empty list. */
function isGone(patch: Patch): boolean {
	return typeof patch === "object" && Object.keys(patch).length === 0;
}
