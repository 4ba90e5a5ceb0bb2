import { Violation } from "./violation";

/** The errors that have ended the runs of one action. */
export interface ActionErrors {
	readonly count: number;
	readonly first: string;
}

/** What an action throws to end itself after a failed check, which is no script error. */
export const CHECK_FAILED = "A check of this action has failed";

/** Collects the failed checks and the errors of one game's actions. */
export class ActionResults {
	/** The first failure of each check. */
	public readonly failedChecks = new Array<Violation>();
	public readonly errors = new Map<string, ActionErrors>();
	/** The errors with which `trigger` has ended actions whose target was missing. */
	public readonly absences = new Set<string>();
	private readonly names = new WeakMap<thread, string>();

	/** Call it from the thread that runs the action `name`. */
	public begin(name: string): void {
		this.names.set(coroutine.running(), name);
	}

	public failCheck(failed: Violation): void {
		if (!this.failedChecks.some(({ text }) => text === failed.text)) this.failedChecks.push(failed);
	}

	/** Returns true for an error that the kit has thrown only to end an action. `coroutine.wrap` may have prefixed it. */
	public isEnding(cause: unknown): boolean {
		if (cause === CHECK_FAILED) return true;
		return typeIs(cause, "string") && [...this.absences].some((text) => cause.sub(-text.size()) === text);
	}

	/** Counts an error if it has ended an action. */
	public noteError(thread: thread | undefined, message: string): void {
		const name = thread && this.names.get(thread);
		if (name === undefined) return;
		const { count = 0, first = message } = this.errors.get(name) ?? {};
		this.errors.set(name, { count: count + 1, first });
	}
}
