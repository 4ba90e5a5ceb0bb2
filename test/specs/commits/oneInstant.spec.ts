import { World } from "../../../kit/cloud/world";
import { same } from "../assertions";
import { Town } from "../../simulation/mixed/town";
import { Findings } from "../../simulation/common/sideGame";

/** Runs `play` under the simulation's invariant checks, on a server with a drop-in and a driver. */
function judged(play: (town: Town, world: World) => void): void {
	for (const library of ["ProfileStore", "ProfileService"] as const) {
		const findings = new Findings(new World({ seed: 1, profile: "live", maxSeconds: 3000 }));
		const { failure = "" } = findings.play(library, () => {
			const town = new Town(findings, { library, hasTails: true });
			play(town, town.world);
			town.finish();
		});
		same(failure, "", "the verdict");
	}
}

export = () => {
	it("rule E23: a transfer between a drop-in and a driver stays atomic if a trade follows it", () => {
		judged((town, world) => {
			const shop = town.open([1, 2, 3]);
			shop.server.run(() => shop.give(1, "coins", 1, "pets"));
			shop.server.spawn(() => shop.trade(1, 2, "pets"));
			shop.server.run(() => shop.earn(2, "pets"));
			world.wait(10);
		});
	});

	it("rule E23: a transfer between a drop-in and a driver stays atomic if it is made during a trade", () => {
		for (const side of ["pets", "coins"] as const) {
			judged((town, world) => {
				const shop = town.open([1, 2, 3]);
				world.faults.add({ service: "DataStore", effect: "delay", seconds: 1.5 });
				shop.server.spawn(() => shop.trade(1, 2, side));
				world.wait(5.5 - (side === "coins" ? 0 : 5));
				shop.server.run(() => shop.give(3, "coins", 3, "pets"));
				world.wait(0.1);
				shop.server.run(() => shop.earn(2, side));
				world.wait(20);
			});
		}
	});

	for (const side of ["pets", "coins"] as const) {
		it(`rule 9.17: a message from ${side === "pets" ? "a driver" : "the drop-in"} is not stored before the server's earlier edits`, () => {
			for (const isTrading of [false, true]) {
				judged((town) => {
					const shop = town.open([1, 3, 4]);
					if (isTrading) shop.server.spawn(() => shop.trade(3, 4, "pets"));
					shop.server.run(() => [shop.earn(3, "pets"), shop.earn(4, "coins")]);
					shop.server.run(() => shop.mail(1, 2, side));
				});
			}
		});
	}
};
