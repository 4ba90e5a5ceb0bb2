import { MAX_SPILL_BYTES, STEADY_SPILL_BYTES } from "../../../src/wal/budget";
import { chooseStore, planSpill, SpillFacts, StoreFacts } from "../../../src/wal/chooseStore";

const CALM: StoreFacts = { bytes: 1000, room: 1000, isFailingOver: false, isSpillDown: false, isBeating: true };

const STORES: ReadonlyArray<readonly [name: string, facts: Partial<StoreFacts>, store: string]> = [
	["it fits", {}, "primary"],
	["it is too large", { bytes: 1001 }, "spill"],
	["it is too large, and the spill is down", { bytes: 1001, isSpillDown: true }, "spill"],
	["MemoryStore has failed", { isFailingOver: true }, "spill"],
	["both have failed, and heartbeats work", { isFailingOver: true, isSpillDown: true }, "primary"],
	["both have failed, and so do heartbeats", { isFailingOver: true, isSpillDown: true, isBeating: false }, "spill"],
];

const FREE = { failover: 0, lone: 0, spill: 0 };
const BUSY = { failover: 7, lone: 4, spill: 0 };
const HUGE = MAX_SPILL_BYTES + 1;

const USUAL: SpillFacts = {
	bytes: 5000,
	migratingBytes: 0,
	players: 2,
	isAllowed: true,
	isFailingOver: false,
	isUrgent: false,
	failures: 0,
	isCovered: true,
	canSaveDirectly: false,
	delays: FREE,
};

const PLANS: ReadonlyArray<readonly [name: string, facts: Partial<SpillFacts>, plan: string]> = [
	["the usual case", { delays: BUSY }, "write"],
	["it could not be announced", { isAllowed: false }, "failed heartbeat"],
	["a failover is paced", { isFailingOver: true, delays: BUSY }, "postponed 7"],
	["but not its first retry", { isFailingOver: true, delays: BUSY, failures: 1 }, "write"],
	["its second retry is", { isFailingOver: true, delays: BUSY, failures: 2 }, "postponed 7"],
	["a save waits in a failover", { isFailingOver: true, delays: BUSY, isUrgent: true }, "write"],
	["a lone player is paced", { players: 1, delays: BUSY, canSaveDirectly: true }, "postponed 4"],
	["a lone player is saved", { players: 1, canSaveDirectly: true }, "saveDirectly"],
	["but not in a failover", { players: 1, canSaveDirectly: true, isFailingOver: true }, "write"],
	["nor while a save waits", { players: 1, canSaveDirectly: true, isUrgent: true }, "write"],
	["the byte budget is used up", { delays: { ...FREE, spill: 2 }, isUrgent: true }, "postponed 2 awaited"],
	["and stays so", { delays: { ...FREE, spill: 2 }, bytes: STEADY_SPILL_BYTES + 1 }, "postponed 2 awaited large"],
	["it is too large", { bytes: HUGE }, "failed size"],
	["until a migration is saved", { bytes: HUGE, migratingBytes: 1 }, "postponed 1 awaited"],
	["which takes too long", { bytes: HUGE, migratingBytes: 1, isCovered: false }, "failed size"],
];

function planOf(facts: SpillFacts): string {
	const plan = planSpill(facts);
	if (plan.kind === "failed") return `failed ${plan.cause}`;
	if (plan.kind !== "postponed") return plan.kind;
	return `postponed ${plan.seconds}${plan.isAwaited ? " awaited" : ""}${plan.isTooLarge ? " large" : ""}`;
}

export = () => {
	for (const [name, facts, store] of STORES)
		it(`rule T5.8: ${name}`, () => expect(chooseStore({ ...CALM, ...facts })).to.equal(store));

	for (const [name, facts, plan] of PLANS)
		it(`the spill: ${name}`, () => expect(planOf({ ...USUAL, ...facts })).to.equal(plan));
};
