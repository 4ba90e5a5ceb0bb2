import { Fault, FaultEffect } from "../../../kit/cloud/faults";
import { LatencyProfileName } from "../../../kit/cloud/latency";
import { SeededRandom } from "../../../kit/cloud/random";
import { Library, STORE } from "../fleet/games";

/**
 * Keeps a listener's yield shorter than the fastest read at `live`, 75 ms. After a longer one, the originals lose its
 * change too.
 */
const MAX_FRAMES = 4;

export const KEYS = ["Player_1", "Player_2"];
/** Servers run in these slots. One that has ended is replaced when its slot is next used. */
const SLOTS = 3;
export const STUDIO_SLOT = 2;

/** A player's action in a session. `build` pays at once, but keeps the house outside `Data` for a while. */
export type Deed = "earn" | "gift" | "save" | "buy" | "build" | "odd" | "large" | "brokenText";

export type Action =
	/**
	 * Without `leaves`, the previous server has not noticed that the player is gone. With `hurries`, the program does
	 * not wait for the load.
	 */
	| {
			readonly kind: "join";
			readonly key: string;
			readonly slot: number;
			readonly leaves: boolean;
			readonly hurries?: true;
	  }
	| { readonly kind: "leave"; readonly key: string }
	| { readonly kind: Deed; readonly key: string; readonly variant: number }
	| { readonly kind: "message" | "edit"; readonly key: string; readonly slot: number }
	| { readonly kind: "crash" | "shutdown"; readonly slot: number }
	| { readonly kind: "fault"; readonly fault: Fault; readonly slot?: number; readonly seconds: number };

/** `gap` is the pause before the step, in seconds. */
export type Step = Action & { readonly id: string; readonly gap: number };

/** A game's settings and steps. It contains no randomness, so both libraries play the same. */
export interface Program {
	readonly library: Library;
	readonly profile: LatencyProfileName;
	/** The listener that yields before it edits: that of the session's end, or that of each save. */
	readonly yields?: { readonly listener: "end" | "save"; readonly frames: number };
	/** Whether loads pass `Cancel`. */
	readonly cancels: boolean;
	readonly hasStudio: boolean;
	/** Whether the game keeps state outside `Data`, and so turns off the scans between saves. */
	readonly hasOutside: boolean;
	readonly steps: ReadonlyArray<Step>;
}

const GAPS = [0, 0.1, 0.1, 0.3, 1, 1, 3, 8, 8, 20];
const WRITE_FAULTS: ReadonlyArray<FaultEffect> = [
	"failBefore",
	"loseAnswer",
	"landLate",
	"loseCommit",
	"delay",
	"throttle",
];

/** Draws single steps, and sequences of steps that would rarely occur by chance. */
class Author {
	public readonly steps = new Array<Step>();
	/** The slot of the server that each player should be on. */
	private readonly slots = new Map<string, number>();

	public constructor(
		private readonly random: SeededRandom,
		private readonly traits: Omit<Program, "steps">,
	) {}

	public write(scenes: number): void {
		const { random } = this;
		const isCalm = random.chance(0.2);
		const storm = isCalm ? 0 : 1;
		const choices: ReadonlyArray<readonly [weight: number, write: (key: string) => void]> = [
			[8, (key) => this.play(key, "earn")],
			[3, (key) => this.play(key, "save")],
			[3, (key) => this.play(key, "buy")],
			[3, (key) => this.gift(key)],
			[this.traits.hasOutside ? 8 : 0, (key) => this.play(key, "build")],
			[2, (key) => this.play(key, "odd")],
			[0.3, (key) => this.play(key, "large")],
			[0.5, (key) => this.play(key, "brokenText")],
			[6, (key) => this.join(key, this.anySlot())],
			[3, (key) => this.leave(key)],
			[3, (key) => this.add({ kind: "message", key, slot: this.anySlot() })],
			[2, (key) => this.edit(key, this.anySlot())],
			[1.5, (key) => this.stop("shutdown", key)],
			[2, (key) => this.overlappingSaves(key)],
			[3 * storm, (key) => this.stop("crash", key)],
			[4 * storm, (key) => this.writeFault(random.chance(0.6) ? this.slots.get(key) : undefined)],
			[1.5 * storm, () => this.outage("MemoryStore")],
			[1.5 * storm, () => this.outage("Messaging")],
			[storm, (key) => this.crashInOutage(key)],
			[storm, (key) => this.unansweredLeave(key)],
			[storm, (key) => this.editAfterCrash(key)],
			[2 * storm, (key) => this.faultyVisitor(key)],
		];
		const sum = choices.reduce((all, [weight]) => all + weight, 0);
		for (const _ of $range(1, scenes)) {
			let lot = random.between(0, sum);
			const [, scene] = choices.find(([weight]) => (lot -= weight) < 0) ?? choices[0];
			scene(this.pick(KEYS));
		}
	}

	private pick<T>(list: ReadonlyArray<T>): T {
		return list[this.random.integer(0, list.size() - 1)];
	}

	private anySlot(): number {
		return this.random.integer(0, SLOTS - 1);
	}

	private otherSlot(slot: number): number {
		return (slot + this.random.integer(1, SLOTS - 1)) % SLOTS;
	}

	private add(action: Action, gap = this.pick(GAPS)): void {
		this.steps.push({ ...action, id: `${action.kind}${this.steps.size() + 1}`, gap });
	}

	private join(key: string, slot: number, mayHurry = true): void {
		const hurries = mayHurry && this.random.chance(0.1) ? true : undefined;
		this.add({ kind: "join", key, slot, leaves: this.random.chance(0.6), hurries });
		this.slots.set(key, slot);
	}

	/** Returns the player's slot, after adding a join if the player has none. */
	private seated(key: string): number {
		if (!this.slots.has(key)) this.join(key, this.anySlot(), false);
		return this.slots.get(key)!;
	}

	private play(key: string, kind: Deed, gap?: number): void {
		this.seated(key);
		this.add({ kind, key, variant: this.random.integer(0, 999) }, gap);
	}

	private leave(key: string, gap?: number): void {
		if (this.slots.delete(key)) this.add({ kind: "leave", key }, gap);
	}

	private gift(key: string): void {
		const slot = this.seated(key);
		for (const other of KEYS) if (this.slots.get(other) !== slot) this.join(other, slot, false);
		this.play(key, "gift");
	}

	private edit(key: string, slot: number, gap?: number): void {
		this.leave(key);
		this.add({ kind: "edit", key, slot }, gap);
	}

	private stop(kind: "crash" | "shutdown", key: string): void {
		const slot = this.slots.get(key) ?? this.anySlot();
		this.add({ kind, slot });
		for (const each of KEYS) if (this.slots.get(each) === slot) this.slots.delete(each);
	}

	private writeFault(slot: number | undefined): void {
		const { random } = this;
		const isOnce = random.chance(0.5);
		const effect = isOnce && random.chance(0.1) ? "hang" : this.pick(WRITE_FAULTS);
		const fault: Fault = {
			service: "DataStore",
			op: "UpdateAsync",
			// A counted fault must hit the same write of both libraries, not one of Baton's own stores.
			store: isOnce || random.chance(0.5) ? STORE : undefined,
			count: isOnce ? 1 : undefined,
			effect,
			seconds: effect === "delay" || effect === "landLate" ? this.pick([1, 3, 8, 15]) : undefined,
			stage: effect === "delay" ? this.pick(["arrive", "respond"] as const) : undefined,
			lands: effect === "hang" ? random.chance(0.5) : undefined,
		};
		this.add({ kind: "fault", fault, slot, seconds: this.pick([5, 15, 30, 60]) });
	}

	private outage(service: "MemoryStore" | "Messaging"): void {
		const isSilent = service === "Messaging" && this.random.chance(0.6);
		const fault: Fault = isSilent ? { service, op: "Deliver", effect: "drop" } : { service, effect: "failBefore" };
		this.add({ kind: "fault", fault, seconds: this.pick([10, 60, 60, 200]) });
	}

	private overlappingSaves(key: string): void {
		this.play(key, "earn");
		this.play(key, "save", 0);
		this.play(key, "buy", this.pick([0, 0.05, 0.1]));
	}

	private crashInOutage(key: string): void {
		this.play(key, "earn");
		this.outage("MemoryStore");
		this.play(key, "earn", this.pick([8, 30]));
		this.stop("crash", key);
		this.seated(key);
	}

	/** The last save is applied, but its server gets no response. The player may play elsewhere, and then returns. */
	private unansweredLeave(key: string): void {
		const slot = this.seated(key);
		const writes = { service: "DataStore", op: "UpdateAsync", store: STORE, key } as const;
		this.play(key, "earn");
		this.add({ kind: "fault", fault: { ...writes, effect: "loseAnswer", count: 1 }, slot, seconds: 5 });
		this.add({ kind: "fault", fault: { ...writes, effect: "failBefore" }, slot, seconds: 40 }, 0);
		this.leave(key, 0);
		if (this.random.chance(0.7)) this.join(key, this.otherSlot(slot), false);
		this.play(key, "earn");
		this.join(key, slot, false);
		this.play(key, "earn");
	}

	private editAfterCrash(key: string): void {
		this.gift(key);
		this.play(key, "earn", 8);
		this.stop("crash", key);
		this.edit(key, this.anySlot());
	}

	/** An admin's or a sender's DataStore writes fail, while the player joins and leaves another server. */
	private faultyVisitor(key: string): void {
		const slot = this.otherSlot(this.seated(key));
		this.leave(key);
		this.writeFault(slot);
		this.add({ kind: this.pick(["edit", "message"] as const), key, slot }, 1);
		this.join(key, this.otherSlot(slot), false);
		this.play(key, "earn");
		this.leave(key);
	}
}

/** Draws a program. The same seed gives the same program. */
export function drawProgram(seed: number): Program {
	const random = new SeededRandom(seed).fork("differential");
	const library = random.chance(0.5) ? "ProfileStore" : "ProfileService";
	const listener = library === "ProfileStore" && random.chance(0.4) ? "save" : "end";
	const traits: Omit<Program, "steps"> = {
		library,
		profile: random.chance(0.75) ? "live" : "fast",
		yields: random.chance(0.3) ? { listener, frames: random.integer(1, MAX_FRAMES) } : undefined,
		cancels: random.chance(0.5),
		hasStudio: random.chance(0.15),
		hasOutside: random.chance(0.15),
	};
	const author = new Author(random, traits);
	author.write(random.integer(6, 14));
	// At `fast` latencies, the originals store a yielding listener's edit only by luck.
	return { ...traits, profile: traits.yields !== undefined ? "live" : traits.profile, steps: author.steps };
}
