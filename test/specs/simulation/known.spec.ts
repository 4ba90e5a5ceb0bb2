import { World } from "../../../kit/cloud/world";
import { KNOWN } from "../../simulation/judge/judge";
import { KNOWN_FAULTS } from "../../simulation/judge/known";
import { Town } from "../../simulation/mixed/town";
import { Findings } from "../../simulation/sideGame";

type Scene = (findings: Findings) => void;

function inTown(play: (town: Town, world: World) => void): Scene {
	return (findings) => {
		const town = new Town(findings, { library: "ProfileStore", hasTails: true });
		play(town, town.world);
		town.finish();
	};
}

const SCENES: Record<string, Scene> = {
	"a running commit parts a drop-in's data from a driver's": inTown((town, world) => {
		const shop = town.open([1, 2, 3]);
		shop.server.run(() => shop.give(1, "coins", 1, "pets"));
		shop.server.spawn(() => shop.trade(1, 2, "pets"));
		world.wait(10);
	}),
	"a message gets ahead of the changes before it": inTown((town) => {
		const shop = town.open([1]);
		shop.server.run(() => shop.mail(1, 2, "coins"));
	}),
	"a server that closes in a stuck commit drops the edits on top": inTown((town, world) => {
		const shop = town.open([1, 2, 3]);
		world.faults.add({ service: "DataStore", effect: "failBefore" });
		shop.server.spawn(() => shop.trade(1, 2, "pets"));
		shop.server.run(() => shop.give(1, "pets", 3, "pets"));
		world.wait(60);
		shop.server.shutdown();
	}),
};

// A spec that fails here may be good news: if its fault is mended, remove the entry, and keep the scene as its spec.
export = () => {
	for (const { name } of KNOWN_FAULTS) {
		it(`the known fault still occurs: ${name}`, () => {
			const findings = new Findings(new World({ seed: 1, profile: "live", maxSeconds: 3000 }));
			const { failure = "" } = findings.play(name, () => SCENES[name](findings));
			expect(failure).to.equal("");
			const met = KNOWN_FAULTS.filter((each) => findings.counts.has(KNOWN + each.name));
			expect(met.map((each) => each.name).join("; ")).to.equal(name);
		});
	}
};
