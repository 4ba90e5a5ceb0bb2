import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { History, MAIL } from "../../simulation/fleet/games";
import { expectText, failureOf, same, textOf } from "../assertions";
import { Game, USER } from "../game";
import { LIBRARIES, logOf, mixed, Scene } from "../shareWith/scene";
import { Office } from "./office";

/** Starts a server whose driver imports the records, and applies the waiting messages of both kinds. */
function startImporter(scene: Scene): Game<History> {
	const importLegacy = fromProfileStore((data, messages): History => ({
		log: [...(data as History).log, ...new Array<string>(messages.size(), "paid")],
	}));
	const lobby = scene.game({ driver: { importLegacy } });
	lobby.run(() => lobby.driver.message("pay", ({ log }) => ({ log: [...log, "paid"] })));
	return lobby.attach();
}

/** Lets the player join and leave an importing server, and returns their data. */
function visitImporter(scene: Scene): string {
	const lobby = startImporter(scene);
	const log = lobby.join().profile.data.log.join(" ");
	lobby.server.shutdown();
	return log;
}

const toDriver = (office: Office) => office.ask((desk) => desk.send(USER, "pay", 500, "outage"));
const toHandler = (office: Office, evenIfImported?: boolean) =>
	office.ask((desk) => desk.sendToHandler(USER, "pay", 500, "outage", undefined, evenIfImported));

export = () => {
	for (const library of LIBRARIES) {
		describe(`a payment while a game imports from ${library}`, () => {
			it("stays with the driver of an imported player when it is sent to the handlers too", () =>
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					scene.visit(scene.old, "a");
					visitImporter(scene);
					toDriver(office).unwrap();
					const before = textOf(scene.record());
					const { type: kind, message } = failureOf(toHandler(office));
					same(kind, "invalid_record", "the error");
					expectText(message, "Player_7", "--to driver", "--even-if-imported");
					same(textOf(scene.record()), before, "the record");
					same(visitImporter(scene), "a paid", "the next visit");
					same(toHandler(office).unwrap().repeated, true, "a rerun after the visit");
				}));

			it("is not repeated for a player who is imported after it was sent to the handlers", () =>
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					scene.visit(scene.old, "a");
					toHandler(office).unwrap();
					same(toDriver(office).unwrap().repeated, true, "before the import");
					same(visitImporter(scene), "a paid", "the import");
					same(toDriver(office).unwrap().repeated, true, "after the import");
					same(toHandler(office).unwrap().repeated, true, "for the handlers");
					same(visitImporter(scene), "a paid", "the next visit");
				}));

			it("reaches a player who is imported after the run for the driver has failed", () =>
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					scene.visit(scene.old, "a");
					same(failureOf(toDriver(office)).type, "invalid_record", "the first run");
					visitImporter(scene);
					same(failureOf(toHandler(office)).type, "invalid_record", "the second run");
					same(toDriver(office).unwrap().repeated, false, "the third run");
					same(visitImporter(scene), "a paid", "the next visit");
				}));

			it("reaches the handler of a game that has gone back to the drop-in, with evenIfImported", () =>
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					scene.visit(scene.old, "a");
					visitImporter(scene);
					toHandler(office, true).unwrap();
					const session = scene.play(scene.start("dropIn"), "b");
					scene.world.waitUntil(() => session.log().includes(MAIL), 100);
					same(logOf(session).gsub(MAIL, "")[1], 1, "the deliveries");
				}));
		});
	}
};
