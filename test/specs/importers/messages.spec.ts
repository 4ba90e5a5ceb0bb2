import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { Coins, Game, KEY } from "../game";
import { boot } from "../host";
import { causeOf, oldGames } from "./oldGames";

/** What the old game's code can call on a server. Run there. */
function callsOn(server: Server): typeof import("./oldCalls") {
	return boot(server, "test", "specs", "importers", "oldCalls") as typeof import("./oldCalls");
}

/** Sends a message from a server of the old game. */
function send(server: Server, coins: number): void {
	const sent = server.run(() => {
		return callsOn(server).send(KEY, coins);
	});
	if (!sent) error("the message was not sent", 2);
}

/** A new game that pays out what messages carry. */
const importLegacy = fromProfileStore<Coins>((data, messages) => {
	let { coins } = (data ?? { coins: 0 }) as Coins;
	for (const message of messages) coins += (message as Coins).coins;
	return { coins };
});

// No data are lost: a gift that waits in ProfileStore's record is the player's, too.
export = () => {
	for (const { name, open } of oldGames()) {
		if (name !== "ProfileStore") continue;
		describe("fromProfileStore and the original ProfileStore's servers", () => {
			it("convert receives the record's queued messages along with its data", () => {
				simulate({ seed: 4 }, (world) => {
					const old = open(world);
					const arrival = old.join(7);
					if ("session" in arrival) arrival.session.earn(5);
					old.server.leave(arrival.player);
					world.wait(10);
					send(old.server, 20);
					send(old.server, 300);
					const lobby = new Game(world, { driver: { importLegacy } }).attach();
					expect(lobby.join(7).profile.data.coins).to.equal(325);
				});
			});

			it("convert receives the queued messages of a player who has never played and has no data", () => {
				simulate({ seed: 4 }, (world) => {
					const old = open(world);
					send(old.server, 20);
					const lobby = new Game(world, { driver: { importLegacy } }).attach();
					expect(lobby.join(7).profile.data.coins).to.equal(20);
					causeOf(old.join(7));
				});
			});

			it("a MessageAsync after the import changes no data, and ProfileStore still cannot load the record", () => {
				simulate({ seed: 4 }, (world) => {
					const old = open(world);
					const lobby = new Game(world, { driver: { importLegacy } }).attach();
					const { profile } = lobby.join(7);
					lobby.set(profile, 4).unwrap();
					send(old.server, 20);
					lobby.save(profile).unwrap();
					send(old.server, 20);
					expect(lobby.coins(KEY)).to.equal(4);
					causeOf(old.join(7));
					expect(profile.active).to.equal(true);
				});
			});

			it("StartSessionAsync with Steal cannot take an imported record", () => {
				simulate({ seed: 4 }, (world) => {
					const old = open(world);
					const lobby = new Game(world, { driver: { importLegacy } }).attach();
					const { profile } = lobby.join(7);
					expect(old.server.run(() => callsOn(old.server).steals(KEY))).to.equal(false);
					lobby.set(profile, 4).unwrap();
					lobby.save(profile).unwrap();
					expect(lobby.coins(KEY)).to.equal(4);
				});
			});
		});
	}
};
