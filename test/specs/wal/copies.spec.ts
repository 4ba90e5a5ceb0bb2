import { must } from "../assertions";
import { Game, play } from "../game";

// Rule T1.6. Two copies of this release need the real platform, and are in `test/docSamples`.
export = () => {
	it("Baton warns with outdated_copy, and does not remove the log of an older copy of Baton on the same server", () => {
		play((newer, world) => {
			world.wait(0.5);
			const older = new Game(world, { on: newer.server, release: "47c3ce2", driver: { name: "Other" } }).attach();
			const profile = older.load();
			for (const second of $range(1, 8)) {
				older.set(profile, second);
				world.wait(1);
			}
			world.wait(700);
			expect(world.trace.count({ service: "MemoryStore", op: "RemoveAsync" })).to.equal(0);
			must(newer.warned("[outdated_copy]") > 0, "no warning");
		});
	});

	for (const busier of ["older", "newer"]) {
		it(`next to version 47c3ce2 on one server, Baton warns and autosaves instead of logging (busier copy: ${busier}) [long]`, () => {
			play((newer, world) => {
				const older = new Game(world, {
					on: newer.server,
					release: "47c3ce2",
					driver: { name: "Other" },
				}).attach();
				const { player, profile } = newer.join();
				const oldProfile = older.profile(player);
				for (const second of $range(1, 700)) {
					if (busier === "newer" || second % 20 === 0) newer.set(profile, second);
					if (busier === "older" || second % 20 === 0) older.set(oldProfile, second);
					world.wait(1);
				}
				world.wait(4);
				newer.server.crash();
				must(newer.warned("[outdated_copy]") > 0, "no warning");
				const back = new Game(world).attach();
				const other = back.another("Other").attach();
				const arrival = back.joinUntilIn();
				must(arrival.profile.data.coins >= 630, `this copy's store has ${arrival.profile.data.coins}`);
				expect(other.profile(arrival.player).data.coins).to.equal(700);
			});
		});
	}
};
