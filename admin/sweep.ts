import {
	BatonError,
	eraseCopies,
	err,
	isAnyJournal,
	isBlank,
	isDayOld,
	isPointerTo,
	isSettled,
	Journal,
	ok,
	Recovery,
	RESERVED_PREFIX,
	Result,
	shapeOf,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { PatientStore } from "./patientStore";
import { Swept } from "./types";
import { isCopy, isCopyKey } from "./undo";

const DAY_SECONDS = 86_400;

export interface SweepOptions {
	/** Only counts what would be removed. */
	readonly isDry: boolean;
	/** Also removes undo copies older than this many days, which requires listing all keys of the store. */
	readonly undoDays?: number;
	/** Called after each key. Must not yield. */
	readonly onProgress?: (done: number, all: number) => void;
}

type Counts = Writable<Swept> & { copies: number };

type Fate = "removed" | "kept" | "young" | "gone";

function keysOf(store: PatientStore, prefix: string): Result<ReadonlyArray<string>> {
	const { backend, name } = store;
	if (backend.listKeys === undefined || backend.remove === undefined) {
		const message = `Baton: the ${backend.name} backend of store "${name}" cannot list and remove keys, so nothing was swept. Use Open Cloud or the record server`;
		return err(new BatonError("unsupported", message, { store: name }));
	}
	const list = () => store.within("the list of keys", prefix, "nobody", () => backend.listKeys!(prefix));
	return store.retried(list);
}

/** Reads a key, and passes its value to `fateOf` if it is at least a day old at `now`. Yields. */
function judge(store: PatientStore, key: string, now: number, fateOf: (value: unknown) => Result<Fate>): Result<Fate> {
	const found = store.readRetried(key);
	if (!found.success) return found;
	if (found.value === undefined) return ok("gone");
	return isDayOld(found.value, now) ? fateOf(found.value.value) : ok("young");
}

/** The records of a trade, each with whether it still needs the journal. Yields. */
function needsOf(
	store: PatientStore,
	key: string,
	journal: Journal,
): Result<Array<[participant: string, needs: boolean]>> {
	const needs = new Array<[string, boolean]>();
	for (const [participant] of pairs(journal.Entries)) {
		const found = isSettled(journal, participant) ? ok(undefined) : store.readRetried(participant);
		if (!found.success) return found;
		const shape = shapeOf(found.value?.value);
		const pointer = shape.kind === "record" ? shape.record.Meta.PendingTransaction : undefined;
		// A newer Baton may have written another shape, with a pointer that only that one can read.
		needs.push([participant, shape.kind === "other" || isPointerTo(pointer, { Key: key, Token: journal.Token })]);
	}
	return ok(needs);
}

/** Removes a settled participant's data from a kept journal, since that user may have been erased. Yields. */
function dropCopy({ store, keys }: DeskStore, key: string, token: string, participant: string): Result<unknown> {
	new Recovery(store).acknowledgeAll(key, token, []);
	const found = store.read(key, "caller");
	const journal = found.success ? found.value?.value : undefined;
	if (!isAnyJournal(journal) || !isSettled(journal, participant)) return found;
	return eraseCopies(store, key, [participant], keys.userOf(participant, journal.Meta.UserIds));
}

/**
 * Removes a journal once no record points at it. `Recovery` rechecks that first, and fences the records so that a
 * delayed write cannot add a pointer.
 */
function sweepJournal(desk: DeskStore, key: string, now: number, isDry: boolean, swept: Counts): Result<Fate> {
	const { store } = desk;
	return judge(store, key, now, (journal) => {
		if (!isAnyJournal(journal)) return ok("kept");
		const needed = needsOf(store, key, journal);
		if (!needed.success) return needed;
		if (needed.value.some(([, needs]) => needs)) {
			for (const [participant, needs] of needed.value) {
				if (needs || isBlank(journal, participant)) continue;
				const dropped = isDry ? ok(undefined) : dropCopy(desk, key, journal.Token, participant);
				if (!dropped.success) return dropped;
				swept.copies += 1;
			}
			return ok("kept");
		}
		if (isDry) return ok("removed");
		new Recovery(store).acknowledgeAll(key, journal.Token, []);
		const left = store.read(key, "caller");
		if (!left.success) return left;
		return ok(left.value === undefined ? "removed" : "kept");
	});
}

/**
 * Removes an aborted marker, which is safe because a reader that finds none writes `aborted`. A committed marker stays:
 * it does not name its participants, and one may return after years.
 */
function sweepMarker(store: PatientStore, key: string, now: number, isDry: boolean): Result<Fate> {
	return judge(store, key, now, (outcome) => {
		if (outcome !== "aborted") return ok("kept");
		return isDry ? ok("removed") : remove(store, key);
	});
}

function remove(store: PatientStore, key: string): Result<Fate> {
	const removed = store.retried(() => store.within("the removal", key, "caller", () => store.backend.remove!(key)));
	return removed.success ? ok("removed") : removed;
}

/** Removes an undo copy made before the Unix time `before`. Other keys are not counted. */
function sweepUndoCopy(store: PatientStore, key: string, before: number, isDry: boolean): Result<Fate> {
	const found = store.readRetried(key);
	if (!found.success) return found;
	if (!isCopy(found.value?.value) || (found.value.info.updatedTime ?? before) >= before) return ok("gone");
	return isDry ? ok("removed") : remove(store, key);
}

/** Removes journals and markers that are no longer needed. Yields. Errors: `unsupported`, `roblox`. */
export function sweep(desk: DeskStore, { isDry, undoDays, onProgress }: SweepOptions): Result<Swept> {
	const { store, markerStore } = desk;
	const journals = keysOf(store, RESERVED_PREFIX);
	if (!journals.success) return journals;
	const markers = keysOf(markerStore, "");
	if (!markers.success) return markers;
	const keys = undoDays !== undefined ? keysOf(store, "") : ok<ReadonlyArray<string>>([]);
	if (!keys.success) return keys;
	const copies = keys.value.filter(isCopyKey);
	// A dry run uses the local clock, since learning the store's time takes a write.
	const time = isDry ? ok(desk.platform.time()) : desk.learnTime();
	if (!time.success) return time;
	const now = time.value;
	// Skip Baton's own keys, such as those for the probe and the clock.
	const transactions = markers.value.filter((key) => key.sub(1, 2) !== "CK");
	const all = journals.value.size() + transactions.size() + copies.size();
	const swept: Counts = { journals: 0, markers: 0, kept: 0, young: 0, failed: 0, copies: 0 };
	if (undoDays !== undefined) swept.undoCopies = 0;
	let done = 0;
	const count = (fate: Result<Fate>, what: "journals" | "markers" | "undoCopies"): void => {
		if (!fate.success) swept.failed += 1;
		else if (fate.value === "removed") swept[what] = swept[what]! + 1;
		else if (fate.value !== "gone") swept[fate.value] += 1;
		done += 1;
		onProgress?.(done, all);
	};
	for (const key of journals.value) count(sweepJournal(desk, key, now, isDry, swept), "journals");
	for (const key of transactions) count(sweepMarker(markerStore, key, now, isDry), "markers");
	for (const key of copies) count(sweepUndoCopy(store, key, now - undoDays! * DAY_SECONDS, isDry), "undoCopies");
	return ok(swept);
}
