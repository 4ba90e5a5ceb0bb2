import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Validator } from "../../../src/data/check/storable";
import { DataDriver } from "../../../src/driver/dataDriver";
import { trade } from "../../../src/transaction/trade";
import { failureOf, must, same } from "../assertions";
import { Lobby } from "../dropIn/lobby";

type Plot = ReadonlyArray<ReadonlyArray<number>>;

/** 21 bytes of JSON for each block, whose upper bound is 89. */
function plotOf(blocks: number): Plot {
	const plot = new Array<Array<number>>();
	for (let block = 0; block < blocks; block++) plot.push([7, 12.5, 3.5, 40.5, 90]);
	return plot;
}

function withDriver(body: (driver: DataDriver<{ coins: number; plot: Plot }>, world: World) => void): void {
	simulate({}, (world) => {
		const server = world.startServer();
		const defaults = { coins: 0, plot: [] as Plot };
		server.run(() => body(new DataDriver({ name: "Plots", defaults, platform: server.platform }), world));
	});
}

export = () => {
	it("validation encodes data as JSON only if its estimated size may exceed the limit", () =>
		simulate({}, (world) => {
			const { http } = world.startServer().platform;
			let measured = 0;
			const validator = new Validator(2000, (value) => {
				measured += 1;
				return http.JSONEncode(value).size();
			});
			let data = { coins: 0, plot: plotOf(10) };
			must(validator.validate(data).ok && measured === 0, "small data");
			for (let step = 1; ; step++) {
				const grown = { coins: step / 3, plot: [...data.plot, ...plotOf(1)] };
				const fits = http.JSONEncode(grown).size() <= 2000;
				same(validator.validate(grown, "data", data).ok, fits, `step ${step}`);
				if (!fits) break;
				data = grown;
			}
			must(measured < 30, `measured ${measured} times`);
		}));

	it("edit accepts a building plot whose JSON takes 1 MB [long]", () =>
		withDriver((driver) => {
			const profile = driver.load("a").unwrap();
			profile.update((data) => ({ ...data, plot: plotOf(48_000) })).unwrap();
			profile.edit((data) => (data.coins += 1), []).unwrap();
			profile.release().unwrap();
			same(driver.load("a").unwrap().data.plot.size(), 48_000, "blocks");
		}));

	it("two players who each have half of a 1 MB building plot can trade [long]", () =>
		withDriver((driver) => {
			const [a, b] = ["a", "b"].map((key) => driver.load(key).unwrap());
			for (const profile of [a, b]) profile.update((data) => ({ ...data, plot: plotOf(24_000) })).unwrap();
			const traded = trade(a, b, (mine, yours) => [
				{ ...mine, coins: -1 },
				{ ...yours, coins: 1 },
			]);
			same(traded.unwrap(), "committed", "the trade");
		}));

	it("a message of 1 KB is sent, and one above 4 KB is rejected", () =>
		withDriver((driver) => {
			const build = driver.message("build", (data, plot: Plot) => ({ ...data, plot }));
			for (let count = 0; count < 10; count++) build.send("a", plotOf(50)).unwrap();
			same(failureOf(build.send("a", plotOf(200))).type, "invalid_data", "the error");
		}));

	for (const [what, odd] of [
		["a plot", () => plotOf(48_000)],
		["nearly 4 MB", () => "x".rep(4_190_000)],
	] as const) {
		it(`the drop-in loads and saves ${what} [long]`, () =>
			simulate({}, (world) => {
				const record = {
					Data: { coins: 0, odd: odd() },
					MetaData: { SessionLoadCount: 1 },
					GlobalUpdates: [0, []],
				};
				world.store("Players").set("a", record);
				world.wait(61);
				const lobby = new Lobby(world);
				const profile = lobby.start();
				profile.Data.coins = 100;
				same(lobby.save(profile).coins, 100, "coins");
			}));
	}
};
