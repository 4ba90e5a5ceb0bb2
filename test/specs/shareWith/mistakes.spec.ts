import { simulate } from "../../../kit/cloud/simulate";
import { fromProfileStore } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { Game, KEY, STORE } from "../game";
import { LIBRARIES, mixed } from "./scene";

export = () => {
	it("creating a driver for a drop-in's store throws an error that says to replace that store", () =>
		simulate({}, (world) => {
			const on = world.startServer();
			on.run(() => create(on.platform).New(STORE, {}));
			thrownBy(() => new Game(world, { on }), "replace that store with the driver");
		}));

	for (const library of LIBRARIES) {
		for (const writer of ["old", "baton"] as const) {
			it(`a driver without shareWith fails to load a ${library} record saved by the ${writer} server, and suggests the option`, () =>
				mixed(library, (scene) => {
					scene.visit(scene[writer], "a");
					expectText(failureOf(scene.game({}).tryLoad(KEY)).message, "set the option shareWith");
				}));
		}

		it(`an importer that meets the ${library} drop-in's record says to replace it with shareWith`, () =>
			mixed(library, (scene) => {
				scene.visit(scene.baton, "a");
				const importLegacy = fromProfileStore((data) => data as never);
				const { message } = failureOf(scene.game({ driver: { importLegacy } }).tryLoad(KEY));
				expectText(message, "shareWith. Replace fromProfileStore with it", "conversion then no longer runs");
			}));

		it(`a shareWith driver warns once about queued ${library} messages, and leaves them in the record`, () =>
			mixed(library, (scene) => {
				const { world, baton } = scene;
				scene.visit(baton, "a");
				same(baton.server.warnings.join(), "", "warnings without a message");
				const message = library === "ProfileStore" ? [1, { gift: 1 }] : [1, 1, false, { gift: 1 }];
				world.store(STORE).set(KEY, { ...scene.record(), GlobalUpdates: [1, [message]] });
				for (const entry of ["b", "c"]) scene.visit(baton, entry);
				same(baton.server.warnings.size(), 1, "warnings");
				expectText(baton.server.warnings[0], KEY, `has messages from ${library}`);
				same(scene.record().GlobalUpdates[1].size(), 1, "messages");
			}));
	}
};
