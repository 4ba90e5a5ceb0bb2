import { Fault } from "../../kit/cloud/faults";
import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";

/**
 * A fault that the playground's user can add to a case. `lose` drops the next message, `fail` fails the next DataStore
 * write before it is applied, `silence` fails a server's heartbeats for 30 s, and `crash` crashes a server.
 */
export type MishapKind = "lose" | "fail" | "silence" | "crash";

/** An added fault, and how many seconds after the opening frame it begins. */
export interface Mishap {
	readonly kind: MishapKind;
	/** The name of the affected server. It is omitted for a fault that affects the next call of any server. */
	readonly server?: string;
	readonly at: number;
}

/** An added fault, and how often it has taken effect. */
export interface ThrownMishap extends Mishap {
	readonly hits: number;
}

const FAULTS: Record<Exclude<MishapKind, "crash">, Fault> = {
	lose: { service: "Messaging", op: "Deliver", effect: "drop", count: 1 },
	fail: { service: "DataStore", durableOnly: true, effect: "failBefore", count: 1 },
	silence: { service: "MemoryStore", op: "SetAsync", effect: "failBefore" },
};

/** Without its own heartbeats a server cannot take a crashed server's locks, so its players wait until they are back. */
const SILENT_SECONDS = 30;

const NEEDS_SERVER: Record<MishapKind, boolean> = { lose: false, fail: false, silence: true, crash: true };

/** Parses faults from a URL parameter such as `lose@21.5,crash.S1@22`. Throws if one is invalid. */
export function readMishaps(text: string): Array<Mishap> {
	if (text === "") return [];
	return text.split(",").map((each) => {
		const [kind, dotServer, seconds] = each.match("^(%a+)(%.?%w*)@(%d+%.?%d*)$");
		const at = typeIs(seconds, "string") ? tonumber(seconds) : undefined;
		const server = typeIs(dotServer, "string") && dotServer !== "" ? dotServer.sub(2) : undefined;
		if (at === undefined || !isKind(kind) || (server !== undefined) !== NEEDS_SERVER[kind]) {
			error(`"${each}" is no mishap: write lose@<seconds>, fail@, silence.<server>@ or crash.<server>@`, 0);
		}
		return { kind, server, at };
	});
}

function isKind(kind: unknown): kind is MishapKind {
	return typeIs(kind, "string") && kind in NEEDS_SERVER;
}

/** A fault in a world. */
export interface AddedMishap {
	readonly mishap: Mishap;
	readonly hits: () => number;
	/** Puts it in force again after the world's faults were cleared, unless it is used up. */
	readonly renew: () => void;
}

/** Adds a fault to a world at its opening frame. `onCrash` is called once it has crashed a server. */
export function addMishap(world: World, mishap: Mishap, onCrash: (server: Server) => void): AddedMishap {
	const { kind, server: name, at } = mishap;
	let hits = 0;
	let renew = (): void => {};
	if (kind === "crash") {
		world.after(at, () => {
			const server = world.servers.find((each) => each.name === name);
			if (server === undefined || !server.alive) return;
			hits += 1;
			server.crash();
			onCrash(server);
		});
	} else {
		const decides = (): boolean => {
			hits += 1;
			return true;
		};
		const fault = {
			...FAULTS[kind],
			server: name !== undefined ? { name } : undefined,
			from: world.now() + at,
			until: kind === "silence" ? world.now() + at + SILENT_SECONDS : undefined,
			decides,
		};
		renew = () => {
			if (hits < (fault.count ?? math.huge)) world.faults.add(fault);
		};
		renew();
	}
	return { mishap, hits: () => hits, renew };
}
