import { KeyInfo, TransformReturn } from "../../../src/platform/platform";
import { ApplyContext, ApplyOutcome } from "../requests";
import { Packed, unpackStored } from "./json-copy";
import { KeyInfoSnapshot } from "./key-info";
import { KeyHistory, StoredVersion } from "./key-history";
import type { StoreHandle } from "./store";

/** What an update comes to: the version it wrote, or what it kept. */
export interface UpdateAnswer {
	readonly version: StoredVersion | undefined;
	readonly cancelled: boolean;
}

/** What one run of the transform decided, on what base. */
interface Plan {
	/** The version that the transform saw, a tombstone too. */
	readonly base: StoredVersion | undefined;
	/** Undefined: keep what is stored. */
	readonly packed?: Packed;
	readonly userIds?: Array<number>;
	readonly metadata?: object;
}

interface Returned {
	readonly value: unknown;
	readonly userIds?: Array<number>;
	readonly metadata?: object;
}

/**
 * One `UpdateAsync`: reads and runs the transform when the request arrives, and writes some time later; when another write
 * came in between, the transform runs again on that. One that decided to write nothing is done.
 */
export class UpdateRun {
	private plan: Plan | undefined;
	private charged = false;

	public constructor(
		private readonly handle: StoreHandle,
		private readonly key: string,
		private readonly history: KeyHistory,
		private readonly transform: (value: unknown, info: KeyInfo | undefined) => TransformReturn,
	) {}

	/** Whether the next step runs the transform. */
	public needsServer(): boolean {
		return this.isStale(this.plan);
	}

	public arrive(): void {
		const errors = this.handle.errors("UpdateAsync");
		this.handle.world.dataStores.budget.take("StandardRead", errors);
		this.plan = this.runTransform();
	}

	/** Runs the transform again if another write has come in between. Returns whether it then still wants to write. */
	public startsOver(): boolean {
		if (!this.isStale(this.plan)) return false;
		this.plan = this.runTransform();
		return this.plan.packed !== undefined;
	}

	public apply(context: ApplyContext): ApplyOutcome<UpdateAnswer> {
		let plan = this.plan;
		if (plan === undefined || context.attempt > 1 || this.isStale(plan)) {
			plan = this.runTransform();
			this.plan = plan;
		}
		const { packed, userIds, metadata, base } = plan;
		if (packed === undefined) {
			context.call.outcome = "cancelled";
			return { answer: { version: this.history.live(), cancelled: true } };
		}
		const valid = (): boolean => this.history.current === base;
		const outcome = this.handle.writeOutcome(
			this.history,
			this.key,
			packed,
			{ userIds, metadata },
			"UpdateAsync",
			valid,
		);
		if (outcome.commit === undefined) return outcome as ApplyOutcome<UpdateAnswer>;
		const write = outcome.commit;
		if (!this.charged) {
			this.handle.world.dataStores.budget.take("StandardWrite", this.handle.errors("UpdateAsync"));
			this.charged = true;
		}
		return { commit: () => ({ version: write(), cancelled: false }), valid };
	}

	private isStale(plan: Plan | undefined): boolean {
		if (plan === undefined) return true;
		if (this.handle.world.switches.updateBase === "unchecked") return false;
		return plan.packed !== undefined && plan.base !== this.history.current;
	}

	private runTransform(): Plan {
		const { world, server } = this.handle;
		const newest = this.history.current;
		const isOlder = world.switches.updateBase === "older" && this.plan === undefined;
		const base = isOlder ? (newest?.before ?? newest) : newest;
		const live = base === undefined || base.deleted ? undefined : base;
		const counted = this.handle.countRead(this.history, live, "UpdateAsync");
		// A key read too much fails here even where reads would wait: a transform cannot be held up.
		if (counted !== undefined) error(this.handle.errors("UpdateAsync").keyThrottled(), 0);
		const outcome = server.runner.callNow((): Returned => {
			const info = live !== undefined ? new KeyInfoSnapshot(live) : undefined;
			const [value, userIds, metadata] = this.transform(
				live !== undefined ? server.runner.uncounted(() => unpackStored(live.packed)) : undefined,
				info,
			);
			return { value, userIds, metadata };
		});
		if (outcome.kind !== "returned") {
			const [cause, traceback] =
				outcome.kind === "threw"
					? [tostring(outcome.cause), outcome.traceback]
					: ["Callbacks cannot yield", ""];
			if (world.switches.transformErrorPropagates) error(cause, 0);
			// A crashed server reports no errors.
			if (server.runner.alive) world.threadError(server.name, `Transform function error ${cause}`, traceback);
			return { base };
		}
		const { value, userIds, metadata } = outcome.value;
		if (value === undefined) return { base };
		return { base, packed: this.handle.pack(value, userIds, metadata), userIds, metadata };
	}
}
