import { failureOf } from "../assertions";
import { Office } from "../admin/office";
import { KEY, USER } from "../game";
import { LIBRARIES, logOf, mixed } from "./scene";

const KEYS = [KEY, "Player_8"];

export = () => {
	for (const library of LIBRARIES) {
		describe(`going back to ${library}`, () => {
			for (const asTransaction of [false, true]) {
				it(`rules S23 and S24: a ${asTransaction ? "transaction" : "trade"} that crashes at any write is atomic for old servers after reopen [long]`, () => {
					const seen = new Set<string>();
					for (let nth = 1; nth <= 5; nth++) {
						mixed(library, (scene) => {
							const { world, old, baton } = scene;
							const { server } = baton;
							const [a, b] = KEYS.map((key) => scene.play(baton, "a", key));
							for (const { save } of [a, b]) server.run(save);
							world.faults.add({
								service: "DataStore",
								server,
								durableOnly: true,
								nth,
								effect: "crashAfter",
							});
							server.spawn(() => baton.trade!(a, b, "trade", asTransaction));
							world.waitUntil(() => !server.alive, 20);
							const office = new Office(world);
							const unaware = scene.game({ build: "released" });
							world.wait(610);
							const [first, second] = KEYS.map((key) => {
								expect(failureOf(unaware.tryLoad(key)).type).to.equal("outdated");
								const early = old.server.run(() => old.open(key));
								const { state } = office.ask((desk) => desk.reopen(key)).unwrap();
								expect(state).to.equal(early === undefined ? "reopened" : "open");
								const log = logOf(early ?? old.server.run(() => old.open(key))!);
								seen.add(`${state}: ${log}`);
								return log;
							});
							expect(first).to.equal(second);
						});
					}
					expect(seen.has("reopened: a") && seen.has("reopened: a trade")).to.equal(true);
				});
			}

			it("the admin CLI can look at, message and restore a player who is on an old server", () => {
				mixed(library, (scene) => {
					const { world, old, baton } = scene;
					const office = new Office(world);
					scene.visit(baton, "a");
					baton.server.shutdown();
					const moment = world.cloudTime() + 1;
					world.wait(3700);
					const session = scene.play(old, "b");
					const look = office.ask((desk) => desk.look(USER)).unwrap();
					expect(look.holder!.server).to.equal(old.server.jobId);
					expect(look.migrations!.size()).to.equal(0);
					office.ask((desk) => desk.send(USER, "gift", "gift")).unwrap();
					old.server.run(session.save);
					world.waitUntil(() => scene.stored() === "a b", 20);
					expect(office.ask((desk) => desk.restore(USER, moment)).unwrap().droppedTailOf).to.equal(
						old.server.jobId,
					);
					world.waitUntil(() => !session.isActive());
					expect(logOf(scene.play(scene.start("driver"), "c"))).to.equal("a gift c");
				});
			});

			it("the admin CLI does not reopen or send to a record that no shareWith driver has loaded", () => {
				mixed(library, (scene) => {
					scene.visit(scene.old, "a");
					const office = new Office(scene.world);
					expect(office.ask((desk) => desk.reopen(USER)).unwrap().state).to.equal("unshared");
					expect(failureOf(office.ask((desk) => desk.send(USER, "gift", "x"))).type).to.equal(
						"invalid_record",
					);
					expect(scene.record().Meta).to.equal(undefined);
				});
			});
		});
	}
};
