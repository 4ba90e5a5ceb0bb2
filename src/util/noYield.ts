import { errorText } from "./errorText";

/** A call that returned. */
export interface Returned<T> {
	readonly ok: true;
	readonly value: T;
}

/** A call that threw, or tried to yield and was ended there. */
export interface NotReturned {
	readonly ok: false;
	readonly yielded: boolean;
	/** The error as text, or a message saying that the callback yielded. */
	readonly message: string;
	/** The thrown value itself; undefined where it yielded. */
	readonly thrown?: unknown;
	/** Where in the callback it threw or yielded. */
	readonly traceback: string;
}

export type CallResult<T> = Returned<T> | NotReturned;

/** Luau's error for a write to a frozen table. */
const READONLY = "attempt to modify a readonly table";
const READONLY_CURE =
	". Baton's data is read-only: write to the draft of edit, ctx.edit or editing(), within its path if it has one";

/** What a thread of {@link noYield} yields when its callback has returned. */
const DONE = {};
/** The shared result for callbacks that return nothing, which saves an allocation. */
const NOTHING: Returned<unknown> = table.freeze({ ok: true, value: undefined });
/** A pool of idle threads. A new thread for each update would account for most of its allocations. */
const idle = new Array<thread>();
/** The callback that a thread is about to run. */
let wanted: (() => unknown) | undefined;

/** The thread of the innermost callback that is running, if what it does can be undone. */
let undoable: thread | undefined;

/** Whether this thread runs a callback whose changes are dropped if it throws or yields. */
export function isUndoable(): boolean {
	return undoable !== undefined && undoable === coroutine.running();
}

function runEach(): void {
	// No variable here: while the thread waits, it would keep the last callback's data in memory.
	for (;;) coroutine.yield(DONE, takeWanted()());
}

function takeWanted(): () => unknown {
	const callback = wanted!;
	wanted = undefined;
	return callback;
}

/**
 * Runs a game's callback that must not yield, and returns its value or its failure. A callback that yields is cancelled
 * at that point. Does not yield or throw.
 *
 * @param cancel Ends a thread that yielded. Pass `platform.task.cancel` if a platform is available.
 * @param canUndo What {@link isUndoable} returns inside the callback.
 */
export function noYield<T>(callback: () => T, cancel?: (thread: thread) => void, canUndo = false): CallResult<T> {
	let thread = idle.pop() ?? coroutine.create(runEach);
	const outer = undoable;
	wanted = callback;
	undoable = canUndo ? thread : undefined;
	let [isOk, sign, value] = coroutine.resume(thread) as LuaTuple<[boolean, unknown, unknown]>;
	if (wanted !== undefined) {
		// The callback did not run: the game had resumed the pooled thread, which killed it. Use a new one.
		thread = coroutine.create(runEach);
		undoable = canUndo ? thread : undefined;
		[isOk, sign, value] = coroutine.resume(thread) as LuaTuple<[boolean, unknown, unknown]>;
	}
	undoable = outer;
	if (!isOk) {
		const traceback = traceOf(thread);
		const advised = typeIs(sign, "string") ? sign.gsub(`${READONLY}$`, `%0${READONLY_CURE}`)[0] : sign;
		// A library function, such as `table.remove`, throws that error without a line.
		const thrown = sign === READONLY ? `${advised}\n${traceback}` : advised;
		return { ok: false, yielded: false, message: errorText(thrown), thrown, traceback };
	}
	if (sign === DONE) {
		idle.push(thread);
		return value === undefined ? (NOTHING as Returned<T>) : { ok: true, value: value as T };
	}
	const traceback = traceOf(thread);
	// Cancel the thread so that nothing resumes the callback later. If that fails, leave it alone.
	pcall(() => (cancel !== undefined ? cancel(thread) : coroutine.close(thread)));
	return { ok: false, yielded: true, message: "it yielded, but it must not yield", traceback };
}

/**
 * Returns a callback's value, rethrows its error, or throws if it yielded. `what` names the callback, as in
 * `the function given to profile.update`. `level` is passed to `error`.
 */
export function valueOf<T>(result: CallResult<T>, what: string, level: number): T {
	if (result.ok) return result.value;
	if (result.yielded)
		error(
			`Baton: ${what} yielded, but it must not yield. Wait before or after the call instead\n${result.traceback}`,
			level,
		);
	error(result.thrown, 0);
}

function traceOf(thread: thread): string {
	return debug.traceback(thread);
}
