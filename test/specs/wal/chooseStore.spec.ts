import { MAX_SPILL_BYTES, STEADY_SPILL_BYTES } from "../../../src/wal/budget";
import { chooseStore, planSpill, SpillFacts, StoreFacts } from "../../../src/wal/chooseStore";

const CALM: StoreFacts = { bytes: 1000, room: 1000, isFailingOver: false, isSpillDown: false, isBeating: true };

const STORES: ReadonlyArray<readonly [name: string, facts: Partial<StoreFacts>, store: string]> = [
	["it fits there", {}, "primary"],
	["it is too large for MemoryStore", { bytes: 1001 }, "spill"],
	["it is too large for MemoryStore, even while the DataStore fails", { bytes: 1001, isSpillDown: true }, "spill"],
	["MemoryStore has failed", { isFailingOver: true }, "spill"],
	["both logs have failed but heartbeats work", { isFailingOver: true, isSpillDown: true }, "primary"],
	["both logs and the heartbeats have failed", { isFailingOver: true, isSpillDown: true, isBeating: false }, "spill"],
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
	["normally starts without a delay", { delays: BUSY }, "write"],
	["fails if MemoryStore must point to it first and cannot", { isAllowed: false }, "failed heartbeat"],
	["is rate-limited during a MemoryStore outage", { isFailingOver: true, delays: BUSY }, "postponed 7"],
	[
		"is retried immediately after one failure in a MemoryStore outage",
		{ isFailingOver: true, delays: BUSY, failures: 1 },
		"write",
	],
	[
		"is rate-limited after two failures in a MemoryStore outage",
		{ isFailingOver: true, delays: BUSY, failures: 2 },
		"postponed 7",
	],
	[
		"is not delayed in a MemoryStore outage if a save waits for it",
		{ isFailingOver: true, delays: BUSY, isUrgent: true },
		"write",
	],
	["is rate-limited on a one-player server", { players: 1, delays: BUSY, canSaveDirectly: true }, "postponed 4"],
	["is replaced by a save on a one-player server", { players: 1, canSaveDirectly: true }, "saveDirectly"],
	[
		"is not replaced by a save during a MemoryStore outage",
		{ players: 1, canSaveDirectly: true, isFailingOver: true },
		"write",
	],
	[
		"is not replaced by a save if a save waits for it",
		{ players: 1, canSaveDirectly: true, isUrgent: true },
		"write",
	],
	[
		"waits for its key's write quota, even if a save waits for it",
		{ delays: { ...FREE, spill: 2 }, isUrgent: true },
		"postponed 2 awaited",
	],
	[
		"is reported as too large if its key's write quota cannot sustain its size",
		{ delays: { ...FREE, spill: 2 }, bytes: STEADY_SPILL_BYTES + 1 },
		"postponed 2 awaited large",
	],
	["fails if it exceeds the maximum size", { bytes: HUGE }, "failed size"],
	[
		"waits if only an unsaved migration makes it too large",
		{ bytes: HUGE, migratingBytes: 1 },
		"postponed 1 awaited",
	],
	[
		"fails if an unsaved migration keeps it too large for too long",
		{ bytes: HUGE, migratingBytes: 1, isCovered: false },
		"failed size",
	],
];

function planOf(facts: SpillFacts): string {
	const plan = planSpill(facts);
	if (plan.kind === "failed") return `failed ${plan.cause}`;
	if (plan.kind !== "postponed") return plan.kind;
	return `postponed ${plan.seconds}${plan.isAwaited ? " awaited" : ""}${plan.isTooLarge ? " large" : ""}`;
}

export = () => {
	for (const [name, facts, store] of STORES)
		it(`rule T5.8: a log write goes to ${store === "primary" ? "MemoryStore" : "the DataStore"} if ${name}`, () =>
			expect(chooseStore({ ...CALM, ...facts })).to.equal(store));

	for (const [name, facts, plan] of PLANS)
		it(`a DataStore log write ${name}`, () => expect(planOf({ ...USUAL, ...facts })).to.equal(plan));
};
