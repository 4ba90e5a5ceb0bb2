import { TAILS_NAME } from "../../../src/wal/generation";
import { simulate } from "../../../kit/cloud/simulate";
import { must } from "../assertions";
import { Realm } from "./realm";

export = () => {
	it("a game that uses all features at once loses nothing in a crash, a shutdown and an outage of each store [long]", () => {
		simulate({ seed: 1, profile: "live" }, (world) => {
			const realm = new Realm(world, { itemBytes: 400, actionSeconds: 5 });
			let zone = realm.open([1, 2, 3, 4, 5, 6]);
			realm.open([7, 8]);
			world.wait(25);
			for (const how of ["crash", "shutdown"] as const) {
				zone = realm.replace(zone, how);
				world.wait(25);
			}
			const longest = (name: string) => math.max(...(realm.seconds.get(name) ?? error(`no ${name}`)));
			for (const [name, max] of pairs({ join: 14, save: 6, purchase: 6, trade: 6, deposit: 15 }))
				must(longest(`${name} ok`) <= max, `a ${name} took ${longest(`${name} ok`)} s`);
			must(
				realm.zones.every(({ server }) => server.kicks.isEmpty()),
				"a player was kicked",
			);
			must(world.trace.durableWrites({ store: TAILS_NAME }) > 20, "the inventories did not spill");

			for (const service of ["DataStore", "MemoryStore"] as const) {
				world.faults.add({ service, effect: "failBefore", until: world.now() + 20 });
				world.wait(40);
			}
			realm.audit();
			expect(realm.problems.join("; ")).to.equal("");
			must(
				(realm.seconds.get("loss") ?? []).every((seconds) => seconds <= 4),
				"over 4 s of play were lost",
			);
			must(
				realm.seconds.has("uncovered spill") && realm.seconds.has("uncovered heartbeat"),
				"an outage was not reported",
			);
		});
	});
};
