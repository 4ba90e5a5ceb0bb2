import { pathSegment } from "../data/check/unstorable";
import { addReachable, Checkpoint } from "../util/checkpoint";
import { gameLine } from "../util/gameLine";
import { sameData } from "../util/sameData";
import { openDrafts } from "./draftStack";
import { ProfileName } from "./editedProfile";
import { FunctionRun, running } from "./functionRun";

// A nested call can replace a table that the outer function still holds. A later write to that table, or to one inside
// it, is a *lost write*: it changes no profile. Nothing here yields.

/** Tables that a nested call has replaced in the draft of the profile `name`. */
interface Replaced {
	readonly name: ProfileName;
	readonly tables: ReadonlySet<object>;
}

/** A run that has opened drafts. */
export interface DraftRun extends FunctionRun {
	replaced?: Array<Replaced>;
	/** The contents of each replaced table when it was replaced, or last stored. */
	contents?: Checkpoint;
}

/**
 * Watches the tables and buffers in `values`, which a nested call has replaced in a draft of `run`. `copy` is a part of
 * that draft that cannot contain them, and so is not searched.
 */
export function watchReplaced(run: DraftRun, name: ProfileName, values: ReadonlyArray<defined>, copy?: unknown): void {
	if (values.isEmpty()) return;
	const attached = new Set<object>(typeIs(copy, "table") ? [copy] : []);
	for (const draft of openDrafts) if (draft.takesWrites) addReachable(attached, draft.tables, true);
	const tables = addReachable(new Set(), values, true);
	const contents = (run.contents ??= new Checkpoint([]));
	for (const each of tables) {
		if (attached.has(each) || contents.has(each)) tables.delete(each);
		else contents.record(each);
	}
	(run.replaced ??= []).push({ name, tables });
}

/** Undoes all but the first `count` entries of {@link watchReplaced}, for a rollback. */
export function unwatchReplaced({ replaced = [], contents }: DraftRun, count: number): void {
	while (replaced.size() > count) for (const each of replaced.pop()!.tables) contents!.forget(each);
}

/** Call this when `value` goes into any profile. The writes to its tables so far are then not lost. */
export function noteStored(value: unknown): void {
	let stored: Set<object> | undefined;
	for (let run: DraftRun | undefined = running.run || undefined; run !== undefined; run = run.parent) {
		const { contents } = run;
		if (contents === undefined) continue;
		stored ??= addReachable(new Set(), { value }, false);
		for (const each of stored) if (contents.has(each)) contents.record(each);
	}
}

/** Throws if the function of `run`, which has returned and leaves `drafts` to be stored, has made a lost write. */
export function checkLostWrites(run: DraftRun, drafts: object): void {
	noteStored(drafts);
	if (run.replaced === undefined) return;
	for (const outer of openDrafts) noteStored(outer.tables);
	const changed = run.contents!.changed();
	const lost = run.replaced.find(({ tables }) => changed.some((each) => tables.has(each)));
	if (lost === undefined || run.rejection !== undefined) return;
	error(
		`Baton: the function at ${gameLine(run.by)} wrote to a table that a nested set, edit or update had replaced ` +
			`(key "${lost.name.key}"). Read the table from the draft again after calling a helper`,
		0,
	);
}

type Fields = ReadonlyMap<defined, unknown>;

/** A nested update without parameters. Other nested calls have changed `old` into `before`, and it returns `after`. */
interface BlindUpdate {
	readonly old: object;
	readonly before: object;
	readonly after: object;
	/** True if the game has read `before` from `profile.data`. */
	readonly hasRead?: boolean;
}

/** Throws if the update of `run` reverts other nested calls. */
export function checkReverted(run: FunctionRun, name: ProfileName, { old, before, after, hasRead }: BlindUpdate): void {
	for (const [field] of [...(old as Fields), ...(before as Fields)]) {
		const isAsOld = (data: object): boolean => sameData((data as Fields).get(field), (old as Fields).get(field));
		if (isAsOld(before) || !isAsOld(after)) continue;
		// An update that is built from a fresh read can arrive at the old value, but not at the old table itself.
		const value = (after as Fields).get(field);
		if (hasRead && !(typeIs(value, "table") && value === (old as Fields).get(field))) continue;
		error(
			`Baton: the update at ${gameLine(run.by)} takes no parameter, and restored the old data${pathSegment(field)} ` +
				`(key "${name.key}"). Build the new data from the function's parameter`,
			0,
		);
	}
}
