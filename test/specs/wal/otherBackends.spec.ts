import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import * as today from "../../../src";
import { same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { Game, SETTLE_SECONDS } from "../game";
import { Build, released } from "../releases/builds";

const URL = "https://data.example.com/records";

type Place = "DataStore" | "Http";

function start(world: World, place: Place, build: Build): Game {
	const backend = place === "Http" ? (build === "today" ? today : released()).httpBackend({ url: URL }) : undefined;
	return new Game(world, { build, driver: { backend } }).attach();
}

/** Crashes a server whose player has 500 logged coins, lets `sweeper` run for an hour, and returns what loads. */
function coinsAfterSweep(place: Place, [writer, reader]: readonly [Build, Build], sweeper: Place): number {
	let coins = 0;
	simulate({}, (world) => {
		world.services.web.serve(URL, new RecordServer().handle);
		const crashing = start(world, place, writer);
		world.wait(SETTLE_SECONDS);
		crashing.set(crashing.join().profile, 500);
		world.wait(7);
		crashing.server.crash();
		const other = start(world, sweeper, sweeper === place ? reader : "today");
		world.wait(3600);
		other.server.shutdown();
		coins = start(world, place, reader).joinUntilIn().profile.data.coins;
	});
	return coins;
}

export = () => {
	describe("rule T5.16: a crashed server's changes", () => {
		for (const [place, other] of [
			["DataStore", "Http"],
			["Http", "DataStore"],
		] as const) {
			for (const reader of ["today", "released"] as const) {
				it(`on ${place} survive a sweep of the same name on ${other}, for a reader of ${reader}`, () =>
					same(coinsAfterSweep(place, ["today", reader], other), 500, "coins"));
			}

			for (const builds of [
				["today", "released"],
				["released", "today"],
			] as const) {
				it(`on ${place} are recovered by a sweep, from ${builds[0]} to ${builds[1]}`, () =>
					same(coinsAfterSweep(place, builds, place), 500, "coins"));
			}
		}

		it("that the last release has logged on DataStores survive a sweep on Http", () =>
			same(coinsAfterSweep("DataStore", ["released", "today"], "Http"), 500, "coins"));
	});
};
