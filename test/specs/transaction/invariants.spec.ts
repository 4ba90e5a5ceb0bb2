import { withServer } from "../../../kit/cloud/simulate";
import { LocklessHandle } from "../../../src/lockless/locklessHandle";
import { ok } from "../../../src/result";
import { LocklessParticipant } from "../../../src/transaction/locklessParticipant";
import { DecisionRecord, firstProblem, runTwoPhase, TwoPhaseParticipant } from "../../../src/transaction/twoPhase";
import { isBroken } from "../../../src/util/diagnostics/invariant";
import { ONE_TRY } from "../../../src/util/threads/retry";
import { holds } from "../assertions";
import { Purse, TWO_LOCKLESS, withParties } from "./parties";

const BUG = "[internal_error]";

export = () => {
	for (const step of ["prepare", "confirm"] as const) {
		it(`a lockless record's ${step} without its lock is reported as a bug, and writes nothing`, () => {
			withParties(TWO_LOCKLESS, ({ host: { server }, profiles }, _fresh, world) => {
				world.expectThreadErrors.push(BUG);
				const participant = new LocklessParticipant(profiles[0] as LocklessHandle<Purse>);
				const tx = { id: "tx", retry: ONE_TRY };
				const run = () => (step === "prepare" ? participant.prepare(tx, {}) : participant.confirm(tx));
				const since = world.now();
				const problem = server.run(() => firstProblem(server.platform, { undo() {} }, [run]));
				expect(holds(problem!.message, "only under its lock")).to.equal(true);
				expect(holds(server.warnings.join(), BUG)).to.equal(true);
				expect(world.trace.count({ key: participant.key, since })).to.equal(0);
			});
		});
	}

	it("a commit that is decided despite a failed prepare throws before any record is settled", () => {
		withServer({}, (server) => {
			const settled = new Array<string>();
			const failing: TwoPhaseParticipant = {
				prepare: () => error("out of order", 0),
				settle: (outcome) => settled.push(outcome),
			};
			const faulty: DecisionRecord = {
				open: () => undefined,
				commit: () => ok("committed"),
				abort: () => ok("committed"),
			};
			const thrown = server.run(
				() => pcall(() => runTwoPhase(server.platform, { undo() {} }, faulty, [failing]))[1],
			);
			expect(isBroken(thrown)).to.equal(true);
			expect(settled.size()).to.equal(0);
		});
	});
};
