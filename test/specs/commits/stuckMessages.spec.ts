import { World } from "../../../kit/cloud/world";
import { keyOfSide } from "../../simulation/mixed/shop";
import { SIDES, Town } from "../../simulation/mixed/town";
import { Findings } from "../../simulation/common/sideGame";
import { same } from "../assertions";

export = () => {
	for (const side of SIDES) {
		for (const ending of ["crash", "shutdown"] as const) {
			it(`a stuck trade of ${side}, and later transfers and messages of a driver and a drop-in, recover consistently after a ${ending}`, () => {
				for (const seconds of [2, 6.5, 60]) {
					const library = seconds === 60 ? "ProfileService" : "ProfileStore";
					const findings = new Findings(new World({ seed: 1, profile: "live", maxSeconds: 3000 }));
					const { failure = "" } = findings.play(library, () => {
						const town = new Town(findings, { library, hasTails: true });
						const { world } = town;
						const shop = town.open([1, 2, 3]);
						const { server } = shop;
						town.expectMail(4);
						world.wait(20);
						world.faults.add({
							service: "DataStore",
							server,
							key: keyOfSide(2, side),
							effect: "failBefore",
						});
						server.spawn(() => shop.trade(1, 2, side));
						for (const pause of [seconds, 1]) {
							for (const each of SIDES) {
								server.spawn(() => shop.give(2, side, 3, each));
								server.spawn(() => shop.mail(2, 4, each));
							}
							world.wait(pause);
						}
						if (ending === "crash") server.crash();
						else server.shutdown();
						town.finish();
					});
					same(failure, "", `the verdict after ${seconds} s`);
				}
			});
		}
	}
};
