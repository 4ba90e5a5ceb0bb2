import { acquire } from "../../../src/record/admission";
import { shapeOf } from "../../../src/record/shape";
import { StoredRecord } from "../../../src/record/types";
import { acquisition, claim } from "./records";
import { release, save } from "./writes";

/** One write, as it was sent: landing it again, or later, runs the same transform on whatever is stored then. */
interface Write {
	readonly name: string;
	readonly token: string;
	/** Grows along both sessions; stored as the data, so that a write over a newer one shows. */
	readonly stamp: number;
	readonly land: (value: unknown) => StoredRecord | undefined;
}

function acquireWrite(name: string, jobId: string, token: string, byAge: boolean, stamp: number): Write {
	const request = acquisition({
		claim: claim({ jobId, token, storeNow: byAge ? 1e6 : 1000 }),
		defaults: { stamp: 0 },
	});
	return { name, token, stamp, land: (value) => acquire(value, 1000, request).write };
}

function saveWrite(name: string, token: string, turn: number, seq: number, stamp: number): Write {
	const request = { token, turn, seq, time: 1000, part: { data: { stamp }, migrations: [] } };
	return { name, token, stamp, land: (value) => save(value, request).write };
}

function touchWrite(name: string, token: string, turn: number, seq: number, stamp: number): Write {
	const request = { token, turn, seq, time: 1000 };
	return { name, token, stamp, land: (value) => save(value, request).write };
}

function releaseWrite(name: string, token: string, turn: number, seq: number, stamp: number): Write {
	const request = { token, turn, seq, part: { data: { stamp }, migrations: [] } };
	return { name, token, stamp, land: (value) => release(value, request).write };
}

/** S1's session and S2's after it, in the order in which they were sent. S2 may take S1's lock by age. */
function twoSessions(byAge: boolean): Array<Write> {
	return [
		acquireWrite("acquire t1", "S1", "t1", false, 10),
		saveWrite("save t1 1", "t1", 1, 1, 11),
		touchWrite("touch t1 2", "t1", 1, 2, 12),
		releaseWrite("release t1 3", "t1", 1, 3, 13),
		acquireWrite("acquire t2", "S2", "t2", byAge, 20),
		saveWrite("save t2 1", "t2", 2, 1, 21),
		releaseWrite("release t2 2", "t2", 2, 2, 22),
	];
}

function stampOf(value: StoredRecord | undefined): number {
	return value === undefined ? -1 : (value.Data as { stamp: number }).stamp;
}

/** Lands the writes in order and checks what must hold after each. Returns the stored record. */
function run(order: ReadonlyArray<Write>): StoredRecord | undefined {
	let stored: StoredRecord | undefined;
	const done = new Array<string>();
	for (const write of order) {
		done.push(write.name);
		const fail = (what: string): never => error(`${what} after ${done.join(", ")}`, 0);
		const result = write.land(stored);
		if (result === undefined) continue;
		if (shapeOf(result).kind !== "record") fail("no record");
		if (stampOf(result) < stampOf(stored)) fail(`older data (${stampOf(result)} over ${stampOf(stored)})`);
		const before = stored?.Lock;
		const turn = stored?.Meta.Turn ?? 0;
		if (result.Meta.Turn < turn) fail("the turn went back");
		const acquires = write.name.sub(1, 7) === "acquire";
		if (acquires && result.Meta.Turn !== turn + 1) fail("an acquisition without a turn of its own");
		if (!acquires && before?.Token !== write.token) fail("a write under a lock that is not its own");
		if (!acquires && result.Lock !== undefined && result.Lock.Seq <= (before?.Seq ?? 0))
			fail("the number went back");
		stored = result;
		// Whatever landed is recognized or refused when it runs again at once.
		if (write.land(stored) !== undefined) fail("a write that landed twice in a row");
	}
	return stored;
}

/** `base` with the write at `from` landing late (after the place `to`), in its place and late, or late twice. */
type Mode = "late" | "twice" | "late twice";
const MODES: ReadonlyArray<Mode> = ["late", "twice", "late twice"];

interface Disturbance {
	readonly from: number;
	readonly to: number;
	readonly mode: Mode;
}

function disturbances(size: number): Array<Disturbance> {
	const all = new Array<Disturbance>();
	for (let from = 0; from < size; from++) {
		for (let to = from + 1; to <= size; to++) for (const mode of MODES) all.push({ from, to, mode });
	}
	return all;
}

function disturbed(base: ReadonlyArray<Write>, by: ReadonlyArray<Disturbance>): Array<Write> {
	const order = new Array<Write>();
	for (let place = 0; place <= base.size(); place++) {
		for (const { from, to, mode } of by) {
			if (to !== place) continue;
			order.push(base[from]);
			if (mode === "late twice") order.push(base[from]);
		}
		if (place < base.size() && !by.some(({ from, mode }) => from === place && mode !== "twice")) {
			order.push(base[place]);
		}
	}
	return order;
}

export = () => {
	describe("rule 1.1: writes of two consecutive sessions that are applied late or twice (I1, I4)", () => {
		it("without faults, the record ends unlocked with the second session's last data", () => {
			for (const byAge of [false, true]) {
				const last = run(twoSessions(byAge));
				expect(stampOf(last)).to.equal(22);
				expect(last?.Lock).to.equal(undefined);
				expect(last?.Meta.Turn).to.equal(2);
				expect(last?.Meta.ReleasedToken).to.equal("t2");
			}
		});

		it("no single late or repeated write overwrites newer data", () => {
			for (const byAge of [false, true]) {
				const base = twoSessions(byAge);
				for (const one of disturbances(base.size())) run(disturbed(base, [one]));
			}
		});

		it("no pair of late or repeated writes overwrites newer data [long]", () => {
			let runs = 0;
			for (const byAge of [false, true]) {
				const base = twoSessions(byAge);
				const all = disturbances(base.size());
				for (let first = 0; first < all.size(); first++) {
					for (let second = first + 1; second < all.size(); second++) {
						// Landing late twice is tried alone; in pairs it adds time and nothing else.
						if (all[first].from === all[second].from) continue;
						if (all[first].mode === "late twice" || all[second].mode === "late twice") continue;
						run(disturbed(base, [all[first], all[second]]));
						runs += 1;
					}
				}
			}
			expect(runs > 2000).to.equal(true);
		});

		it("a load's write that is repeated after both releases takes a lock, but no old save is applied under it", () => {
			const base = twoSessions(false);
			const last = run([...base, base[0]]);
			expect(stampOf(last)).to.equal(22);
			expect(last?.Lock?.Token).to.equal("t1");
			expect(last?.Meta.Turn).to.equal(3);
			// No write of t1's session has a place in that turn.
			for (const write of base.filter((each) => each.token === "t1")) {
				expect(write.land(last)).to.equal(undefined);
			}
			// A release that names the turn clears it, and from then on the acquire is refused for good.
			const cleared = release(last, { token: "t1", turn: 3, seq: 1 }).write;
			expect(cleared?.Lock).to.equal(undefined);
			expect(stampOf(cleared)).to.equal(22);
			expect(base[0].land(cleared)).to.equal(undefined);
		});
	});
};
