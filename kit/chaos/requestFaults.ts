import { Fault, FaultPoint } from "../cloud/faults";
import { SeededRandom } from "../cloud/random";
import { World } from "../cloud/world";
import { Injections } from "./injections";
import { internalName } from "./internalNames";
import { GameSize } from "./gameSize";

/** A request fault, and its description in the log. */
interface Mishap {
	readonly fault: Fault;
	readonly text: string;
}

/** The prefix that distinguishes the injection sources of faults from those of player actions. */
export const MISHAP = "mishap: ";

/** Returns true for the injection source of a fault or forgery. */
export function isMishap(source: string): boolean {
	return source.sub(1, MISHAP.size()) === MISHAP;
}

const DATA = { service: "DataStore" } as const;

const mishaps: ReadonlyArray<(random: SeededRandom) => Mishap> = [
	() => ({ fault: { ...DATA, effect: "failBefore" }, text: "fails" }),
	() => ({ fault: { ...DATA, effect: "throttle" }, text: "fails: too many requests" }),
	() => ({
		fault: { ...DATA, effect: "loseAnswer", durableOnly: true },
		text: "is stored, but the server gets an error",
	}),
	(random) => {
		const seconds = random.integer(2, 30);
		return {
			fault: { ...DATA, effect: "landLate", durableOnly: true, seconds },
			text: `fails, and is stored ${seconds} s later anyway`,
		};
	},
	(random) => {
		const seconds = random.integer(2, 20);
		return { fault: { ...DATA, effect: "delay", stage: "arrive", seconds }, text: `takes ${seconds} s longer` };
	},
	(random) => {
		const seconds = random.integer(2, 20);
		return {
			fault: { ...DATA, effect: "delay", stage: "respond", seconds },
			text: `is answered ${seconds} s late`,
		};
	},
	() => ({
		fault: { ...DATA, op: "UpdateAsync", effect: "conflict" },
		text: "runs its function twice, as if another server had written in between",
	}),
	(random) => ({
		fault: { ...DATA, effect: "crashBefore", durableOnly: true, nth: random.integer(1, 30) },
		text: "never happens: the server crashes right before",
	}),
	(random) => ({
		fault: { ...DATA, effect: "crashAfter", durableOnly: true, nth: random.integer(1, 30) },
		text: "is stored, and the server crashes right after",
	}),
	() => ({ fault: { service: "Messaging", op: "PublishAsync", effect: "failBefore" }, text: "fails" }),
	() => ({ fault: { service: "Messaging", op: "Deliver", effect: "drop" }, text: "is lost" }),
	(random) => {
		const seconds = random.integer(2, 30);
		return {
			fault: { service: "Messaging", op: "Deliver", effect: "delay", seconds },
			text: `takes ${seconds} s longer`,
		};
	},
	() => ({ fault: { service: "MemoryStore", effect: "failBefore" }, text: "fails" }),
	() => ({ fault: { service: "Http", effect: "failBefore" }, text: "fails" }),
];

function callText({ op, store, key, server }: FaultPoint): string {
	const name =
		store === undefined ? undefined : (internalName(store, key) ?? (key === undefined ? store : `${store}/${key}`));
	const place = name === undefined ? "" : ` of ${name}`;
	return op === "Deliver" ? `a message${place} to server ${server}` : `server ${server}: ${op}${place}`;
}

/** Adds random request faults for the next `seconds`. Calls `tell` for each affected request. */
export function addRequestFaults(
	world: World,
	random: SeededRandom,
	{ seconds, roughness }: GameSize,
	injections: Injections,
	tell: (text: string) => void,
): void {
	const count = math.ceil(roughness * 4);
	for (let index = 1; index <= count; index++) {
		const { fault, text } = mishaps[random.integer(0, mishaps.size() - 1)](random);
		const isCrash = fault.effect === "crashBefore" || fault.effect === "crashAfter";
		const isOutage = !isCrash && random.chance(0.3);
		const from = world.now() + random.between(0, seconds * 0.8);
		world.faults.add({
			...fault,
			chance: isCrash || isOutage ? undefined : random.between(0.02, 0.3),
			from: isCrash || random.chance(0.3) ? undefined : from,
			until: isOutage ? from + random.between(1, 20) : undefined,
			decides: (point) => {
				const told = `${callText(point)} ${text}`;
				if (!injections.happens(`${MISHAP}fault ${index}`, told)) return false;
				tell(told);
				return true;
			},
		});
	}
}
