import { unpackStored } from "../../../kit/cloud/datastore/json-copy";
import { World } from "../../../kit/cloud/world";
import { isAnyJournal, Journal } from "../../../src/recovery/journal";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { keyOf } from "./api";
import { StoredState, Tags, tagsOf } from "./storedState";

interface Decision {
	readonly at: number;
	readonly isCommitted: boolean;
	/** For a trade: its journal's entries. */
	readonly entries?: Journal["Entries"];
}

/** Remembers how each trade and transaction was decided, also after its journal or marker is removed. */
export class Commits {
	/** By the marker's key or the journal's token. */
	private readonly decisions = new Map<string, Decision>();

	public constructor(world: World) {
		const { dataStores } = world;
		const { onStored } = dataStores;
		// Only the first decision counts: a late reader writes `aborted` where a committed marker has been removed.
		const decide = (commit: string, isCommitted: boolean, entries?: Journal["Entries"]): void => {
			if (!this.decisions.has(commit)) this.decisions.set(commit, { at: world.now(), isCommitted, entries });
		};
		dataStores.onStored = (shelf, key, version) => {
			const { value } = version.packed;
			if (shelf.name === MARKER_STORE && !version.deleted) decide(key, value === "committed");
			if (isAnyJournal(value) && value.State !== "Preparing")
				decide(value.Token, value.State === "Committed", (unpackStored(version.packed) as Journal).Entries);
			onStored?.(shelf, key, version);
		};
	}

	public wasCommitted(commit: string | undefined, before: number): boolean {
		const decision = commit !== undefined ? this.decisions.get(commit) : undefined;
		return decision?.isCommitted === true && decision.at < before;
	}

	/** Returns a version's tags, with those of its unfinished commit if that was committed before the time `before`. */
	public tagsIn(user: number, { tags, commit, prepared }: StoredState, before: number): Tags {
		if (!this.wasCommitted(commit, before)) return tags;
		return prepared ?? tagsOf(this.decisions.get(commit!)!.entries?.[keyOf(user)]?.Data) ?? tags;
	}
}
