import { ServiceName } from "../../../kit/cloud/latency";
import { Server } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";
import { World } from "../../../kit/cloud/world";
import { RawRecord } from "../../../src/sharing/rawRecord";
import { STORE } from "../fleet/games";
import { Judge } from "../judge/judge";
import { Findings } from "../sideGame";
import { Data, idOfMessage, idsOf } from "./apis";

/** The longest pause between retries, so the luck of who tries first after a fault. */
export const RETRY_SECONDS = 20;
/** A call without a fault takes longer only if it waits for a quota. */
const WAITED_SECONDS = 3;
const LARGE_BYTES = 1_000_000;
const QUOTA_BYTES = 4_000_000;

/** A session, from its load on. */
export interface Visit {
	readonly server: Server;
	readonly key: string;
	readonly since: number;
	leftAt?: number;
	/** Its record has been without a lock before the player left. */
	isUnlocked?: true;
}

/** An offline edit: when it first began to read, and when it landed. */
interface OfflineEdit {
	readonly key: string;
	readonly readAt: number;
	storedAt?: number;
}

/** Somebody waits for a load or a receipt. */
export interface Wait {
	readonly server: Server;
	readonly key: string;
	readonly from: number;
	to?: number;
	/** When a load has returned, whether or not its player was still waiting. */
	returnedAt?: number;
	isServed: boolean;
}

/** What one library has made of a program. */
export class Ledger {
	/** The verdicts on its edits. Only the drop-in's count. */
	public readonly findings: Findings;
	public readonly edits: Judge;
	/** In the order of their loads. */
	public readonly visits = new Array<Visit>();
	/** By step. */
	public readonly waits = new Map<string, Wait>();
	public readonly offlineEdits = new Map<string, OfflineEdit>();
	/** What went wrong in plain sight, by a name that is the same for both libraries. */
	public readonly harms = new Map<string, string>();
	/** By key: what the record has now. */
	public readonly stored = new Map<string, ReadonlySet<string>>();
	/** The text of each thing at the end, by its step. */
	public readonly things = new Map<string, string>();
	/** When each step began, and when a service had faults. */
	public readonly times = new Array<number>();
	public readonly troubles = new Array<{
		readonly service: ServiceName;
		readonly from: number;
		readonly to: number;
	}>();
	/** The writes of which a key's quota takes only three a minute or fewer, each with its share of that minute. */
	public readonly largeWrites = new Array<{ readonly key: string; readonly at: number; readonly share: number }>();
	/** By key: the size of its largest record. */
	public readonly mostBytes = new Map<string, number>();
	public writes = 0;

	public constructor(
		public readonly world: World,
		isDropIn: boolean,
	) {
		world.dataStores.onStored = ({ name }, key, { writer, packed }) => {
			if (name !== STORE) return;
			this.written(key, `${writer}`);
			this.mostBytes.set(key, math.max(packed.bytes, this.mostBytes.get(key) ?? 0));
			const share = 1 / math.max(1, math.floor(QUOTA_BYTES / packed.bytes));
			if (packed.bytes > LARGE_BYTES) this.largeWrites.push({ key, at: world.now(), share });
		};
		this.findings = new Findings(world);
		this.edits = new Judge(world, { stores: isDropIn ? [STORE] : [], idsOf, idOfMessage }, this.findings);
	}

	public harm(name: string, detail = ""): void {
		this.world.trace.note("judge", `${name} ${detail}`);
		this.harms.set(name, detail);
	}

	public visitBefore(key: string, at: number): Visit | undefined {
		return this.visits.filter((visit) => visit.key === key && visit.since < at).pop();
	}

	/** The calls for this key that an outage has failed in this time. */
	public failedCalls(key: string, since: number, upTo: number): ReadonlyArray<TraceCall> {
		const calls = this.world.trace.select({ store: STORE, key, since, upTo });
		return calls.filter(({ fault }) => fault !== undefined && fault !== "delay" && fault !== "loseCommit");
	}

	/** Seconds from the first to the last of those that it has refused or, with `countsTimeouts`, left unanswered. */
	public refusedFor(key: string, since: number, upTo: number, countsTimeouts: boolean): number {
		const calls = this.failedCalls(key, since, upTo);
		const refused = calls.filter(({ fault }) => countsTimeouts || fault === "failBefore" || fault === "throttle");
		return refused.isEmpty() ? 0 : refused[refused.size() - 1].at - refused[0].at;
	}

	/** Seconds of the slowest call for this key that a fault has delayed in this time. */
	public longestDelay(key: string, since: number, upTo: number): number {
		const calls = this.world.trace.select({ store: STORE, key, since, upTo });
		return math.max(0, ...calls.map(({ fault, at, answeredAt = at }) => (fault === "delay" ? answeredAt - at : 0)));
	}

	/** Whether the key's quota of bytes has held up or refused a call in this time. */
	public isThrottled(key: string, from = 0, to = math.huge): boolean {
		return this.world.trace.calls.some(({ store, key: called, at, answeredAt = at, fault, failure }) => {
			if (store !== STORE || called !== key || fault !== undefined || at > to || answeredAt < from) return false;
			return failure !== undefined
				? failure.find("KeyThrottled")[0] !== undefined
				: answeredAt - at > WAITED_SECONDS;
		});
	}

	/** Whether the quota was holding up or refusing a write of this visit when its server ended. */
	public isHeldUpAtEnd({ server, key }: Visit): boolean {
		const { name, endedAt = -math.huge } = server;
		const calls = this.world.trace.calls.filter(
			(call) => call.server === name && call.store === STORE && call.key === key,
		);
		const last = calls.filter(({ answeredAt }) => answeredAt !== undefined).pop();
		if (last?.failure?.find("KeyThrottled")[0] !== undefined && endedAt - last.at < RETRY_SECONDS) return true;
		return calls.some(
			({ at, answeredAt, fault }) =>
				answeredAt === undefined && fault === undefined && endedAt - at > WAITED_SECONDS,
		);
	}

	/**
	 * Whether the lock that `wait` would have met was wiped by an offline edit that had read the record before that session,
	 * or that came too late to be made in `other`.
	 */
	public hasWipedLock(wait: Wait, other: Ledger): boolean {
		const served = [...this.waits].mapFiltered(([id, each]) =>
			id.sub(1, 4) === "join" && each.key === wait.key && each.isServed && each !== wait ? each.to : undefined,
		);
		const lockedAt = math.max(-math.huge, ...served.filter((to) => to < wait.to!));
		return [...this.offlineEdits].some(([id, { key, readAt, storedAt = math.huge }]) => {
			const isWiping = readAt < lockedAt || !other.offlineEdits.has(id);
			return isWiping && key === wait.key && lockedAt < storedAt && storedAt <= wait.to!;
		});
	}

	private written(key: string, writer: string): void {
		const record = this.world.store(STORE).get<RawRecord>(key);
		const ids = idsOf(record?.Data as Data | undefined);
		const visit = this.visitBefore(key, math.huge);
		if (visit !== undefined && visit.leftAt === undefined && record?.MetaData?.ActiveSession === undefined)
			visit.isUnlocked = true;
		this.writes += 1;
		this.stored.set(key, new Set(ids));
		this.world.trace.note(writer, `stores ${key}: ${ids.sort().join(" ")}`);
		for (const id of ids) {
			const edit = this.offlineEdits.get(id);
			if (edit !== undefined) edit.storedAt ??= this.world.now();
		}
	}
}
