import { TAILS_NAME } from "../../../src/wal/generation";
import { expectText, same } from "../assertions";
import { Town, withTown } from "./town";

export = () => {
	describe("rule T5.10: a sweep's warning log_missing", () => {
		it("stays away after a crash whose players were all recovered, even if no server runs for a day", () => {
			withTown(
				3,
				(town, world) => {
					town.build(5, 0);
					town.beat();
					const taker = town.crashed();
					same(taker.wealth(), "5", "the recovered coins");
					world.wait(120);
					taker.server.shutdown();
					world.wait(86400);
					assert(town.spill() !== undefined, "no sweep has finished yet");
					const sweeper = new Town(world);
					world.wait(120);
					same(town.spill(), undefined, "the spill log after the sweep");
					same(sweeper.warned("[log_missing]"), 0, "the warnings of a loss");
					sweeper.server.shutdown();
					world.wait(1000);
					same(town.entry(), undefined, "the primary log after the sweep");
				},
				{ maxSeconds: 2 * 86400 },
			);
		});

		it("says that a server which shut down during a DataStore outage may have had no changes", () => {
			withTown(1, (town, world) => {
				town.server.leave(town.server.players()[0]);
				world.wait(10);
				town.fault({ store: TAILS_NAME, effect: "failBefore" });
				town.server.shutdown();
				const sweeper = new Town(world);
				world.wait(1000);
				const warnings = sweeper.server.warnings.filter(
					(text) => text.match("%[log_missing%]")[0] !== undefined,
				);
				same(warnings.size(), 1, "the number of warnings");
				expectText(warnings[0], `crashed server ${town.server.jobId}`, "may have had none", "DataStore outage");
			});
		});
	});
};
