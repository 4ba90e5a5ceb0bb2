import { DelayStage, Fault, FaultEffect } from "../cloud/faults";
import { SERVICE_NAMES, ServiceName } from "../cloud/latency";
import { checkBoolean, checkChoice, checkNumber, checkOptions, namesOf } from "./checks";

const FIELDS: Record<keyof Fault, "number" | "boolean" | "other"> = {
	service: "other",
	op: "other",
	store: "other",
	exceptStore: "other",
	key: "other",
	keyPrefix: "other",
	server: "other",
	durableOnly: "boolean",
	nth: "number",
	count: "number",
	effect: "other",
	seconds: "number",
	afterWrites: "other",
	times: "number",
	message: "other",
	lands: "boolean",
	stage: "other",
	from: "number",
	until: "number",
	chance: "number",
	decides: "other",
};

const EFFECTS: Record<FaultEffect, true> = {
	failBefore: true,
	loseAnswer: true,
	landLate: true,
	conflict: true,
	loseCommit: true,
	rerun: true,
	stale: true,
	hang: true,
	crashBefore: true,
	crashAfter: true,
	throttle: true,
	drop: true,
	duplicate: true,
	delay: true,
};

const STAGES: Record<DelayStage, true> = { arrive: true, apply: true, respond: true };

const KEY_OPS = ["GetAsync", "RemoveAsync", "SetAsync", "UpdateAsync"];

/** The calls that each emulated service makes. */
const OPS: Record<ServiceName, ReadonlyArray<string>> = {
	DataStore: [
		...KEY_OPS,
		...["GetSortedAsync", "GetVersionAsync", "GetVersionAtTimeAsync", "IncrementAsync"],
		...["ListDataStoresAsync", "ListKeysAsync", "ListVersionsAsync"],
	],
	MemoryStore: [...KEY_OPS, "GetRangeAsync", "GetSizeAsync"],
	Messaging: ["Deliver", "PublishAsync", "SubscribeAsync"],
	Http: ["RequestAsync"],
};

/** Throws if a fault has an unknown field or value, with which it would never hit a call. */
export function checkFault(fault: Fault): void {
	checkOptions("addFault", fault, FIELDS);
	const { service, op, effect, stage } = fault;
	checkChoice("addFault", "service", service, SERVICE_NAMES);
	checkChoice("addFault", "effect", effect, namesOf(EFFECTS));
	if (op !== undefined) checkChoice(`addFault for ${service}`, "op", op, OPS[service]);
	if (stage !== undefined) checkChoice("addFault", "stage", stage, namesOf(STAGES));
	for (const [name, value] of pairs(fault)) {
		if (FIELDS[name] === "number") checkNumber("addFault", name, value, `${name} = 1`);
		else if (FIELDS[name] === "boolean") checkBoolean(name, value);
	}
}
