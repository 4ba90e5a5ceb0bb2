import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { History, MAIL } from "../../simulation/fleet/games";
import { expectText, failureOf, same, textOf } from "../assertions";
import { KEY, STORE, USER } from "../game";
import { LIBRARIES, logOf, mixed, Scene } from "../shareWith/scene";
import { Office } from "./office";

const HOUR = 3700;

function rawIn({ world }: Scene): RawRecord {
	return world.store(STORE).get<RawRecord>(KEY)!;
}

function gift(office: Office, id?: string, value: unknown = 500) {
	return office.ask((desk) => desk.sendToHandler(USER, "grant", value, id, true));
}

/** The original library stores "a", and an hour later "a b". Returns a moment between. */
function playedBefore(scene: Scene): number {
	scene.visit(scene.old, "a");
	const moment = scene.world.cloudTime() + 1;
	scene.world.wait(HOUR);
	scene.visit(scene.old, "b");
	return moment;
}

export = () => {
	for (const library of LIBRARIES) {
		describe(`a message from the admin CLI to a handler of ${library}`, () => {
			it("arrives within seconds on the drop-in, once for each id", () => {
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					const member = scene.start("dropIn");
					const session = scene.play(member, "a");
					scene.world.wait(2);
					same(gift(office, "order").unwrap().isOnline, true, "online");
					scene.world.waitUntil(() => logOf(session) === `a ${MAIL}`, library === "ProfileStore" ? 5 : 70);
					member.server.run(session.leave);
					scene.world.wait(5);
					same(gift(office, "order").unwrap().repeated, true, "the second one");
					const toDriver = office.ask((desk) => desk.send(USER, "gift", "x", "order")).unwrap();
					same(`${toDriver.repeated} ${office.waitingFor(USER)}`, "true 0", "the same id for a driver");
					same(logOf(scene.play(member, "b")), `a ${MAIL} b`, "the next session");
				});
			});

			for (const kind of ["old", "dropIn"] as const) {
				it(`is delivered at the first join, even if responses are lost (${kind} server)`, () => {
					mixed(library, (scene) => {
						const { world } = scene;
						const office = new Office(world);
						gift(office).unwrap();
						world.faults.add({ service: "Http", key: "POST", count: 1, effect: "loseAnswer" });
						same(gift(office, "order", { Type: "Gift" }).unwrap().repeated, false, "repeated");
						const { forHandler } = office.ask((desk) => desk.look(USER)).unwrap();
						same(
							textOf(forHandler),
							textOf([
								{ message: { type: "grant", value: 500 } },
								{ id: "order", message: { type: "grant", Type: "Gift" } },
							]),
							"what waits",
						);
						const session = scene.play(scene.start(kind), "a");
						world.waitUntil(() => session.log().size() === 3, 100);
						if (kind === "dropIn") same(gift(office, "order").unwrap().repeated, true, "after the join");
					});
				});
			}

			it("reaches a player on a server with the original library, without converting the record", () => {
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					const session = scene.play(scene.old, "a");
					same(gift(office, "order").unwrap().isOnOldServer, true, "on an old server");
					scene.world.waitUntil(() => logOf(session) === `a ${MAIL}`, 330);
					same(gift(office, "order").unwrap().repeated, true, "the second one");
					same(`${session.isActive()} ${rawIn(scene).Meta}`, "true nil", "the session and Meta");
				});
			});

			it("replaces a waiting message with the same id that was sent to a driver by mistake", () => {
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					const member = scene.start("dropIn");
					const first = scene.play(member, "a");
					same(office.ask((desk) => desk.send(USER, "grant", 5, "order")).unwrap().isShared, true, "shared");
					same(failureOf(gift(office, "order")).type, "busy", "during play");
					member.server.run(first.leave);
					scene.world.wait(5);
					same(gift(office, "order").unwrap().repeated, false, "repeated");
					same(office.waitingFor(USER), 0, "the inbox");
					const second = scene.play(member, "b");
					scene.world.waitUntil(() => second.log().includes(MAIL), 100);
				});
			});

			it("is rejected without a write if no handler could receive it", () => {
				mixed(library, (scene) => {
					const office = new Office(scene.world);
					const missing = office.ask((desk) => desk.sendToHandler(USER, "grant", 1, undefined, false));
					same(`${failureOf(missing).type} ${rawIn(scene)}`, "not_found nil", "without a record");
					const full = new Array<defined>();
					for (let id = 1; id <= 1000; id++) full.push([id, {}]);
					for (const [value, kind] of [
						[{ coins: 5 }, "invalid_record"],
						[{ Data: {}, Meta: { Turn: 1, Migrations: [] } }, "invalid_record"],
						[{ GlobalUpdates: [1000, full] }, "inbox_full"],
					] as const) {
						scene.world.store(STORE).set(KEY, value);
						same(failureOf(gift(office)).type, kind, "the error");
						same(textOf(rawIn(scene)), textOf(value), "the record");
					}
				});
			});

			it("is created by reopen from a driver's message that locks the original library out", () => {
				mixed(library, (scene) => {
					const { old, world } = scene;
					const office = new Office(world);
					office.ask((desk) => desk.send(USER, "grant", 5, "order", true)).unwrap();
					// The key may as well be a driver's, which would refuse it afterwards.
					same(office.ask((desk) => desk.reopen(USER)).unwrap().state, "unshared", "unasked");
					const { state, movedMessages } = office.ask((desk) => desk.reopen(USER, true)).unwrap();
					same(`${state} ${movedMessages}`, "reopened 1", "the result");
					same(gift(office, "order").unwrap().repeated, true, "the same id");
					const session = scene.play(old, "a");
					world.waitUntil(() => session.log().includes(MAIL), 100);
				});
			});
		});

		describe(`the admin CLI on records that ${library} wrote`, () => {
			it("shows the data, the holder and old versions", () => {
				mixed(library, (scene) => {
					const moment = playedBefore(scene);
					const office = new Office(scene.world);
					scene.play(scene.old, "c");
					const { data, holder, sharing } = office.ask((desk) => desk.look(USER)).unwrap();
					same(`${(data as History).log.join(" ")} ${sharing}`, "a b unmoved", "now");
					same(holder?.server, scene.old.server.jobId, "the holder");
					same((office.ask((desk) => desk.dataAt(USER, moment)).unwrap() as History).log.join(), "a", "then");
				});
			});

			it("restores a version from before the switch, with its meta tags, and undoes that", () => {
				mixed(library, (scene) => {
					const store = scene.world.store(STORE);
					const tag = (MetaTags: object) =>
						store.set(KEY, { ...rawIn(scene), MetaData: { ...rawIn(scene).MetaData, MetaTags } });
					scene.visit(scene.old, "a");
					tag({ Format: 1, ProfilePurchaseIds: ["p1"] });
					const moment = scene.world.cloudTime() + 1;
					scene.world.wait(HOUR);
					const office = new Office(scene.world);
					const member = scene.start("dropIn");
					tag({ Format: 2, ProfilePurchaseIds: ["p1", "p2"] });
					gift(office, "order").unwrap();
					const session = scene.play(member, "b");
					scene.world.wait(400);
					const played = logOf(session);
					const { takenBack } = office.ask((desk) => desk.restore(USER, moment)).unwrap();
					same(`${takenBack.join()} ${session.isActive()}`, "order, p2 false", "taken back, and the session");
					same(scene.stored(), "a", "the restore");
					const tags = () => textOf(rawIn(scene).MetaData!.MetaTags);
					same(tags(), textOf({ Format: 1, ProfilePurchaseIds: ["p1", "p2"] }), "the tags");
					scene.visit(member, "c");
					same(scene.stored(), "a c", "the next session");
					office.ask((desk) => desk.undo(USER)).unwrap();
					same(scene.stored(), played, "the undo");
					same(tags(), textOf({ Format: 2, ProfilePurchaseIds: ["p1", "p2"] }), "the tags after the undo");
				});
			});

			for (const kind of ["old", "dropIn"] as const) {
				it(`restores once without converting the record, and can undo that after a join (${kind} server)`, () => {
					mixed(library, (scene) => {
						const moment = playedBefore(scene);
						const office = new Office(scene.world);
						const restore = () => office.ask((desk) => desk.restore(USER, moment, { id: "r" })).unwrap();
						const held = scene.play(scene.old, "lost");
						same(restore().droppedTailOf, scene.old.server.jobId, "the server that was not asked");
						scene.world.waitUntil(() => !held.isActive(), 330);
						same(`${scene.stored()} ${rawIn(scene).Meta}`, "a nil", "the data and Meta");
						scene.visit(scene.start(kind), "c");
						const again = restore();
						same(`${again.repeated} ${scene.stored()}`, "true a c", "the second restore");
						same(again.first?.droppedTailOf, scene.old.server.jobId, "its first result");
						office.ask((desk) => desk.undo(USER)).unwrap();
						same(logOf(scene.play(scene.start(kind), "d")), "a b d", "after the undo");
					});
				});
			}

			it("restores a removed record in the original library's format", () => {
				mixed(library, (scene) => {
					const moment = playedBefore(scene);
					const office = new Office(scene.world);
					office.ask((desk) => desk.erase(USER)).unwrap();
					office.ask((desk) => desk.restore(USER, moment, { evenIfErased: true })).unwrap();
					same(rawIn(scene).Meta, undefined, "Meta");
					same(logOf(scene.play(scene.old, "c")), "a c", "the next session");
				});
			});

			it("rejects a restore if a driver has imported the record since that version", () => {
				mixed(library, (scene) => {
					const moment = playedBefore(scene);
					const importLegacy = fromProfileStore((): History => ({ log: ["converted"] }));
					const lobby = scene.game({ driver: { importLegacy } }).attach();
					lobby.release(lobby.join().profile);
					const office = new Office(scene.world);
					expectText(failureOf(office.ask((desk) => desk.preview(USER, moment))).message, "restoreAt");
					expectText(failureOf(office.ask((desk) => desk.restore(USER, moment))).message, "restoreAt");
					same(scene.stored(), "converted", "the data");
				});
			});
		});
	}
};
