import { World } from "../../../kit/cloud/world";
import { KNOWN } from "../../simulation/judge/judge";
import { KNOWN_FAULTS } from "../../simulation/judge/known";
import { Shop } from "../../simulation/mixed/shop";
import { Town } from "../../simulation/mixed/town";
import { Findings } from "../../simulation/sideGame";
import { playStrain } from "../../simulation/strained";

type Scene = (findings: Findings) => void;

function inTown(play: (town: Town, world: World) => void): Scene {
	return (findings) => {
		const town = new Town(findings, { library: "ProfileStore", hasTails: true });
		play(town, town.world);
		town.finish();
	};
}

function every(seconds: number, { server }: Shop, act: () => void): () => void {
	let isOver = false;
	server.spawn(() => {
		while (!isOver) {
			server.spawn(act);
			server.task.wait(seconds);
		}
	});
	return () => (isOver = true);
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
	"a new server in a full MemoryStore waits until a crashed server's locks expire": (findings) => {
		const calm = { memorySeconds: 0, storeSeconds: 0, stage: "respond", lateShare: 1, throttledShare: 0 } as const;
		playStrain(findings, { ...calm, isFull: true, players: 2, bytes: 20, isFresh: true }, 5);
	},
	"a server that closes in a stuck commit drops the edits on top": inTown((town, world) => {
		const shop = town.open([1, 2, 3]);
		world.faults.add({ service: "DataStore", effect: "failBefore" });
		shop.server.spawn(() => shop.trade(1, 2, "pets"));
		shop.server.run(() => shop.give(1, "pets", 3, "pets"));
		world.wait(60);
		shop.server.shutdown();
	}),
	"escrows starve a transaction on their key": inTown((town, world) => {
		town.fillGuild(300_000);
		const shop = town.open([1, 2]);
		const stops = [3, 4, 5, 6].map((user) => {
			const other = town.open([user]);
			return every(5, other, () => other.payByEscrow(user));
		});
		world.wait(10);
		stops.push(every(7, shop, () => shop.payByLock(1)));
		stops.push(every(1, shop, () => shop.give(1, "pets", 2, "pets")));
		world.wait(90);
		for (const stop of stops) stop();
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
