import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { Comparer } from "../../simulation/differential/comparer";
import { Ledger, Wait } from "../../simulation/differential/ledger";
import { Action, Program } from "../../simulation/differential/program";

const FAULT: Action = { kind: "fault", fault: { service: "DataStore", effect: "failBefore" }, seconds: 5 };
const CRASH: Action = { kind: "crash", slot: 0 };
const REJECTED = { isServed: false, isRejected: true };

/** The alarms for a join at 10 s that the original serves in 1 s. `earlier` happens at 0 s. */
function alarmsOf(
	join: Partial<Wait>,
	earlier?: Action,
	rival?: Partial<Wait>,
	world = new World({ seed: 1 }),
): string {
	const [dropIn, original] = [new Ledger(world, true), new Ledger(world, false)];
	const served: Wait = { kind: "join", server: world.startServer(), key: "k", from: 10, to: 11, isServed: true };
	original.waits.set("join", served);
	dropIn.waits.set("join", { ...served, ...join });
	if (rival !== undefined) dropIn.waits.set("rival", { ...served, server: world.startServer(), ...rival });
	dropIn.times.push(0);
	const steps = earlier !== undefined ? [{ ...earlier, id: "earlier", gap: 0 }] : [];
	const traits = { profile: "live", cancels: false, hasStudio: false, hasOutside: false } as const;
	const program: Program = { ...traits, library: "ProfileStore", steps };
	return new Comparer(program, dropIn, original).alarms.map(({ name }) => name).join();
}

export = () => {
	it("the drop-in's waits are compared with the original's without faults and after a crash, but not after a fault", () => {
		expect(alarmsOf({ to: 15 })).to.equal("");
		expect(alarmsOf({ to: 17 })).to.equal("join waits longer");
		expect(alarmsOf({ to: 59 }, CRASH)).to.equal("");
		expect(alarmsOf({ to: 61 }, CRASH)).to.equal("join waits longer");
		expect(alarmsOf({ to: 100 }, FAULT)).to.equal("");
	});

	it("the drop-in's results are compared with the original's even after a fault, except for a timeout", () => {
		expect(alarmsOf(REJECTED, FAULT)).to.equal("join is rejected");
		expect(alarmsOf({ ...REJECTED, to: 130 }, FAULT)).to.equal("");
		expect(alarmsOf({ ...REJECTED, to: 130 })).to.equal("join is rejected");
	});

	it("only a load in Studio may wait for a lock to expire, and only for that of a crashed live server", () => {
		const world = new World({ seed: 1 });
		const [live, crashed] = [world.startServer(), world.startServer()];
		const [studio, crashedStudio] = [world.startServer({ isStudio: true }), world.startServer({ isStudio: true })];
		for (const server of [crashed, crashedStudio]) server.crash();
		for (const join of [{ to: 160 }, { ...REJECTED, to: 130 }]) {
			const isAlarm = (server: Server, holder: Server, key = "k") =>
				alarmsOf({ ...join, server }, CRASH, { server: holder, key, from: 0 }, world) !== "";
			expect(isAlarm(studio, crashed)).to.equal(false);
			expect(isAlarm(studio, crashed, "another key")).to.equal(true);
			expect(isAlarm(studio, live)).to.equal(true);
			expect(isAlarm(studio, crashedStudio)).to.equal(true);
			expect(isAlarm(live, crashed)).to.equal(true);
		}
	});

	it("the comparison lets an older load beat a newer one only in a tie, or if it is still running after a fault", () => {
		expect(alarmsOf(REJECTED, undefined, { from: 9.9 })).to.equal("");
		expect(alarmsOf(REJECTED, undefined, { from: 5 })).to.equal("join is rejected");
		expect(alarmsOf(REJECTED, FAULT, { from: 5 })).to.equal("");
		expect(alarmsOf(REJECTED, FAULT, { from: 5, returnedAt: 6 })).to.equal("join is rejected");
	});
};
