import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { RawRecord } from "../../../src/sharing/rawRecord";
import { STORE } from "../fleet/games";
import { Judge } from "../judge/judge";
import { Findings } from "../common/sideGame";
import { Data, idOfMessage, idsOf } from "./apis";

/** A call without a fault takes longer only if it waits for a quota. */
const WAITED_SECONDS = 3;

/** Somebody waits for a load or a receipt. */
export interface Wait {
	readonly kind: "join" | "receipt";
	readonly server: Server;
	readonly key: string;
	readonly from: number;
	to?: number;
	/** When a load has returned, whether or not its player was still waiting. */
	returnedAt?: number;
	isServed: boolean;
	/** The load returned nil on a running server, while its player was waiting. */
	isRejected?: boolean;
}

/** What one library has made of a program. */
export class Ledger {
	/** The verdicts on its edits. Only the drop-in's count. */
	public readonly findings: Findings;
	public readonly edits: Judge;
	/** By step. */
	public readonly waits = new Map<string, Wait>();
	/** What went wrong in plain sight, by a name that is the same for both libraries. */
	public readonly harms = new Map<string, string>();
	/** By key: what the record has now. */
	public readonly stored = new Map<string, ReadonlySet<string>>();
	/** The text of each thing at the end, by its step. */
	public readonly things = new Map<string, string>();
	/** When each step began. */
	public readonly times = new Array<number>();
	public writes = 0;

	public constructor(
		public readonly world: World,
		isDropIn: boolean,
	) {
		world.dataStores.onStored = ({ name }, key, { writer }) => {
			if (name === STORE) this.written(key, `${writer}`);
		};
		this.findings = new Findings(world);
		this.edits = new Judge(world, { stores: isDropIn ? [STORE] : [], idsOf, idOfMessage }, this.findings);
	}

	public harm(name: string, detail = ""): void {
		this.world.trace.note("judge", `${name} ${detail}`);
		this.harms.set(name, detail);
	}

	/** Whether the key's quota of bytes has held up or refused a call. */
	public isThrottled(key: string): boolean {
		return this.world.trace.calls.some(({ store, key: called, at, answeredAt = at, fault, failure }) => {
			if (store !== STORE || called !== key || fault !== undefined) return false;
			return failure !== undefined
				? failure.find("KeyThrottled")[0] !== undefined
				: answeredAt - at > WAITED_SECONDS;
		});
	}

	private written(key: string, writer: string): void {
		const record = this.world.store(STORE).get<RawRecord>(key);
		const ids = idsOf(record?.Data as Data | undefined);
		this.writes += 1;
		this.stored.set(key, new Set(ids));
		this.world.trace.note(writer, `stores ${key}: ${ids.sort().join(" ")}`);
	}
}
