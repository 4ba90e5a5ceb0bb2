import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { STORE } from "../fleet/games";
import { Judge } from "../judge/judge";
import { Findings } from "../common/sideGame";
import { Data, idOfMessage, idsOf } from "./apis";

/** A call without a fault takes longer only if it waits for a quota. */
const WAITED_SECONDS = 3;

/** A player's wait for a load or a receipt. */
export interface Wait {
	readonly kind: "join" | "receipt";
	readonly server: Server;
	readonly key: string;
	readonly from: number;
	to?: number;
	/** When the load returned, whether or not its player was still waiting. */
	returnedAt?: number;
	isServed: boolean;
	/** True if the load returned nil on a running server, while its player was waiting. */
	isRejected?: boolean;
}

/** The results of one program on one library. */
export class Ledger {
	/** The judge's findings. Only the drop-in's count. */
	public readonly findings: Findings;
	public readonly edits: Judge;
	/** The waits, by step id. */
	public readonly waits = new Map<string, Wait>();
	/** The problems that the game itself has seen, by a name that is the same for both libraries. */
	public readonly harms = new Map<string, string>();
	/** The ids that each key's record has now. */
	public readonly stored = new Map<string, ReadonlySet<string>>();
	/** The final value of each entry of `things` as text, by step id. */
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

	/** Returns true if the key's throughput quota has delayed or rejected a call. */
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
