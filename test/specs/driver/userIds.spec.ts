import { expectText, failureOf } from "../assertions";
import { KEY, play, playWith, recordOf, STORE, USER } from "../game";

export = () => {
	describe("a user id in place of a key", () => {
		it("addresses an offline player's record in peek, listVersions, load, get and restoreAt [long]", () => {
			play((lobby, world) => {
				world.store(STORE).set(KEY, recordOf(5));
				const before = world.cloudTime();
				world.wait(3700);
				expect(lobby.run(() => lobby.driver.peek(USER)).unwrap()!.coins).to.equal(5);
				expect(
					lobby
						.run(() => lobby.driver.listVersions(USER))
						.unwrap()
						.size(),
				).to.equal(1);
				const profile = lobby.run(() => lobby.driver.load(USER)).unwrap();
				expect(profile.key).to.equal(KEY);
				expect(lobby.driver.get(USER)).to.equal(profile);
				lobby.set(profile, 6);
				lobby.release(profile).unwrap();
				expect(lobby.driver.get(USER)).to.equal(undefined);
				expect(lobby.run(() => lobby.driver.restoreAt(USER, math.ceil(before))).unwrap().coins).to.equal(5);
				expect(lobby.coins()).to.equal(5);
			});
		});

		it("is passed to the key option as a table with only UserId if the player is offline", () => {
			const seen = new Set<string>();
			const key = (user: object) => {
				for (const [name] of pairs(user as Record<string, unknown>)) seen.add(name);
				return `slot-${(user as { readonly UserId: number }).UserId}`;
			};
			playWith({ driver: { key } }, (lobby) => {
				const { profile } = lobby.join(8);
				expect(profile.key).to.equal("slot-8");
				expect(lobby.driver.get(8)).to.equal(profile);
				seen.clear();
				expect(lobby.run(() => lobby.driver.load(9)).unwrap().key).to.equal("slot-9");
				expect(seen.size()).to.equal(1);
				expect(seen.has("UserId")).to.equal(true);
			});
		});

		it("tags a new record with that user id, unless the userIds option is given", () => {
			play((lobby, world) => {
				lobby.run(() => lobby.driver.load(9)).unwrap();
				expect(world.store(STORE).info("Player_9")!.userIds[0]).to.equal(9);
				lobby.run(() => lobby.driver.load(10, { userIds: [11] })).unwrap();
				expect(world.store(STORE).info("Player_10")!.userIds[0]).to.equal(11);
			});
		});

		it("returns invalid_key without a request if it is not a whole number", () => {
			play((lobby, world) => {
				for (const wrong of [0.5, 0 / 0, math.huge]) {
					const refused = failureOf(lobby.run(() => lobby.driver.peek(wrong)));
					expect(refused.type).to.equal("invalid_key");
					expectText(refused.message, "whole number", STORE);
					expect(lobby.driver.get(wrong)).to.equal(undefined);
				}
				expect(world.trace.count({ server: lobby.server, store: STORE })).to.equal(0);
			});
		});

		it("finds an online player's profile if the key option reads the Player's name, and no offline one", () => {
			playWith({ driver: { key: (player) => `u_${player.Name}` } }, (lobby, world) => {
				lobby.driver.onSaved.connect(() => {});
				const { player, profile } = lobby.join(7);
				expect(lobby.run(() => lobby.driver.get(7))).to.equal(profile);
				lobby.set(profile, 5);
				lobby.server.leave(player);
				world.wait(5);
				expect(lobby.coins("u_Player7")).to.equal(5);
				expect(lobby.server.warnings.size()).to.equal(0);
				expect(failureOf(lobby.run(() => lobby.driver.load(7))).type).to.equal("invalid_key");
				expect(lobby.warned('"Name" is unknown')).to.equal(1);
			});
		});

		it("returns invalid_key instead of guessing if the key option reads a field that an offline user lacks", () => {
			const key = (user: Player) => `${user.UserId}_slot${(user as { Slot?: number }).Slot ?? 1}`;
			playWith({ driver: { key } }, (lobby, world) => {
				world.store(STORE).set("9_slot1", recordOf(5));
				expect(failureOf(lobby.run(() => lobby.driver.erase(9))).type).to.equal("invalid_key");
				expect(lobby.coins("9_slot1")).to.equal(5);
				expect(lobby.warned('"Slot" is unknown')).to.equal(1);
			});
		});

		it("returns invalid_key, and warns with the user id, if the key option throws", () => {
			playWith({ driver: { key: () => error("no slot") } }, (lobby) => {
				expect(failureOf(lobby.run(() => lobby.driver.load(9))).type).to.equal("invalid_key");
				expect(lobby.warned("failed for user 9")).to.equal(1);
			});
		});
	});
};
