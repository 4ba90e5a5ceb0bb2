import { Platform } from "../../platform/platform";
import { Waiter } from "../waiter";

/** A condition variable: threads wait on it, and recheck their condition after each `tell`. */
export class ConditionVariable {
	private told?: Waiter<true>;

	public constructor(private readonly platform: Pick<Platform, "task" | "clock">) {}

	/** Wakes all waiting threads. Does not yield. */
	public tell(): void {
		const { told } = this;
		this.told = undefined;
		told?.resolve(true);
	}

	/** Yields until the next change, or until `seconds` have passed. Returns whether it was a change. */
	public wait(seconds?: number): boolean {
		this.told ??= new Waiter<true>(this.platform);
		return this.told.wait(seconds) === true;
	}

	/** Yields until `isMet` returns true. Returns false if `deadline`, on the platform's clock, passes first. */
	public until(isMet: () => boolean, deadline = math.huge): boolean {
		const { clock, task: taskLibrary } = this.platform;
		while (!isMet()) {
			const left = deadline - clock();
			if (left <= 0) return false;
			const isTold = this.wait(left < math.huge ? left : undefined);
			// Do not time out inside `tell`, whose caller may be between a commit's function and its outcome (rule E2).
			if (isTold && clock() >= deadline && !isMet()) taskLibrary.wait(0);
		}
		return true;
	}
}
