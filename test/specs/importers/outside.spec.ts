import { fromLapis } from "../../../src/importers/fromLapis";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, same, textOf } from "../assertions";
import { Office } from "../admin/office";
import { KEY, STORE, USER } from "../game";
import { Mail, Post } from "../message/post";
import { causeOf, oldGames, sessionOf } from "./oldGames";

const FORMATS = {
	ProfileStore: fromProfileStore((data) => data as Mail),
	Lapis: fromLapis((data) => data as Mail),
};

// Old servers still run, and somebody outside the game sends messages.
export = () => {
	for (const { name, open } of oldGames()) {
		describe(`a message from the admin CLI while servers on ${name} are still running`, () => {
			it("to a new player is applied once by Baton, even if the player first tries an old server", () => {
				simulate({ seed: 5 }, (world) => {
					const old = open(world);
					const office = new Office(world);
					office.ask((desk) => desk.send(USER, "grant", 20, "order 1", true)).unwrap();
					causeOf(old.join(USER));
					world.wait(60);
					office.ask((desk) => desk.send(USER, "grant", 300, "order 2", true)).unwrap();
					office.ask((desk) => desk.send(USER, "grant", 20, "order 1", true)).unwrap();
					causeOf(old.join(USER));
					const post = new Post(world, { driver: { importLegacy: FORMATS[name] } });
					same(post.join().profile.data.coins, 320, "coins");
					causeOf(old.join(USER));
				});
			});

			it("to a player who has not been imported yet fails with invalid_record, and changes nothing", () => {
				simulate({ seed: 5 }, (world) => {
					const old = open(world);
					sessionOf(old.join(USER)).earn(5);
					const office = new Office(world);
					const before = textOf(world.store(STORE).get(KEY));
					const sent = failureOf(office.ask((desk) => desk.send(USER, "grant", 20)));
					same(sent.type, "invalid_record", "the error");
					expectText(sent.message, "another library", "joined a server that imports it");
					same(textOf(world.store(STORE).get(KEY)), before, "the record");
				});
			});
		});
	}
};
