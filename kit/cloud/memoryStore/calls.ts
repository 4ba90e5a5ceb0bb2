import { decodeJson, tryEncodeJson } from "../json";
import { ApplyOutcome, CallDescriptor, FailureKind } from "../requests";
import { ServiceServer, ServiceWorld } from "../surroundings";
import { MemoryStoreCode, memoryStoreError } from "./errors";
import {
	MAX_EXPIRATION_SECONDS,
	MAX_KEY_CHARACTERS,
	MAX_VALUE_BYTES,
	memoryQuota,
	READS_PER_KEY,
	UNITS_PER_PARTITION,
	unitsPerMinute,
	WRITES_PER_KEY,
} from "./limits";
import { SortKey } from "./memory";
import { MemoryCloud } from "./memoryCloud";

export type MapKind = "HashMap" | "SortedMap";

const failureCodes: Record<FailureKind, MemoryStoreCode> = {
	failed: "InternalError",
	answerLost: "InternalError",
	throttled: "RequestThrottled",
	unreachable: "InternalError",
};

export interface MapCall {
	/** The method's name without `Async`, such as `Update`. */
	readonly operation: string;
	readonly key?: string;
	/** Request units; 1 by default. */
	readonly units?: number;
	/** A validation error, which fails the call before it is sent. */
	readonly problem?: string;
	/** True if the call has a transform, which runs on the calling server. */
	readonly runsHere?: boolean;
}

/** A transform's result. An undefined `value` cancels the update. */
export interface Transformed {
	readonly value: unknown;
	readonly sortKey?: SortKey;
}

/** What is known while a call of a map is applied. */
export interface MapContext {
	readonly staleSeconds?: number;
	readonly attempt: number;
	/** Notes that nothing was written. */
	readonly cancel: () => void;
}

/** The limits, errors and updates that hash maps and sorted maps share, for one map on one server. */
export class MapCalls {
	/** The map's name in {@link MemoryCloud.memory}. Sorted maps have a separate namespace. */
	public readonly id: string;

	public constructor(
		public readonly world: ServiceWorld,
		private readonly server: ServiceServer,
		public readonly cloud: MemoryCloud,
		private readonly kind: MapKind,
		private readonly name: string,
	) {
		this.id = kind === "HashMap" ? name : `${kind} ${name}`;
	}

	/** Makes a call. Yields; throws when it fails. */
	public make<T>(call: MapCall, apply: (context: MapContext) => ApplyOutcome<T>): T {
		const { requests, switches } = this.world;
		const { operation, key, units = 1, problem } = call;
		const descriptor: CallDescriptor = {
			service: "MemoryStore",
			op: `${operation}Async`,
			store: this.name,
			key,
			failureText: (kind) => this.failure(failureCodes[kind], operation),
			arrive: () => {
				if (switches.limits) this.takeUnits(operation, key, units);
			},
			needsServer: call.runsHere === true ? () => true : undefined,
		};
		if (problem !== undefined) requests.refuse(this.server, descriptor, problem);
		return requests.call(this.server, descriptor, ({ staleSeconds, attempt, call: entry }) =>
			apply({ staleSeconds, attempt, cancel: () => (entry.outcome = "cancelled") }),
		);
	}

	/** Stores a value. Returns true if it replaced one. */
	public set(key: string, value: unknown, expiration: number, sortKey?: SortKey): boolean {
		const text = value === undefined ? undefined : tryEncodeJson(value);
		const problem =
			this.keyProblem("Set", key) ??
			this.expirationProblem("Set", expiration) ??
			(text === undefined ? this.failure("InvalidRequest", "Set") : undefined);
		return this.make<boolean>({ operation: "Set", key, problem }, () => {
			this.checkRoom("Set", key, text as string);
			return {
				commit: () => {
					const seconds = this.life(expiration);
					const replaced = this.cloud.memory.write(this.id, key, text as string, seconds, sortKey);
					return replaced || !this.world.switches.memorySetTellsCreation;
				},
			};
		});
	}

	/** Changes a value by a transform, which runs again after a conflict. */
	public update(
		key: string,
		expiration: number,
		units: number,
		transform: (value: unknown, sortKey: SortKey | undefined) => Transformed,
	): Transformed {
		const problem = this.keyProblem("Update", key) ?? this.expirationProblem("Update", expiration);
		return this.make<Transformed>({ operation: "Update", key, units, problem, runsHere: true }, (context) =>
			this.applyUpdate(key, expiration, transform, context),
		);
	}

	public remove(key: string): void {
		this.make<undefined>({ operation: "Remove", key, problem: this.keyProblem("Remove", key) }, () => ({
			commit: () => {
				this.cloud.memory.remove(this.id, key);
				return undefined;
			},
		}));
	}

	public failure(code: MemoryStoreCode, operation: string, detail?: string): string {
		return memoryStoreError(code, `${this.kind}.${operation}`, detail);
	}

	public keyProblem(operation: string, key: string): string | undefined {
		const [length] = utf8.len(key);
		const fits = typeIs(length, "number") && length >= 1 && length <= MAX_KEY_CHARACTERS;
		return fits ? undefined : this.failure("InvalidRequest", operation, "The key must have 1 to 128 characters.");
	}

	/** Counts units of the experience's quota and of the partition's limit; throws where one is used up. */
	public takeUnits(operation: string, key: string | undefined, units: number): void {
		if (!this.takeOfPartition(operation, key, units))
			error(this.failure("PartitionRequestsOverLimit", operation), 0);
		const fits = this.cloud.units.take("units", unitsPerMinute(this.cloud.users()), units);
		if (!fits) error(this.failure("RequestThrottled", operation), 0);
	}

	/** How many partitions a hash map has is not published, so only the limits of its keys count. */
	private takeOfPartition(operation: string, key: string | undefined, units: number): boolean {
		const { units: counter } = this.cloud;
		if (this.kind !== "HashMap" || key === undefined)
			return counter.take(`${this.id}\n`, UNITS_PER_PARTITION, units);
		const reads = operation === "Get" || operation === "Update";
		if (reads && !counter.take(`read ${this.id}\n${key}`, READS_PER_KEY)) return false;
		return operation === "Get" || counter.take(`write ${this.id}\n${key}`, WRITES_PER_KEY);
	}

	private applyUpdate(
		key: string,
		expiration: number,
		transform: (value: unknown, sortKey: SortKey | undefined) => Transformed,
		{ attempt, cancel }: MapContext,
	): ApplyOutcome<Transformed> {
		const { switches } = this.world;
		const { memory } = this.cloud;
		if (attempt > switches.memoryUpdateAttempts) error(this.failure("UpdateConflict", "Update"), 0);
		if (switches.memoryShortLivedUpdateFails && memory.isShortLived(this.id, key)) {
			error(this.failure("InternalError", "Update"), 0);
		}
		const before = memory.read(this.id, key);
		const value = before === undefined ? undefined : decodeJson(before);
		const run = this.server.runner.callNow(() => transform(value, memory.sortKeyOf(this.id, key)));
		if (run.kind !== "returned") {
			const cause = run.kind === "threw" ? tostring(run.cause) : "Callbacks cannot yield";
			this.server.platform.warn(cause);
			if (switches.memoryTransformErrorRaises) error(this.failure("TransformCallbackFailed", "Update"), 0);
		}
		if (run.kind !== "returned" || run.value.value === undefined) {
			cancel();
			return { answer: { value: undefined } };
		}
		const { sortKey } = run.value;
		const text = tryEncodeJson(run.value.value);
		if (text === undefined) error(this.failure("InvalidRequest", "Update"), 0);
		this.checkRoom("Update", key, text);
		return {
			commit: () => {
				memory.write(this.id, key, text, this.life(expiration), sortKey);
				return { value: decodeJson(text), sortKey };
			},
			valid: () => memory.read(this.id, key) === before,
		};
	}

	private expirationProblem(operation: string, seconds: number): string | undefined {
		const fits = typeIs(seconds, "number") && seconds >= 0 && seconds <= MAX_EXPIRATION_SECONDS;
		return fits ? undefined : this.failure("InvalidExpirationTime", operation);
	}

	private life(expiration: number): number {
		return this.world.switches.memoryWholeSeconds ? math.floor(expiration) : expiration;
	}

	/** Throws when the value is too large, or makes the experience hold more than its quota. */
	private checkRoom(operation: string, key: string, text: string): void {
		if (text.size() > MAX_VALUE_BYTES) error(this.failure("ItemValueSizeTooLarge", operation), 0);
		if (!this.world.switches.limits) return;
		const { memory } = this.cloud;
		const quota = memoryQuota(this.cloud.quotaUsers());
		if (memory.bytesWith(this.id, key, text) <= quota) return;
		memory.sweep();
		// A write that does not grow its value succeeds even over the quota.
		const before = memory.read(this.id, key);
		if (before !== undefined && text.size() <= before.size()) return;
		if (memory.bytesWith(this.id, key, text) > quota) error(this.failure("TotalMemoryOverLimit", operation), 0);
	}
}
