import { Server } from "../../../kit/cloud/server";
import { must, same } from "../assertions";
import { withTown } from "./town";

const PLAYERS = 12;

/** Each look at the clock costs a third of a millisecond, so that work on many sessions outlasts its share of a frame. */
function slowClock({ clocks, world }: Server) {
	let [frame, spent] = [-1, 0];
	const clock = () => {
		if (frame !== world.now()) [frame, spent] = [world.now(), 0];
		spent = math.min(spent + 0.00033, 0.016);
		return clocks.monotonic() + spent;
	};
	return { clock };
}

export = () => {
	it("rule T1.3: a log write prepared over several frames captures all players at one moment, although they change every frame", () => {
		withTown(
			PLAYERS,
			(town, world) => {
				const since = world.now();
				for (let coins = 1; world.now() < since + 10; coins++) {
					town.build(coins, 0);
					world.wait(1 / 60);
				}
				const calls = world.trace.select({ service: "MemoryStore", server: town.server.name, since });
				const entry = calls.findIndex(({ op }, at) => op === "UpdateAsync" && calls[at - 1]?.op === "SetAsync");
				const delay = calls[entry].at - calls[entry - 1].answeredAt!;
				must(delay > 2 / 60 && delay < 0.2, `the generation follows its heartbeat after ${delay} s`);
				const wealth = town.crashed().wealth();
				same(wealth.split(" ").size(), 1, `the different sums in "${wealth}"`);
				must(tonumber(wealth)! > 300, `only ${wealth} coins are back`);
			},
			{ switches: { frames: true }, connect: slowClock },
		);
	});
};
